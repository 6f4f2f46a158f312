package inbox_test

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// listCounter counts the reads of the whole registry, and of the audit log.
type listCounter struct {
	driver.Store

	reads, logReads atomic.Int64
}

func (s *listCounter) Consumers(ctx context.Context) ([]driver.Consumer, error) {
	s.reads.Add(1)
	return s.Store.Consumers(ctx)
}

func (s *listCounter) History(ctx context.Context, kinds ...string) ([]driver.Action, error) {
	s.logReads.Add(1)
	log, _ := s.Store.(driver.HistoryStore) // every SQL store is one
	return log.History(ctx, kinds...)
}

// starting returns a further instance, whose start lasts until the test ends.
func starting(t *testing.T, store driver.Store, service string) *inbox.Inbox {
	box, err := inbox.New(store, inbox.Config{Service: service, Logger: new(testkit.Log).Logger()})
	testkit.Must(t, err)
	t.Cleanup(inboxlink.Of(box).Registry.Share())

	return box
}

func ofOwnQueue(name string) inbox.Consumer { return inbox.Consumer{Name: name, Queue: name} }

func TestAStartReadsTheRegistryOnce(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		_, first := testinbox.New(t, database)
		for _, start := range []string{"first start", "restart"} {
			store := &listCounter{Store: inboxlink.Of(first).Store}
			box := starting(t, store, "shop")
			for n := range 5 {
				testkit.Must(t, box.Register(t.Context(), ofOwnQueue(fmt.Sprint("queue", n))))
			}
			if n := store.reads.Load(); n != 1 {
				t.Errorf("the %s has read the registry %d times", start, n)
			}
		}
	})
}

func TestARestartReadsTheOrderingsOnce(t *testing.T) {
	t.Parallel()
	_, first := testinbox.New(t, "sqlite")
	names := []string{"orders", "payments", "refunds"}
	for _, name := range names {
		testkit.Must(t, first.Register(t.Context(), ofOwnQueue(name)))
		testkit.Must(t, private.Of(first).RegisterOrder(t.Context(), name, "rule of "+name))
	}

	store := &listCounter{Store: inboxlink.Of(first).Store}
	box := private.Of(starting(t, store, "shop"))
	for _, name := range names {
		testkit.Must(t, box.RegisterOrder(t.Context(), name, "rule of "+name))
	}
	testkit.Says(t, fmt.Sprint(box.RegisterOrder(t.Context(), "refunds", "other")), `ordering "rule of refunds"`)
	if n := store.logReads.Load(); n != 1 {
		t.Errorf("the restart has read the audit log %d times", n)
	}
}

func TestAStartSeesWhatHappensToItsLaterConsumers(t *testing.T) {
	t.Parallel()
	_, other := testinbox.New(t, "sqlite")
	store := inboxlink.Of(other).Store
	ctx := t.Context()
	for _, name := range []string{"paused", "renamed"} {
		_, err := store.Register(ctx, inbox.Consumer{Name: name, Queue: name, Service: "shop"})
		testkit.Must(t, err)
	}
	box := starting(t, store, "shop")
	testkit.Must(t, box.Register(ctx, ofOwnQueue("first")))
	note := inbox.Note{Who: "ada", Why: "test", Stopped: true}

	_, err := other.Change(ctx, "paused", inbox.Change{Paused: new(true)}, note)
	testkit.Must(t, err)
	testkit.Must(t, box.Register(ctx, ofOwnQueue("paused")))
	testkit.Says(t, fmt.Sprint(inboxlink.Of(box).Probe(ctx, "paused", false)), inbox.ErrPaused.Error())

	_, err = other.Rename(ctx, "renamed", "successor", note)
	testkit.Must(t, err)
	testkit.Says(t, fmt.Sprint(box.Register(ctx, ofOwnQueue("renamed"))), `renamed to "successor"`)

	testkit.Must(t, starting(t, store, "mail").Register(ctx, ofOwnQueue("taken")))
	testkit.Says(t, fmt.Sprint(box.Register(ctx, ofOwnQueue("taken"))), `belongs to service "mail"`)
}

func TestAStartRecordsEachDeadLetterQueueOfAConsumer(t *testing.T) {
	t.Parallel()
	_, box := testinbox.New(t, "sqlite")
	defer inboxlink.Of(box).Registry.Share()()

	for _, queue := range []string{"a.dlq", "b.dlq"} {
		testkit.Must(t, private.Of(box).RegisterQueue(t.Context(), ofOwnQueue("shared"), inboxlink.QueueInfo{DeadLetterQueue: queue}))
	}

	all, err := private.Of(box).Topologies(t.Context())
	testkit.Must(t, err)
	if got := all["shared"].DeadLetterQueues; !slices.Equal(got, []string{"b.dlq", "a.dlq"}) {
		t.Errorf("recorded %q", got)
	}
}
