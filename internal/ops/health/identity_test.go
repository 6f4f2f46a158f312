package health

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// stockInThreeHosts returns a system with a queue "stock" in each host. The first has one retry, the second two, and so on.
func stockInThreeHosts(t *testing.T, hosts [3]string) *system.System {
	t.Helper()
	ctx := t.Context()
	pool, box := testinbox.New(t, "sqlite")
	testkit.Must(t, errors.Join(dlq.Migrate(ctx, pool), outbox.Migrate(ctx, pool), queued.Tables.Migrate(ctx, pool)))
	letters, err := dlq.Open(ctx, pool, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}})
	testkit.Must(t, err)
	events, err := outbox.Open(ctx, pool, outbox.Config{AllowLossOnCrash: true})
	testkit.Must(t, err)
	db, err := queued.Open(ctx, pool)
	testkit.Must(t, err)

	for i, host := range hosts {
		_, err = inboxlink.Of(box).Store.Register(ctx, inbox.Consumer{
			Name: "stock in " + host, Queue: wire.QueueName(host, "stock"),
			KeyRule: inbox.DefaultKey.String(), Service: private.Of(box).Service(),
		})
		testkit.Must(t, err)

		for range i + 1 {
			retry := message.NewMessage("1", nil)
			retry.Metadata.Set(wire.HeaderAttempt, "1")
			retry.Metadata.Set(wire.HeaderLastError, "the vendor is unavailable")
			testkit.Must(t, queued.NewQueue(db, host, "stock").Put(ctx, time.Hour, queued.Row{Message: retry}))
		}
	}

	s := system.New(letters, testkit.Patience)
	s.AddDatabase(system.Stores{Name: "shop", Inbox: box, Outbox: events})

	return s
}

func TestQueuesOfOneNameKeepTheirOwnCountsWhateverTheToolIsConnectedTo(t *testing.T) {
	hosts := [3]string{"/", "eu", "us/east"}
	s := stockInThreeHosts(t, hosts)

	for _, s.Host = range []string{"", "/", "eu", "other"} {
		labels := make(map[string]bool)
		for _, q := range Read(t.Context(), s, nil).Queues {
			labels[q.Label()] = true
			if want := slices.Index(hosts[:], q.ID().Host) + 1; q.Retries.Count != int64(want) {
				t.Errorf("connected to %q, %s has %d retries, want %d", s.Host, q.Label(), q.Retries.Count, want)
			}
			if !q.Matches(dlq.Filter{Queue: "stock"}) || q.Matches(dlq.Filter{Queue: "stock", VirtualHost: "other"}) {
				t.Errorf("connected to %q, a filter finds %s by the tool's host, and not by its own", s.Host, q.Label())
			}
		}
		if len(labels) != len(hosts) {
			t.Errorf("connected to %q, the rows are %v, want a label for each host", s.Host, labels)
		}
	}
}

// brokerBehindDatabase fails as a service's transport does when only its database is unavailable.
type brokerBehindDatabase struct{}

var errInDatabase = history.InDatabase(errors.New("connection refused"))

func (brokerBehindDatabase) VirtualHost() string { return "/" }

func (brokerBehindDatabase) Depth(context.Context, string) (dlq.Depth, error) {
	return dlq.Depth{}, errInDatabase
}

func TestAFaultOfTheDatabaseIsNotBlamedOnTheBroker(t *testing.T) {
	s := stockInThreeHosts(t, [3]string{"/", "eu", "us"})
	s.Broker = brokerBehindDatabase{}
	s.ProbeBroker = func(context.Context) error { return errInDatabase }

	h := Read(t.Context(), s, nil)
	if h.Lacks(system.TheBroker, "") || !h.Lacks(system.QueuedTable, "") {
		t.Errorf("unreachable are %v, want only the table", h.Unknown)
	}
	if unconnected := h.Unconnected(); len(unconnected) > 0 {
		t.Errorf("it asks for the URL of the broker of %d queues", len(unconnected))
	}
}
