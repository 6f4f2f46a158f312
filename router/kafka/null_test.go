package kafka_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	placedEvents    = service.Topic[int]{Name: "orders", Type: "placed", Codec: service.CloudEvents[int]{}}
	cancelledEvents = service.Topic[struct{}]{Name: "orders", Type: "cancelled", Codec: service.CloudEvents[struct{}]{}}
)

// event sends a CloudEvent in binary mode. Without data, Java's SDK sends a null value. The header "shown" repeats the ID,
// because a batch handler sees only the headers that can be propagated.
func (a *recordApp) event(kind, id string, data []byte) {
	a.produce("k", data, "ce_specversion", "1.0", "ce_source", "/shop", "ce_type", kind, "ce_id", id, "shown", id)
}

// reports returns a handler that reports its name, the event's ID, and whether the record is a tombstone.
func reports[T any](a *recordApp, name string) func(context.Context, T) error {
	return func(ctx context.Context, _ T) error {
		_, deleted := service.Tombstone(ctx)
		id := cmp.Or(service.Header(ctx, "ce_id"), service.Header(ctx, "shown"))
		a.seen <- fmt.Sprintf("%s %s %t", name, id, deleted)
		return nil
	}
}

func TestAnEventWithoutDataReachesEachKindOfHandlerOnce(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)

	for name, add := range map[string]func(app *service.App, fn func(context.Context, struct{}) error){
		"without Type": func(app *service.App, fn func(context.Context, struct{}) error) {
			service.Handle(app, service.Topic[struct{}]{Name: "orders", Codec: cancelledEvents.Codec}, fn, service.Options{})
		},
		"batch with TypeFrom": func(app *service.App, fn func(context.Context, struct{}) error) {
			topic := service.Topic[struct{}]{Name: "orders", Type: "cancelled", TypeFrom: "header:ce_type"}
			each := func(ctx context.Context, all []struct{}) (err error) {
				for _, v := range all {
					err = errors.Join(err, fn(ctx, v))
				}
				return err
			}
			service.HandleBatch(app, topic, each, service.Options{Key: "header:ce_id"})
		},
		"call": func(app *service.App, fn func(context.Context, struct{}) error) {
			call := func(ctx context.Context, v struct{}) (int, error) { return 0, fn(ctx, v) }
			service.HandleCall(app, cancelledEvents, service.Topic[int]{}, call, calls.Config{}, service.Options{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, url := fakeWith(t, "orders")
			a := openRecordApp(t, url, func(c *service.Config) { c.Propagate = []string{"shown"} })
			a.event("cancelled", "1", nil)
			a.event("cancelled", "1", nil)
			a.event("cancelled", "1", []byte{})
			a.produce("k", nil)
			a.event("cancelled", "2", nil)

			add(a.App, reports[struct{}](a, "cancelled"))
			a.run()
			a.expect("cancelled 1 false", "cancelled 2 false")
		})
	}
}

func TestTombstonesStayApartFromEventsAndTheirResendsAreDuplicates(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	_, url := fakeWith(t, "orders")
	a := openRecordApp(t, url)
	a.event("placed", "1", []byte("1"))
	a.event("placed", "1", nil)
	a.event("placed", "1", nil)
	a.event("cancelled", "2", nil)
	a.event("cancelled", "2", nil)
	a.event("placed", "3", nil)

	var failed atomic.Bool
	service.Handle(a.App, placedEvents, reports[int](a, "placed"), service.Options{Tombstones: true})
	service.Handle(a.App, cancelledEvents, func(ctx context.Context, v struct{}) error {
		if !failed.Swap(true) {
			return errors.New("broken")
		}
		return reports[struct{}](a, "cancelled")(ctx, v)
	}, service.Options{})
	a.run()
	a.expect("placed 1 false", "placed 1 true", "cancelled 2 false", "placed 3 true")

	own := cancelledEvents
	own.RecordKey = func(struct{}) string { return "k" }
	testkit.Must(t, a.InTx(t.Context(), func(ctx context.Context) error { return own.PublishTombstone(ctx, a.App, struct{}{}) }))
	a.expect("placed  true")
}

func TestATombstoneIsALetterThatHoldsNoLaterRecordOfItsKey(t *testing.T) {
	t.Parallel()
	_, url := fakeWith(t, "orders")
	a := openRecordApp(t, url)
	a.event("placed", "1", nil)
	a.event("placed", "2", []byte("2"))

	service.Handle(a.App, placedEvents, reports[int](a, "placed"), service.Options{})
	a.run()

	a.expect("placed 2 false")
	letter := a.onlyLetter()
	testkit.Says(t, letter.Error, "IgnoreTombstones", `the type "placed"`, "Topic[struct{}]")
	testkit.Says(t, letter.Key, "tombstone|k|")
}

func TestASkippedRecordWithATypeWarnsOnceAndNamesTheDeclaration(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	_, url := fakeWith(t, "orders")
	a := openRecordApp(t, url)
	a.produce("k", nil)
	a.event("placed", "1", nil)
	a.event("placed", "2", nil)
	a.event("placed", "3", []byte("3"))

	service.Handle(a.App, placedEvents, reports[int](a, "placed"), service.Options{IgnoreTombstones: true})
	a.run()

	a.expect("placed 3 false")
	if n := a.log.Count("Topic[struct{}]"); n != 1 {
		t.Fatalf("%d warnings, want 1:\n%s", n, &a.log)
	}
	a.log.Line(t, "WARN", "Topic[struct{}]", "type=placed")
}
