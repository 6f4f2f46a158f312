package cli

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestOperatorsSeeAHeldLaneAndCannotPassItsLetter(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{
		Name: "stock", Lane: func(*message.Message) string { return "ada" },
	})
	pubSub := newGoChannel()
	events := a.Publisher("events", pubSub)
	var fixed, busy atomic.Bool
	a.handle("stock", "orders", pubSub, func(msg *message.Message) error {
		if busy.Load() {
			return inbox.RetryAfter(errors.New("closed"), service.Day)
		}
		if string(msg.Payload) == "b" && !fixed.Load() {
			return inbox.Permanent(errors.New("no such item"))
		}
		return a.write(msg)
	})
	a.start()
	a.send(events, "orders", "a b c d")
	a.awaitRows("sekali_queued", 3) // the hold has the ID 1
	testkit.Exec(t, a.db, "UPDATE sekali_queued SET created_at = created_at - 3600000")

	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn, "SEKALI_WHO=ada"}}
	c.call("dlq", "show", "1").wants(exitDone, `later messages of "ada" wait behind this letter`)
	c.call("dlq", "park", "1", "--why", "later", "--yes").wants(exitDone)
	testkit.Until(t, "the first heartbeat", func() bool { return !strings.Contains(c.call("status").both, "absent") })
	c.call("status").wants(exitLeft, "2 messages behind dead letter 1", "dead letters hold up 1 lane", "2 retries, 1 letter")
	c.call("dlq", "reopen", "1", "--why", "now", "--yes").wants(exitDone)

	for _, filter := range [][]string{nil, {"--lane", "ada"}} {
		listed := c.call(append([]string{"retries", "list", "--json"}, filter...)...).wants(exitDone).lines()
		if len(listed) != 2 || listed[0]["letter"] != "1" || listed[0]["key"] != "c" {
			t.Errorf("with the filter %q, the retries are %v", filter, listed)
		}
	}
	c.call("retries", "show", "2").wants(exitDone, "dead letter 1", "sekali dlq show 1")
	c.call("retries", "run", "2", "--why", "hurry").wants(exitFailed, "must not pass it")
	c.call("retries", "run", "1", "--why", "hurry").wants(exitFailed, "no such retry")
	c.call("inbox", "retry-now", "stock", "--why", "hurry").wants(exitFailed, "no retry")

	web := a.Handler(console.For(a, func(*http.Request) (string, error) { return "ada", nil }))
	for _, path := range []string{"/sekali/retries", "/sekali/retry?id=2"} {
		page := httptest.NewRecorder()
		web.ServeHTTP(page, httptest.NewRequest(http.MethodGet, path, nil))
		body, err := io.ReadAll(page.Body)
		testkit.Must(t, err)
		testkit.Says(t, string(body), `<a href="letter?id=1">dead letter 1</a>`)
	}
	a.wantEffects("a")

	testkit.Exec(t, a.db, "UPDATE sekali_dead_letters SET queue = 'former'") // as after a rename
	c.call("dlq", "show", "1").wants(exitDone, "wait behind this letter")
	testkit.Exec(t, a.db, "UPDATE sekali_dead_letters SET queue = 'stock'")

	busy.Store(true)
	c.call("dlq", "redrive", "1", "--why", "fixed", "--yes").wants(exitDone)
	a.awaitRows("sekali_queued WHERE metadata LIKE '%closed%'", 1)
	c.call("dlq", "show", "1").wants(exitDone, "wait until its redrive has run")

	busy.Store(false)
	c.call("inbox", "retry-now", "stock", "--why", "open").wants(exitDone)
	a.awaitRows("sekali_dead_letters WHERE state = 'waiting'", 1)

	fixed.Store(true)
	redrive := c.call("dlq", "redrive", "1", "--why", "fixed", "--yes").wants(exitDone)
	if strings.Contains(redrive.both, "may have passed") {
		t.Errorf("the redrive warns of an order that was kept: %s", redrive.both)
	}
	a.awaitRows("effects", 4)
	a.wantEffects("a b c d")
}
