package main

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"net"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
)

func init() { commands["proxy"] = command{"", proxy} }

// address finds host and port in the URLs and data source names of all databases.
var address = regexp.MustCompile(`[@(]([^@()/]+:[0-9]+)`)

// away returns the URL of a proxy before a database. Each way through it takes longer, and if
// cut is not 0, one in so many packets is lost with its connection. The proxy is a process of
// its own, so that it does not count as work of the consumer.
func away(t *tool, database string, each time.Duration, cut int) string {
	server := address.FindStringSubmatch(database)[1]
	c, err := start(os.Stderr, "proxy", server, each.String(), strconv.Itoa(cut))
	t.must(err)
	t.Cleanup(func() { _ = c.Process.Kill() })
	var own string
	t.must(c.out.Decode(&own))
	return strings.Replace(database, server, own, 1)
}

// proxy serves until it is killed.
func proxy(_ context.Context, t *tool) {
	runtime.GOMAXPROCS(128) // a thread that sleeps keeps its processor of Go, and would delay the other connections
	each, err := time.ParseDuration(os.Args[3])
	t.must(err)
	cut, err := strconv.Atoi(os.Args[4])
	t.must(err)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	t.must(err)
	t.must(json.NewEncoder(os.Stdout).Encode(l.Addr().String()))
	for {
		client, err := l.Accept()
		t.must(err)
		server, err := net.Dial("tcp", os.Args[2])
		t.must(err)
		go carry(server, client, each, cut)
		go carry(client, server, each, cut)
	}
}

// carry copies what it reads, each time after a delay. The timers of Go are too coarse for
// that, so the thread itself sleeps.
func carry(to, from net.Conn, each time.Duration, cut int) {
	defer to.Close()
	defer from.Close()
	runtime.LockOSThread()
	const timerSlack = 29 // PR_SET_TIMERSLACK: Linux may wake a thread 50 µs late otherwise
	if _, _, err := syscall.Syscall(syscall.SYS_PRCTL, timerSlack, 1, 0); err != 0 {
		return
	}
	buffer := make([]byte, 1<<16)
	for {
		n, err := from.Read(buffer)
		rest := syscall.NsecToTimespec(int64(each))
		for interrupted := n > 0; interrupted; {
			interrupted = syscall.Nanosleep(&rest, &rest) == syscall.EINTR
		}
		if cut > 0 && rand.IntN(cut) == 0 {
			return
		}
		if _, werr := to.Write(buffer[:n]); err != nil || werr != nil {
			return
		}
	}
}
