package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	transport "github.com/sekali-mq/sekali/middleware/broker"
)

func TestCommandsGiveNoAdviceForRabbitMQOnAnotherBroker(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newBranch(newShop(t, places[0]), &memory{name: "nats"}, "stock", 1)
	r.heard()
	const unasked = `1 queue of broker "nats", which the CLI cannot ask`

	for _, got := range []result{
		r.call("status").wants(exitLeft, "stock (nats) running ? 0 1", unasked),
		r.call("dlq", "kinds").wants(exitDone, "stock (nats)", unasked),
		r.call("dlq", "count").wants(exitDone, unasked),
		r.call("dlq", "redrive", "1", "--dry-run").wants(exitDone, "not asked"),
		r.call("inbox", "check").wants(exitDone, `not checked 1 queue: it is on broker "nats"`),
		r.call("inbox", "purge", "stock", "--keep", "90d", "--why", "x").wants(exitDone, "are not kept for "+unasked),
		r.call("erase", "nobody", "--why", "x").wants(exitDone, unasked),
		r.call("dlq", "edit", "1", "--set-header", "note=x", "--why", "x").wants(exitDone),
	} {
		if text := strings.ToLower(got.both); strings.Contains(text, "amqp") || strings.Contains(text, "virtual host") {
			t.Errorf("sekali %s:\n%s", got.args, got.both)
		}
	}

	r.call("status", "--amqp", testkit.NewVirtualHost(t)).wants(exitLeft, "running ? 0 1", unasked)
	r.call("dlq", "collect", "dead:stock").wants(exitUsage, "On other brokers, only the service does this")
	r.fixed.Store(true)
	r.call("dlq", "redrive", "1", "--why", "edited").wants(exitDone, "1 sent")
	r.hasHandled(1)
}

// counting is a memory that is a broker.Counter.
type counting struct {
	*memory

	count func(queue string) (transport.Count, error)
}

func (c counting) Count(_ context.Context, queue string) (transport.Count, error) {
	return c.count(queue)
}

func TestTheConsoleOfAServiceShowsWhatItsBrokerKnows(t *testing.T) {
	t.Parallel()
	for want, count := range map[string]func(string) (transport.Count, error){
		`"Retrying">0</td><td data-label="Dead letters"><b>2</b></td>`: func(queue string) (transport.Count, error) {
			if queue == "lost:stock" {
				return transport.Count{Waiting: 2}, nil
			}
			return transport.Count{Consumers: 1, Missing: queue != "stock"}, nil
		},
		"1 queue of broker nats: no plug-in": func(string) (transport.Count, error) {
			return transport.Count{}, fmt.Errorf("no plug-in: %w", errors.ErrUnsupported)
		},
	} {
		r := newBranch(newShop(t, places[0]), counting{&memory{name: "nats"}, count}, "stock", 0)
		page := httptest.NewRecorder()
		r.app.Handler(console.For(r.app, func(*http.Request) (string, error) { return "ada", nil })).
			ServeHTTP(page, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil))

		text := strings.Join(strings.Fields(page.Body.String()), " ")
		hasLetters := strings.Contains(want, "Dead letters")
		if !strings.Contains(text, want) || strings.Contains(text, "unreachable") || strings.Contains(text, "there is no queue") ||
			strings.Contains(text, "sekali dlq collect") || hasLetters && strings.Contains(text, "headline good") {
			t.Errorf("want %q:\n%s", want, text)
		}
	}
}

func TestAServicePurgesOnABrokerThatCanNeverCount(t *testing.T) {
	t.Parallel()
	never := func(string) (transport.Count, error) { return transport.Count{}, errors.ErrUnsupported }
	r := newBranch(newShop(t, places[0]), counting{&memory{name: "nats"}, never}, "stock", 0)
	r.stop()
	r.box = r.app.Inbox()
	r.process("stock", "old")
	r.exec("UPDATE processed_messages SET processed_at = processed_at - 40 * 24 * 3600 * 1000")
	r.exec("UPDATE sekali_consumers SET purged_at = purged_at - 40 * 24 * 3600 * 1000")

	var log testkit.Log
	r.logger = log.Logger()
	r.start()
	r.until("it has purged", func() bool { return log.Count("purged old claims")+log.Count("the purge failed") > 0 })
	if r.claimed("stock", "old") {
		t.Error(log.String())
	}
}

func TestTheConsoleOfTheCLIHandsRedrivesOver(t *testing.T) {
	t.Parallel()
	r := newBranch(newShop(t, places[0]), &memory{name: "nats"}, "stock", 2)
	r.fixed.Store(true)

	ctx, cancel := context.WithCancel(t.Context())
	out, in := io.Pipe()
	defer func() { cancel(); io.Copy(io.Discard, out) }()
	go func() {
		defer in.Close()
		newApp(strings.NewReader(""), in, io.Discard, r.env).run(ctx, []string{"console"})
	}()
	line, err := bufio.NewReader(out).ReadString('\n')
	testkit.Must(t, err)
	link := strings.TrimPrefix(strings.TrimSpace(line), "Open ")
	base, _, _ := strings.Cut(link, "?")

	jar, _ := cookiejar.New(nil)
	client := &http.Client{Jar: jar}
	shows := func(page string, form url.Values) string {
		method := http.MethodGet
		if form != nil {
			method = http.MethodPost
		}
		req, err := http.NewRequestWithContext(ctx, method, page, strings.NewReader(form.Encode()))
		testkit.Must(t, err)
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		res, err := client.Do(req)
		testkit.Must(t, err)
		defer res.Body.Close()
		text, _ := io.ReadAll(res.Body)
		return string(text)
	}
	if text := shows(link, nil); !strings.Contains(text, "stock (nats)") || !strings.Contains(text, "<b>2</b>") {
		t.Error(text)
	}

	shown := found(t, shows(base+"queue?name=stock", nil), shownField)
	if text := shows(base+"send", url.Values{"died-in": {"stock"}, "shown": {shown}, "why": {"fixed"}}); !strings.Contains(text, "data-live") {
		t.Error(text)
	}
	r.hasHandled(2)
	r.until("the ramp has resolved them", func() bool { return r.count(dlq.Resolved) == 2 })
}
