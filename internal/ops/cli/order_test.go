package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

const orderedConsumer = "orders.changes"

// orderedDesk runs the service of docs/guides/ordering.md.
type orderedDesk struct {
	*desk

	app      *service.App
	topic    service.Topic[Change]
	halt     func()
	repaired atomic.Bool
}

func (d *desk) ordered() *orderedDesk {
	o := &orderedDesk{desk: d}
	d.connect()
	d.exec("CREATE TABLE applied (name VARCHAR(50), version BIGINT, turn BIGINT)")

	var err error
	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, Logger: silent.Logger}
	o.app, err = service.Open(d.t.Context(), d.database(d.db), d.url, config)
	o.must(err)

	var turn atomic.Int64
	o.topic = handleInOrder(o.app, func(ctx context.Context, c Change) error {
		if strings.HasPrefix(c.Order, "broken") && c.Version == 1 && !o.repaired.Load() {
			return inbox.Permanent(errors.New("no such item"))
		}
		insert := fmt.Sprintf("INSERT INTO applied VALUES ('%s', %d, %d)", c.Order, c.Version, turn.Add(1))
		_, err := o.app.DB().ExecContext(ctx, insert)
		return err
	})

	stop := testkit.Serve(d.t, o.app)
	o.halt = sync.OnceFunc(func() { stop(); o.app.Close() })
	d.t.Cleanup(o.halt)

	return o
}

func (o *orderedDesk) must(err error) { o.t.Helper(); testkit.Must(o.t, err) }

func (o *orderedDesk) send(group string, versions ...int64) {
	for _, v := range versions {
		o.must(publishNumbered(o.t.Context(), o.channel, Change{group, v}))
	}
}

// publishChanges sends versions through the outbox, which numbers them.
func (o *orderedDesk) publishChanges(group string, versions ...int64) {
	for _, v := range versions {
		o.must(o.app.InTx(o.t.Context(), func(ctx context.Context) error { return o.topic.Publish(ctx, o.app, Change{group, v}) }))
	}
}

func (o *orderedDesk) holds(groups, messages int64) {
	o.t.Helper()
	o.until(fmt.Sprintf("%d groups hold %d messages", groups, messages), func() bool {
		waiting, held, _, err := o.app.Order().CountWaiting(o.t.Context())
		o.must(err)
		return waiting == groups && held == messages
	})
}

// applied waits for the committed effects of a group, and checks their order.
func (o *orderedDesk) applied(group string, want ...int64) {
	o.t.Helper()
	var got []int64
	o.until(fmt.Sprint(group, " has ", want), func() bool {
		rows, err := o.db.Query("SELECT version FROM applied WHERE name = '" + group + "' ORDER BY turn")
		o.must(err)
		defer rows.Close()
		for got = nil; rows.Next(); {
			got = append(got, 0)
			o.must(rows.Scan(&got[len(got)-1]))
		}
		o.must(rows.Err())
		return len(got) >= len(want)
	})

	if !slices.Equal(got, want) {
		o.t.Errorf("%s has %v, want %v", group, got, want)
	}
}

// do runs a command with a reason.
func (o *orderedDesk) do(line string) result {
	o.t.Helper()
	return o.call(append(strings.Fields(line), "--why", "ticket 881", "--yes")...)
}

func (o *orderedDesk) dies(key string) {
	o.t.Helper()
	o.until(key+" is a dead letter", func() bool { return o.count("--key", key) > 0 })
}

// browse gets a page of the service's console, or posts a form.
func (o *orderedDesk) browse(path string, form url.Values, status int, words ...string) {
	o.t.Helper()
	r := httptest.NewRequest(http.MethodGet, "/sekali/"+path, strings.NewReader(form.Encode()))
	if form != nil {
		r.Method = http.MethodPost
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set("Sec-Fetch-Site", "same-origin")
	}

	w := httptest.NewRecorder()
	o.app.Handler(console.For(o.app, func(*http.Request) (string, error) { return "ada", nil })).ServeHTTP(w, r)
	if w.Code != status || slices.ContainsFunc(words, func(s string) bool { return !strings.Contains(w.Body.String(), s) }) {
		o.t.Fatalf("%s: want %d with %q, got %d:\n%s", path, status, words, w.Code, w.Body)
	}
}

func TestGapsAreFoundAndReleased(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		o := newEmptyDesk(t, p).ordered()
		o.send("lost", 4, 3, 1, 3, 1)
		o.send("old", 9, 8)
		o.send("web é", 3)
		o.send("broken-1", 3, 2, 1)
		o.send("broken-2", 2, 1)
		o.applied("lost", 1)
		o.holds(5, 8)
		o.dies("broken-1/1")
		o.dies("broken-2/1")

		o.call("status").wants(exitLeft, "holds 8 messages in 5 groups", "lost waits for 2 since")
		o.call("order", "list").wants(exitDone, "1 to 7", "order start orders.changes old 8", "order skip orders.changes lost 2")
		o.call("dlq", "kinds", "--json").line() // the group does not make a kind
		o.call("order", "list", "--consumer", "typo").wants(exitFailed, "no consumer")
		o.call("explain", "lost").wants(exitDone, "Held for ordering")
		o.call("explain", "lost/4", "--json").wants(exitDone, `"waits_for":2`, `"held":2`)
		o.browse("", nil, http.StatusOK, "Skip 1 to 7", "holds 8 messages")
		o.browse("letter?id=1", nil, http.StatusOK, "sekali order skip orders.changes broken-")
		o.browse("key?key=lost/4", nil, http.StatusOK, "lost waits for number 2")

		o.call("order", "skip", orderedConsumer, "lost", "2").wants(exitUsage, "--why")
		o.do("order skip orders.changes lost two").wants(exitUsage)
		for _, wrong := range []string{"skip % lost 3", "skip % lots 2", "start % old 9", "start % lost 1"} {
			o.do("order " + strings.Replace(wrong, "%", orderedConsumer, 1)).wants(exitFailed)
		}
		o.call("order", "list").wants(exitDone, "sekali dlq show 1", "sekali dlq show 2")
		o.do("order skip orders.changes broken-1 1").wants(exitFailed, "is dead letter")
		o.do("order start orders.changes broken-1 2").wants(exitFailed, "is dead letter")
		form := url.Values{"database": {"shop"}, "consumer": {orderedConsumer}, "group": {"web+%C3%A9"}, "number": {"3"}}
		o.browse("release", form, http.StatusConflict)
		o.holds(5, 8)

		form.Set("why", "imported")
		o.browse("release", form, http.StatusSeeOther)
		o.do("order skip orders.changes lost 2").wants(exitDone)
		o.do("order start orders.changes old 8").wants(exitDone)
		o.do("dlq discard --key broken-2/1").wants(exitLeft, "sekali order skip orders.changes broken-2 1")
		o.do("order skip orders.changes broken-2 1").wants(exitDone)
		o.repaired.Store(true)
		o.do("dlq redrive --key broken-1/1 --ramp").wants(exitDone, "1 processed")
		o.send("lost", 4, 2)
		o.dies("lost/2")
		o.holds(0, 0)

		o.applied("lost", 1, 3, 4)
		o.applied("old", 8, 9)
		o.applied("web é", 3)
		o.applied("broken-1", 1, 2, 3)
		o.applied("broken-2", 2)
		o.call("actions").wants(exitDone, "ticket 881", "imported")

		o.erasesWhatAKeyCaused()
		o.rampEndsWithHeld()
		o.halt()
		o.do("inbox rename orders.changes renamed --stopped").wants(exitDone)
		o.call("order", "list").wants(exitDone, "order skip renamed edited 1")
		o.do("erase edited/2").wants(exitDone, "1 held message")
		o.call("order", "list").wants(exitDone, "No group holds")
	})
}

func (o *orderedDesk) erasesWhatAKeyCaused() {
	o.must(o.channel.PublishWithContext(o.t.Context(), "", orderedConsumer, true, false, amqp.Publishing{
		Headers: amqp.Table{
			"event_id": "child", "sekali_group": "family", "sekali_number": 2,
			wire.HeaderCauseConsumer: "checkout", wire.HeaderCauseKey: "cart/17",
		},
	}))
	o.holds(1, 1)

	o.call("explain", "cart/17").wants(exitDone, "child, from checkout", "held, its group waits for 1")
	o.do("erase cart/1").wants(exitDone)
	o.do("erase cart/17").wants(exitDone, "1 held message")
	o.holds(0, 0)
}

// rampEndsWithHeld corrects an unreadable number to one whose turn has not come.
func (o *orderedDesk) rampEndsWithHeld() {
	o.must(o.channel.PublishWithContext(o.t.Context(), "", orderedConsumer, true, false, amqp.Publishing{
		Headers: amqp.Table{"event_id": "edited/2", "sekali_group": "edited", "sekali_number": "two"},
		Body:    []byte(`{"Order":"edited","Version":2}`),
	}))
	o.dies("edited/2")

	id := o.call("dlq", "list", "--key", "edited/2", "--json").line()["id"]
	o.do(fmt.Sprint("dlq edit ", id, " --set-header sekali_number=2")).wants(exitDone)
	o.do("dlq redrive --key edited/2 --ramp").wants(exitDone, "1 held")
	o.call("dlq", "runs", lastRun(o.desk)).wants(exitDone, "sekali order list")
}

func TestOnlyAnOldGapIsAProblem(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	o := newEmptyDesk(t, places[0]).ordered()
	o.send("own", 4)
	for version := range int64(2) {
		o.must(o.app.InTx(t.Context(), func(ctx context.Context) error {
			return o.topic.Publish(ctx, o.app, Change{"own", version + 1})
		}))
	}
	o.applied("own", 1, 2)
	o.holds(1, 1)
	o.call("status").wants(exitDone, "own waits for 3")

	o.exec("UPDATE sekali_order_held SET held_at = held_at - 3600000000")
	o.call("status").wants(exitLeft, "problem: orders.changes holds 1 message in 1 group")
	o.browse("", nil, http.StatusOK, `data-problem="order"`)
}

func TestExplainKnowsAGroupThatHoldsNothing(t *testing.T) {
	t.Parallel()
	o := newEmptyDesk(t, places[0]).ordered()
	o.send("smooth", 1)
	o.applied("smooth", 1)
	o.call("explain", "smooth").wants(exitDone, orderedConsumer, "expects number 2 next")
	o.call("explain", "unseen").wants(exitFailed, "nothing is known")
}
