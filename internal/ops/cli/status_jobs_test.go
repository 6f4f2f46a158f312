package cli

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// forbid makes a statement on a table fail, as in "DELETE ON claims", until the trigger "forbid" is dropped.
func (a *millApp) forbid(statement string) {
	testkit.Exec(a.t, a.db, "CREATE TRIGGER forbid BEFORE "+statement+" BEGIN SELECT RAISE(FAIL, 'the auditors forbid it'); END")
}

func (c caller) awaitProblem(text string) (r result) {
	testkit.Until(c.t, "status has a problem with "+text, func() bool {
		r = c.call("status")
		return strings.Contains(r.errText, text)
	})

	return r
}

func TestStatusReportsAFailingPurgeThroughARestartUntilItIsFixed(t *testing.T) {
	t.Parallel()
	dsn := places[0].dsn(t)
	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + dsn}}
	release := func() *millApp {
		a := newMillApp(t, dsn, service.Config{Name: "stock"})
		a.handle("reserve", "orders", newGoChannel(), a.write)
		return a
	}

	a := release()
	a.forbid("UPDATE OF purger ON sekali_consumers")
	testkit.Exec(t, a.db, "INSERT INTO processed_messages (consumer_name, message_key, processed_at) VALUES ('reserve', 'old', 1)")
	stop := a.start()
	c.awaitProblem("auditors").wants(exitLeft, "Status: 1 problem", "the purge of old claims", "tables grow")
	get := c.pages()
	testkit.Says(t, get("/"), "the purge of old claims", "the auditors forbid it")
	testkit.Says(t, scrape(t, get), `kind="job_failing"`, `part="purge"`)
	testkit.Must(t, a.Ready())
	stop()

	a = release()
	a.start()
	c.awaitProblem("auditors")

	testkit.Exec(t, a.db, "DROP TRIGGER forbid")
	c.awaitStatusWith("No known problems").wants(exitDone)
	a.awaitRows("processed_messages", 0)
}

func TestStatusReportsEachJobThatKeepsFailing(t *testing.T) {
	t.Parallel()
	for says, breakJob := range map[string]func(a *millApp, events message.Publisher){
		"stores dead letters": func(a *millApp, events message.Publisher) {
			a.forbid("INSERT ON sekali_dead_letters")
			a.send(events, "orders", "bad")
		},
		"sends redrives": func(a *millApp, _ message.Publisher) {
			testkit.Exec(a.t, a.db, "ALTER TABLE sekali_run_leases RENAME COLUMN until TO renamed")
		},
		"relay of the outbox": func(a *millApp, _ message.Publisher) {
			a.forbid("DELETE ON sekali_outbox_later")
			testkit.Must(a.t, a.InTx(a.t.Context(), func(ctx context.Context) error {
				return service.Topic[[]byte]{Name: "orders"}.PublishAt(ctx, a.App, time.Now().Add(time.Hour), "", []byte("a1"))
			}))
			testkit.Exec(a.t, a.db, "UPDATE sekali_outbox_later SET send_at = "+
				"(SELECT min(created_at) FROM sekali_outbox_later)")
		},
		"sekali_receipts": func(a *millApp, events message.Publisher) {
			a.forbid("INSERT ON sekali_receipts")
			a.send(events, "orders", "bad")
		},
	} {
		t.Run(says, func(t *testing.T) {
			t.Parallel()
			a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock"})
			pubSub := newGoChannel()
			events := a.Publisher("events", pubSub)
			a.handle("reserve", "orders", pubSub, func(*message.Message) error {
				return inbox.Permanent(errors.New("no such item"))
			})
			a.start()
			breakJob(a, events)

			c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn}}
			c.awaitProblem(says + " keeps failing")
		})
	}
}

func TestStatusReportsAFailingPurgeOfSentEvents(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock", KeepSent: time.Second})
	pubSub := newGoChannel()
	events := a.Publisher("events", pubSub)
	a.handle("reserve", "orders", pubSub, a.write)
	a.forbid("DELETE ON sekali_sent")
	a.start()
	a.send(events, "orders", "a1")

	caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn}}.awaitProblem("sent events keeps failing")
	testkit.Must(t, a.Ready())
}
