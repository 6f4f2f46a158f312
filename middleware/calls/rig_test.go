package calls_test

import (
	"context"
	"database/sql"
	"log/slog"
	"net/http"
	"testing"
	"time"

	_ "github.com/lib/pq" // driver "postgres"
	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	consumer = "courier"
	answers  = "courier.answered"
)

// timeout is for a call that must time out. Other calls get testkit.Patience, and rig.timeoutPasses ends it.
const timeout = time.Second

// rig is a service that calls a courier.
type rig struct {
	testing.TB

	db      *sql.DB
	box     *inbox.Inbox
	outbox  *outbox.Outbox
	ledger  *calls.Ledger
	courier *courier.Courier
	addr    string
	client  courier.Client
}

// everywhere runs a test on each database.
func everywhere(t *testing.T, c courier.Config, test func(r *rig)) {
	testinbox.Each(t, func(t *testing.T, database string) { test(newRig(t, database, c)) })
}

func newRig(t testing.TB, database string, c courier.Config) *rig {
	t.Helper()
	r := &rig{TB: t, courier: courier.New(c)}
	r.db, r.box = testinbox.New(t, database)
	testkit.Must(t, outbox.Migrate(t.Context(), r.db))
	var err error
	r.outbox, err = outbox.Open(t.Context(), r.db, outbox.Config{})
	testkit.Must(t, err)
	testkit.Must(t, calls.Migrate(t.Context(), r.db))
	r.ledger, err = calls.Open(t.Context(), r.db)
	testkit.Must(t, err)
	r.addr, err = r.courier.Start("")
	testkit.Must(t, err)
	t.Cleanup(http.DefaultTransport.(*http.Transport).CloseIdleConnections)
	t.Cleanup(func() { r.courier.Stop() })
	r.client = courier.NewClient(r.addr)
	return r
}

// process returns the inbox of one more process of the service.
func (r *rig) process(c calls.Config) *inbox.Inbox {
	r.Helper()
	if c.Timeout == 0 {
		c.Timeout = testkit.Patience
	}
	if c.Find != nil && c.FindAfter == 0 && !c.MayRepeat {
		c.FindAfter = time.Nanosecond // the providers of these tests find an effect at once
	}
	c.Logger = slog.New(slog.DiscardHandler)
	box, err := r.ledger.Inbox(r.box, r.outbox, answers, c)
	testkit.Must(r, err)
	testkit.Must(r, box.Register(r.Context(), inbox.Consumer{Name: consumer, Queue: "courier.book", KeyRule: "message-id"}))
	return box
}

// deliver handles a message once: it asks for the label of an order.
func (r *rig) deliver(box *inbox.Inbox, order string) (inbox.Outcome, error) {
	return box.Do(context.Background(), inbox.Claim{Consumer: consumer, Key: order, Fingerprint: inbox.Fingerprint([]byte(order))}, func(ctx context.Context) error {
		answer, err := r.client.Book(ctx, order)
		if err != nil {
			return err
		}
		answer.SetContext(ctx)
		return r.outbox.Publish(answers, answer)
	})
}

// settle delivers a message until it is settled, as a broker does, and checks the outcome.
func (r *rig) settle(box *inbox.Inbox, order string, want inbox.Outcome) {
	r.Helper()
	r.acrossTimeouts(order+" is "+want.String(), func() bool {
		out, _ := r.deliver(box, order)
		return out == want
	})
}

// acrossTimeouts repeats an attempt until it is done. The calls' Timeout passes after each one that is not.
func (r *rig) acrossTimeouts(what string, done func() bool) {
	r.Helper()
	r.eventually(what, func() bool {
		if done() {
			return true
		}
		r.timeoutPasses()
		return false
	})
}

func (r *rig) eventually(what string, done func() bool) {
	r.Helper()
	testkit.Until(r, what, done)
}

// labels checks how many labels an order has, and how many answers were written.
func (r *rig) labels(order string, want, written int) {
	r.Helper()
	if got := r.courier.Labels()[order]; got != want {
		r.Errorf("order %s has %d labels, want %d", order, got, want)
	}
	if got, _, err := r.outbox.Waiting(r.Context()); err != nil || got != int64(written) {
		r.Errorf("%d answers were written, want %d (%v)", got, written, err)
	}
}

// call returns the only call.
func (r *rig) call() calls.Call {
	r.Helper()
	all, err := r.ledger.List(r.Context(), calls.Filter{})
	testkit.Must(r, err)
	if len(all) != 1 {
		r.Fatalf("calls %+v, want one", all)
	}
	return all[0]
}
