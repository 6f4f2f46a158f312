package main

import (
	"context"
	"encoding/json"
	"math"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"
)

func init() { commands["proxy"] = command{"", proxy} }

// address finds host and port in the URLs and data source names of all databases.
var address = regexp.MustCompile(`[@(]([^@()/]+:[0-9]+)`)

// link is a proxy before a database. It is a process of its own, so that it does not count as work of the consumer.
type link struct {
	url     string
	process *child
}

// newLink delays each direction. If cut is not 0, one in so many packets is lost with its connection.
func newLink(t *tool, database string, each time.Duration, cut int) link {
	server := address.FindStringSubmatch(database)[1]
	c, err := start(os.Stderr, "proxy", server, each.String(), strconv.Itoa(cut))
	t.must(err)
	t.Cleanup(func() { _ = c.Process.Kill() })

	var own string
	t.must(c.out.Decode(&own))
	return link{strings.Replace(database, server, own, 1), c}
}

// away returns the URL of a new link.
func away(t *tool, database string, each time.Duration, cut int) string {
	return newLink(t, database, each, cut).url
}

// linkUsage is what has passed a link.
type linkUsage struct {
	Added      time.Duration // to a round trip, on average
	RoundTrips int           // how often the server began to answer, however many packets the request and the answer had
}

// take returns the usage since the last call.
func (l link) take(t *tool) (usage linkUsage) {
	t.must(l.process.in.Encode(nil))
	t.must(l.process.out.Decode(&usage))
	return usage
}

// added returns the mean latency that the link has added to a round trip since the last take, in microseconds.
func (l link) added(t *tool) float64 { return float64(l.take(t).Added.Microseconds()) }

// addedLatency ends the names of the figures that come from link.added.
const addedLatency = ", added latency"

// checkLatency reports each measurement whose latency missed trip by more than a share of it.
func (r *report) checkLatency(trip time.Duration, tolerance float64) {
	want := float64(trip.Microseconds())
	for _, f := range r.Figures {
		if strings.HasSuffix(f.Name, addedLatency) && math.Abs(f.Value-want) > tolerance*want {
			r.faultf("%s is %.0f µs instead of %.0f: stop other work, allow real-time priority (ulimit -r 1), or raise -tolerance",
				f.Name, f.Value, want)
		}
	}
}

// proxy serves until its input ends. It answers each line with a linkUsage.
func proxy(_ context.Context, t *tool) {
	each, err := time.ParseDuration(os.Args[3])
	t.must(err)
	cut, err := strconv.Atoi(os.Args[4])
	t.must(err)
	line, err := newDelayLine(each, cut)
	t.must(err)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	t.must(err)

	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	t.must(out.Encode(l.Addr().String()))
	go line.run()
	go func() {
		for in.Decode(new(struct{})) == nil {
			_ = out.Encode(line.takeUsage())
		}
		os.Exit(0)
	}()

	for {
		client, err := l.Accept()
		t.must(err)
		server, err := net.Dial("tcp", os.Args[2])
		t.must(err)
		t.must(line.join(client, server))
	}
}
