package service_test

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheTombstonesOfOneRunReachTheHandlerThatAsksForThem(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{Name: "shop", KeepSent: time.Hour})
	products := service.Topic[int]{Name: "products", RecordKey: strconv.Itoa}

	service.Handle(e.App, service.Topic[int]{Name: "purges"}, func(ctx context.Context, _ int) error {
		return errors.Join(products.PublishTombstone(ctx, e.App, 1), products.PublishTombstone(ctx, e.App, 2))
	}, service.Options{})
	service.HandleBatch(e.App, products, func(context.Context, []int) error { return nil }, service.Options{})
	service.HandleBatch(e.App, service.Topic[int]{Name: "products", Type: "gone"}, func(ctx context.Context, _ []int) error {
		key, _ := service.Tombstone(ctx)
		_, err := e.DB().ExecContext(ctx, "INSERT INTO effects (line) VALUES (?)", key)
		return err
	}, service.Options{Tombstones: true})
	start(t, e.App)

	send(t, e.App, "purges", "0")
	testkit.Until(t, "both keys are deleted", func() bool { return count(t, e.db, "effects WHERE line IN ('1', '2')") == 2 })
}

func sendTombstone(e effects, topic string) {
	e.inTx(func(ctx context.Context) error {
		return service.Topic[int]{Name: topic, RecordKey: strconv.Itoa}.PublishTombstone(ctx, e.App, 1)
	})
}

func TestATombstoneIsALetterForEachKindOfHandler(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	ran := func(ctx context.Context, _ int) error { return e.write(ctx, "ran") }
	service.Handle(e.App, service.Topic[int]{Name: "single"}, ran, service.Options{})
	service.Handle(e.App, service.Topic[int]{Name: "typed", Type: "paid"}, ran, service.Options{IgnoreOtherTypes: true})
	service.HandleBatch(e.App, service.Topic[int]{Name: "batch"}, func(ctx context.Context, _ []int) error {
		return ran(ctx, 0)
	}, service.Options{})
	service.HandleCall(e.App, service.Topic[int]{Name: "call"}, service.Topic[int]{}, func(context.Context, int) (int, error) {
		return 0, nil
	}, service.CallConfig{}, service.Options{})
	start(t, e.App)

	for _, topic := range []string{"single", "typed", "batch", "call"} {
		sendTombstone(e, topic)
	}

	testkit.Says(t, e.ends(4), "set Tombstones", "IgnoreTombstones")
}

func TestManyTombstonesPauseNoConsumer(t *testing.T) {
	t.Parallel()
	const tombstones = 30 // more than the circuit breaker allows of failures
	e := openEffects(t, service.InProcess, service.Config{})
	service.Handle(e.App, service.Topic[Order]{Name: "orders"}, e.writes("ran"), service.Options{})
	start(t, e.App)

	for range tombstones {
		sendTombstone(e, "orders")
	}
	e.raw("orders", lampJSON)

	e.ends(tombstones, "ran o-1")
}

func TestIgnoredTombstonesLeaveNoLetter(t *testing.T) {
	t.Parallel()
	var everywhere service.Config
	everywhere.Router.Stack.IgnoreTombstones = true

	for _, c := range []struct {
		config  service.Config
		options service.Options
	}{{config: everywhere}, {options: service.Options{IgnoreTombstones: true}}} {
		e := openEffects(t, service.InProcess, c.config)
		service.Handle(e.App, service.Topic[Order]{Name: "orders"}, e.writes("ran"), c.options)
		service.Handle(e.App, service.Topic[Order]{Name: "catalog"}, e.writes("deleted"), service.Options{Tombstones: true})
		start(t, e.App)

		sendTombstone(e, "orders")
		sendTombstone(e, "catalog")
		e.raw("orders", lampJSON)
		e.ends(0, "deleted ", "ran o-1")
	}
}

func TestATopicCannotBothHandleAndIgnoreTombstones(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	service.Handle(e.App, service.Topic[Order]{Name: "orders", Type: "a"}, ignore, service.Options{IgnoreTombstones: true})
	service.Handle(e.App, service.Topic[Order]{Name: "orders", Type: "b"}, ignore, service.Options{Tombstones: true})

	mentions(t, e.Run(t.Context()), "Tombstones and IgnoreTombstones")
}
