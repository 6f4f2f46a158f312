package cli

import (
	"context"
	"io"
	"net"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestStatusHasTheFactsOfTheOverview(t *testing.T) {
	t.Parallel()
	s := situationMaker(t)(t, places[0])
	long := strings.Repeat("warehouse.", 6)
	for _, queue := range []string{long + "east", long + "west"} {
		s.consume(queue)
		s.deploy(queue, "$Q.dlq")
	}
	s.did(0, history.Counts{Processed: 6000, Duplicate: 3, Failed: 20, FirstFailed: 20})
	s.fill("$Q.retry.1h", 20)

	s.terminal = true
	r := s.run("status").wants(exitDone, "Service sekali (inbox stock)", long+"east running 0+ 0 0 0 0 0", long+"west running",
		s.name("$Q running 0+ 20 0"), "Waiting for a retry: 20 messages, since 20", "Error (20 times): no such item")
	for line := range strings.Lines(r.out) {
		isRow := strings.HasPrefix(line, "QUEUE") || strings.Contains(line, "  running  ")
		if !isRow && utf8.RuneCountInString(line) > 81 {
			t.Errorf("too wide: %s", line)
		}
	}

	s.run("status --json").wants(exitDone, `"service":"sekali"`, `"per_minute":{"processed":`,
		`"last_error":{"text":"no such item"`, `"retries":{"known":true,"count":20,"since":"20`)
	s.run("status --interval 1s").wants(exitUsage, "is for --watch")
	s.run("status --watch --interval 0s").wants(exitUsage, "must be positive")
	caller{t: t}.call("status", "--watch").wants(exitUsage)
}

// watch runs status --watch until stop, which returns its exit status.
func (c caller) watch(args ...string) (out *testkit.Log, stop func() int) {
	out = new(testkit.Log)
	ctx, cancel := context.WithCancel(c.t.Context())
	ended := make(chan int, 1)
	a := newApp(strings.NewReader(""), out, io.Discard, c.env)
	a.OnTerminal, a.Patience = func() bool { return c.terminal }, patience
	go func() {
		ended <- a.run(ctx, append([]string{"status", "--watch", "--interval", (50 * time.Millisecond).String()}, args...))
	}()

	stop = sync.OnceValue(func() int { cancel(); return <-ended })
	c.t.Cleanup(func() { stop() })

	return out, stop
}

func TestAWatchRedrawsOnlyATerminal(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	for _, c := range []struct {
		terminal bool
		flag     string
		redraws  bool
	}{{true, "--json=false", true}, {false, "--json=false", false}, {true, "--json", false}} {
		s.terminal = c.terminal
		out, stop := s.watch(c.flag)
		testkit.Until(t, "two rounds", func() bool { return out.Count("No consumers yet") >= 2 })

		if exit := stop(); exit != exitDone || strings.Contains(out.String(), "\x1b[H\x1b[2J") != c.redraws {
			t.Errorf("%+v: status %d:\n%q", c, exit, out)
		}
		if c.flag == "--json" {
			result{t: t, out: out.String()}.lines()
		}
	}
}

func TestAWatchOutlastsOutages(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newShop(t, places[1])
	s.register("orders.stock")
	proxy := newProxy(t, s.dsn)
	proxy.down.Store(true)
	out, stop := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + proxy.url}}.watch("--json")

	for _, down := range []bool{true, false, true, false} {
		proxy.down.Store(down)
		testkit.Until(t, "the watch follows", func() bool {
			rounds := matches(`(?m)^(\{"at".*)\n`, out.String())
			last := strings.Join(rounds[max(0, len(rounds)-1):], "")
			return last != "" && strings.Contains(last, `"problem":"unreachable"`) == down
		})
	}
	if exit := stop(); exit != exitDone || !strings.Contains(out.String(), `"consumer":"orders.stock"`) {
		t.Errorf("status %d:\n%s", exit, out)
	}
}

// proxy stands before a server. While it is down, it ends each connection that is used.
type proxy struct {
	url   string
	down  atomic.Bool
	sends atomic.Int64 // of clients
}

func newProxy(t testing.TB, address string) *proxy {
	u, err := url.Parse(address)
	testkit.Must(t, err)
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	testkit.Must(t, err)
	t.Cleanup(func() { listener.Close() })

	server, p := u.Host, new(proxy)
	u.Host = listener.Addr().String()
	p.url = u.String()
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go p.serve(t.Context(), client, server)
		}
	}()

	return p
}

func (p *proxy) serve(ctx context.Context, client net.Conn, address string) {
	defer client.Close()
	server, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	go io.Copy(client, server)

	for buffer := make([]byte, 1<<16); ; p.sends.Add(1) {
		n, err := client.Read(buffer)
		if err != nil || p.down.Load() {
			return
		}
		server.Write(buffer[:n])
	}
}

func TestASystemInWhichNothingHasRunIsNotHealthy(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("outbox")
	s.call("status").wants(exitDone, "no relay runs", "Status: No consumers yet")
}

func TestAConsumerThatRunsDuplicatesIsMarked(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := situationMaker(t)(t, places[0])
	if r := s.run("status").wants(exitDone); strings.Contains(r.out, "duplicates") {
		t.Errorf("a consumer that enforces is marked: %s", r.out)
	}

	s.run("inbox mode $Q observe --why trial --yes").wants(exitDone)
	const note = "in observe mode, so duplicates take effect again"
	s.run("status").wants(exitDone, note, s.name("sekali inbox mode $Q enforce"), "duplicates run in 1 consumer")
	s.run("status --json").wants(exitDone, `"observes":true`)
	s.run("inbox check").wants(exitDone, note)
}
