package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// consoleVisit records the status, media type and redirect of each request to "sekali console".
type consoleVisit struct {
	*transcript

	client *http.Client
	base   string
}

// stream runs a command until the test ends, and returns the JSON that it prints.
func (s *transcript) stream(args ...string) *json.Decoder {
	ctx, cancel := context.WithCancel(s.t.Context())
	out, in := io.Pipe()
	go func() {
		defer in.Close()
		newApp(strings.NewReader(""), in, s.t.Output(), s.env).run(ctx, args)
	}()
	s.t.Cleanup(func() {
		cancel()
		io.Copy(io.Discard, out) // until the command has ended
	})

	return json.NewDecoder(out)
}

func newConsoleVisit(s *transcript) *consoleVisit {
	s.t.Helper()

	v := &consoleVisit{transcript: s}
	var printed map[string]any
	v.must(s.stream("console", "--json").Decode(&printed))
	link, err := url.Parse(fmt.Sprint(printed["url"]))
	v.must(err)
	v.base, v.vars["SECRET"] = "http://"+link.Host, link.Query().Get("secret")

	jar, err := cookiejar.New(nil)
	v.must(err)
	v.client = &http.Client{
		Jar:           jar,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}

	return v
}

// request sends "METHOD path [form]", and returns the body of the response.
func (v *consoleVisit) request(line string) string {
	v.t.Helper()

	method, rest, _ := strings.Cut(v.expand(line), " ")
	path, form, _ := strings.Cut(rest, " ")
	req, err := http.NewRequestWithContext(v.t.Context(), method, v.base+path, strings.NewReader(form))
	v.must(err)
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")

	res, err := v.client.Do(req)
	v.must(err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	v.must(err)

	v.facts.Addf(line, "status=%d", res.StatusCode)
	if target, _, _ := strings.Cut(res.Header.Get("Location"), "="); target != "" {
		v.facts.Addf(line, "location=%s", target)
	} else {
		// The media types of files depend on the machine: text/javascript or application/javascript.
		media, _, _ := strings.Cut(res.Header.Get("Content-Type"), ";")
		v.facts.Addf(line, "type=%s", media[strings.Index(media, "/")+1:])
	}

	return string(body)
}

// shows is request for a response that must contain a text, which proves that the parameters were read.
func (v *consoleVisit) shows(line, text string) {
	v.t.Helper()

	if body := v.request(line); !strings.Contains(body, v.expand(text)) {
		v.t.Errorf("%s does not show %q", line, text)
	}
}

func TestReleasedConsoleRoutes(t *testing.T) {
	t.Parallel()

	v := newConsoleVisit(newTranscript(t))
	v.collectedByHand(2)
	v.publish(v.queue, "order-3", "x")
	v.until("it is a dead letter", func() bool { return v.depth(v.queue+".dlq") == 1 })
	v.fix()
	v.vars["QUEUE"] = url.QueryEscape(fmt.Sprint(v.call("inbox", "show", v.queue, "--json").wants(0).line()["queue"]))
	v.vars["KIND"] = fmt.Sprint(v.call("dlq", "kinds", "--json").wants(0).line()["kind"])

	v.request("GET /?secret=wrong")
	v.request("GET /?secret=$SECRET")
	v.shows("GET /", v.queue)
	v.shows("GET /kind?id=$KIND", "order-1")
	v.shows("GET /key?key=order-1", "letter?id=")

	form := regexp.MustCompile(`name="version" value="([^"]*)"`).FindStringSubmatch(v.request("GET /letter?id=1"))
	if form == nil {
		t.Fatal("GET /letter?id=1 has no form with a version")
	}
	v.vars["VERSION"] = url.QueryEscape(form[1])

	for _, line := range []string{
		"HEAD /", "GET /console.css", "GET /console.js", "GET /curve?id=$KIND", "GET /letter?id=999",
		"GET /no-such-route", "POST /no-such-route",
		"POST /edit id=1&version=$VERSION&queue=orders.stock&body={}&why=ticket-881",
		"POST /set kind=$KIND&do=park&why=x", "POST /set id=1&do=reopen&why=x", "POST /set id=2&do=discard&why=x",
		"POST /collect queue=$QUEUE",
		"POST /send id=1", "POST /send id=1&why=x",
	} {
		v.request(line)
	}

	v.vars["RUN"] = fmt.Sprint(v.call("dlq", "runs", "--json").wants(0).line()["run"])
	v.until("the redrive ends", func() bool { return v.call("dlq", "runs", "--json").line()["state"] != "running" })
	v.shows("GET /events?id=$RUN", "event: done")
	v.shows("GET /redrive?id=$RUN", "$RUN")
	v.shows("GET /redrives", "$RUN")
	v.shows("GET /actions", "ticket-881")
	v.shows("POST /resume id=no-such-run&why=x", "no-such-run")
	v.shows("POST /cancel id=no-such-run&why=x", "no-such-run")

	for _, action := range []string{"pause", "resume"} {
		v.request("POST /consumer inbox=stock&consumer=orders.stock&why=x&do=" + action)
		if v.paused(v.queue) != (action == "pause") {
			t.Errorf("POST /consumer does not %s", action)
		}
	}

	v.facts.Check(t, "testdata/released/console.txt")
}
