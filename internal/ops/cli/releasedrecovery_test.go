package cli

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/pinned"
)

// transcriptOf records commands that need no desk.
func transcriptOf(c caller) *transcript {
	return &transcript{desk: &desk{shop: &shop{t: c.t, caller: c}}, facts: pinned.Facts{}, vars: map[string]string{}}
}

func TestReleasedOutputOfReconcileAndReplay(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	k := newKeeping(t)
	k.place(3)
	k.settled()
	s := transcriptOf(k.caller)
	s.run("reconcile # complete", "reconcile unknown", "reconcile --since lately", "explain order-1")

	k.restore(1)
	s.run(
		"reconcile", "replay", "replay --dry-run", "replay placed_stock --why x --yes", "reconcile # replayed",
		"erase order-1 --why x --yes",
	)

	s.facts.Check(t, "testdata/released/replay.txt")
}

func TestReleasedOutputOfRecover(t *testing.T) {
	t.Parallel()

	b, producer := newBackup(t, places[0]), newBackup(t, places[0])
	b.consumed(time.Hour)
	b.env = append(b.env, "SEKALI_INBOX_ORDERS="+producer.dsn)
	producer.hasSent(time.Hour, 24*time.Hour)

	s := transcriptOf(b.caller)
	for _, line := range []string{
		"recover --why x", "recover stock --dry-run", "recover stock --wait 1ms --skip start --why x --yes", "status",
		"recover stock --abandon --why x --yes", "actions --in stock",
	} {
		for _, object := range s.run(line).lines() {
			if step, ok := object["step"]; ok { // --skip takes these names
				s.facts.Addf(line, ".step=%v", step)
			}
		}
	}

	s.facts.Check(t, "testdata/released/recover.txt")
}

func TestReleasedOutputOfRepairs(t *testing.T) {
	t.Parallel()

	s := newTranscript(t)
	s.stopService()
	o := s.ordered()
	o.must(o.app.InTx(t.Context(), func(ctx context.Context) error {
		return o.topic.Publish(ctx, o.app, Change{"counted", 1})
	}))
	o.send("lost", 2)
	o.send("broken", 1, 2)
	o.applied("counted", 1)
	o.holds(2, 2)
	o.dies("broken/1")

	o.exec("UPDATE sekali_order_held SET held_at = held_at - 3600000000")
	o.exec("DELETE FROM sekali_outbox_numbers")
	s.run(
		"order release orders.changes --dry-run", "order release orders.changes --why x --yes",
		"order release missing --why x --yes", "order advance stock --dry-run", "order advance stock --why x --yes",
	)

	server := httptest.NewServer(o.app.Handler(console.For(o.app, func(*http.Request) (string, error) { return "ada", nil })))
	defer server.Close()
	v := &consoleVisit{transcript: s, client: server.Client(), base: server.URL}
	v.client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	s.call("dlq", "discard", "--key", "broken/1", "--why", "x", "--yes")
	v.request("POST /release-all database=shop&consumer=orders.changes")
	v.request("POST /release-all database=shop&consumer=orders.changes&why=x")
	o.applied("broken", 2)

	o.halt()
	s.write("former", "moved")
	s.run("outbox move former former --why x", "outbox move former present --why x --yes", "actions")

	s.facts.Check(t, "testdata/released/repairs.txt")
}

// The routes of the web console for its live overview, its metrics and missing messages.
func TestReleasedRoutesOfMonitoringAndReplay(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	k := newKeeping(t)
	k.place(2)
	k.settled()
	k.restore(1)

	v := newConsoleVisit(transcriptOf(k.caller))
	v.request("GET /?secret=$SECRET")
	v.shows("GET /live", keepingQueue)
	v.shows("GET /live?span=day&inbox=stock", keepingQueue)
	v.shows("GET /metrics", "sekali_healthy")
	v.shows("GET /missing", "order-2")
	v.request("GET /missing?since=lately")
	v.request("POST /replay database=stock&consumer=placed_stock")
	v.request("POST /replay database=stock&consumer=placed_stock&why=x")
	k.startStock()
	k.settled()

	v.facts.Check(t, "testdata/released/monitoring.txt")
}

func TestReleasedOutputOfWatch(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	s := newTranscript(t)
	s.stopService()
	for objects := s.stream("status", "--watch", "--json"); ; {
		var object map[string]any
		s.must(objects.Decode(&object))
		if _, endsRound := object["headline"]; endsRound {
			observeJSON(s.facts, "status --watch", "", object)
			break
		}
	}

	s.facts.Check(t, "testdata/released/watch.txt")
}
