package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func (c caller) awaitStatusWith(texts ...string) (r result) {
	testkit.Until(c.t, fmt.Sprintf("status says %q", texts), func() bool {
		r = c.call("status")
		return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(r.out, text) })
	})

	return r
}

func TestStatusReportsARoutesRefusedEventWhileItsInstanceIsReady(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock"})
	pubSub := newGoChannel()
	events := a.Publisher("events", pubSub)
	a.handle("reserve", "orders", pubSub, a.write)
	a.start()

	_ = events.Publish("orders", message.NewMessage("1", nil))

	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn}}
	c.awaitStatusWith("Status: 1 problem").wants(exitLeft, "events are refused since", "SetContext")
	get := c.pages()
	testkit.Says(t, get("/"), "events are refused since")
	testkit.Says(t, scrape(t, get), `kind="refused_writes"`)
	testkit.Must(t, a.Ready())
}

func TestStatusReportsTheRefusedEventOfAProcessThatNeverRuns(t *testing.T) {
	t.Parallel()
	dsn := places[0].dsn(t)
	worker := newMillApp(t, dsn, service.Config{Name: "stock"})
	worker.handle("reserve", "orders", newGoChannel(), worker.write)
	worker.start()

	web := newMillApp(t, dsn, service.Config{Name: "stock"})
	_ = web.Publisher("events", newGoChannel()).Publish("orders", message.NewMessage("1", nil))

	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + dsn}}
	c.awaitStatusWith("Status: 1 problem").wants(exitLeft, "events are refused since")

	testkit.Must(t, web.Close())
	c.awaitStatusWith("No known problems").wants(exitDone)
}

func TestStatusFollowsATimerThroughTheRenameOfItsTopic(t *testing.T) {
	t.Parallel()
	dsn := places[0].dsn(t)
	release := func(topic string) (*millApp, func()) {
		a := newMillApp(t, dsn, service.Config{Name: "stock"})
		pubSub := newGoChannel()
		a.Publisher("events", pubSub)
		a.handle("remind", topic, pubSub, a.write)
		return a, a.start()
	}
	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + dsn, "SEKALI_WHO=ada"}}

	a, stop := release("overdue")
	testkit.Must(t, a.InTx(t.Context(), func(ctx context.Context) error {
		return service.Topic[[]byte]{Name: "overdue"}.PublishAt(ctx, a.App, time.Now().Add(time.Hour), "", []byte("a1"))
	}))
	a.awaitRows("sekali_consumers WHERE topics IS NOT NULL", 1)
	stop()

	a, _ = release("late")
	c.awaitStatusWith("sekali outbox move overdue late", "(watermill)  running").wants(exitDone, "Notice: ", "1 timer, the last due at",
		"Left in stock: 0 retries, 0 letters, 0 events, 1 timer")
	c.call("outbox", "move", "overdue", "late", "--why", "renamed").wants(exitDone)
	testkit.Exec(t, a.db, "UPDATE sekali_outbox_later SET send_at = created_at")

	c.awaitStatusWith("Left in stock: no retries, letters, events or timers")
	a.wantEffects("a1")
	c.call("status", "--json").wants(exitDone, `"none":true`)
}
