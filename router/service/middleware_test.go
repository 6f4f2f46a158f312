package service_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	mill "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

type (
	next     = func(context.Context) error
	trailKey struct{}
)

func trail(ctx context.Context) string {
	text, _ := ctx.Value(trailKey{}).(string)
	return text
}

// mark adds a letter to the trail of the context.
func mark(letter string) service.Middleware {
	return service.MiddlewareFunc(func(ctx context.Context, _ service.Incoming, run next) error {
		return run(context.WithValue(ctx, trailKey{}, trail(ctx)+letter))
	})
}

func markFromWatermill(h message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		msg.SetContext(context.WithValue(msg.Context(), trailKey{}, trail(msg.Context())+"w"))
		return h(msg)
	}
}

func TestMiddlewareAndHeadersReachEveryKindOfHandler(t *testing.T) {
	testkit.FullOnly(t)
	onEachBroker(t, func(t *testing.T, broker string, c service.Config) {
		c.Middleware, c.Propagate = []service.Middleware{mark("a"), mark("b")}, []string{"tenant"}
		c.Outbox.Hooks.Write = func(topic string, msg *message.Message) {
			if topic == "booked" && service.Metadata(msg.Context())["tenant"] != "acme" {
				t.Errorf("the hook of an answer sees the metadata %v", service.Metadata(msg.Context()))
			}
		}
		e := openEffects(t, broker, c)

		topic := func(name string) service.Topic[Order] { return service.Topic[Order]{Name: name} }
		seen := func(ctx context.Context) string {
			return trail(ctx) + "/" + service.Header(ctx, "Tenant") + "/" + service.Header(ctx, "user")
		}
		own := service.Options{Middleware: service.Chain(mark("c"), service.FromWatermill(markFromWatermill))}

		service.Handle(e.App, placed, func(ctx context.Context, o Order) error {
			return errors.Join(e.write(ctx, "single", seen(ctx)), topic("book").Publish(ctx, e.App, o))
		}, own)
		service.HandleCall(e.App, topic("book"), topic("booked"), func(ctx context.Context, o Order) (Order, error) {
			if o.ID == "lost" {
				return o, errors.New("the response is lost")
			}
			return Order{ID: seen(ctx)}, nil
		}, calls.Config{Timeout: 100 * time.Millisecond, FindAfter: time.Millisecond,
			Find: func(ctx context.Context, _ string) (*message.Message, error) {
				return topic("booked").Message(ctx, Order{ID: "found"})
			}}, own)
		service.HandleBatch(e.App, topic("booked"), func(ctx context.Context, all []Order) (err error) {
			for _, o := range all {
				err = errors.Join(err, topic("timer").PublishAt(ctx, e.App, time.Now(), "", Order{ID: o.ID + " " + seen(ctx)}))
			}
			return err
		}, service.Options{Middleware: mark("d")})
		service.Handle(e.App, topic("timer"), func(ctx context.Context, o Order) error {
			return e.write(ctx, o.ID, seen(ctx))
		}, service.Options{})
		start(t, e.App)

		e.inTx(func(ctx context.Context) error {
			ctx = service.WithHeader(service.WithHeader(ctx, "tenant", "acme"), "user", "ana")
			return errors.Join(placed.Publish(ctx, e.App, Order{ID: "1"}), placed.Publish(ctx, e.App, Order{ID: "lost"}))
		})

		e.ends(0, "single abcw/acme/ana", "single abcw/acme/ana", "abcw/acme/ abd/acme/ ab/acme/", "found abd/acme/ ab/acme/")
	})
}

func TestMiddlewareCannotLoseOrDoubleAnEffect(t *testing.T) {
	t.Parallel()
	around := func(f func(ctx context.Context, run next) error) service.Middleware {
		return service.MiddlewareFunc(func(ctx context.Context, _ service.Incoming, run next) error { return f(ctx, run) })
	}
	failure := errors.New("no stock")
	poison, err := mill.PoisonQueue(discard{}, "poison")
	testkit.Must(t, err)

	for name, c := range map[string]struct {
		middleware service.Middleware
		result     func() error
		want       string
	}{
		"retry":     {service.FromWatermill(mill.Retry{MaxRetries: 1, Logger: watermill.NopLogger{}}.Middleware), failOnce(failure), "set MaxAttempts"},
		"poison":    {service.FromWatermill(poison), func() error { return failure }, "returned nil for this error"},
		"recoverer": {service.FromWatermill(mill.Recoverer), func() error { panic("at the till") }, "at the till"},
		"twice":     {around(func(ctx context.Context, run next) error { return errors.Join(run(ctx), run(ctx)) }), nil, "again"},
		"never":     {around(func(context.Context, next) error { return nil }), nil, "return inbox.Skip"},
		"context":   {around(func(_ context.Context, run next) error { return run(context.Background()) }), nil, "derive the context"},
		"panic": {around(func(ctx context.Context, run next) error {
			defer func() { _ = recover() }()
			return run(ctx)
		}), func() error { panic("at the till") }, "hid its panic"},
	} {
		t.Run(name, func(t *testing.T) {
			e := openEffects(t, service.InProcess, service.Config{})
			service.Handle(e.App, placed, func(ctx context.Context, o Order) error {
				if err := e.write(ctx, o.ID); err != nil || c.result == nil {
					return err
				}
				return c.result()
			}, service.Options{Middleware: c.middleware, MaxAttempts: 1})
			start(t, e.App)

			e.raw("placed", `{"id":"1"}`)
			testkit.Says(t, e.ends(1), c.want)
		})
	}
}

func failOnce(err error) func() error {
	var failed atomic.Bool
	return func() error {
		if failed.Swap(true) {
			return nil
		}
		return err
	}
}

type discard struct{}

func (discard) Publish(string, ...*message.Message) error { return nil }
func (discard) Close() error                              { return nil }

func TestACallThatMiddlewareRefusesIsNotUncertain(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	refuse := failOnce(errors.New("the tenant is locked"))
	service.HandleCall(e.App, placed, orderPaid, func(_ context.Context, o Order) (Order, error) { return o, nil }, calls.Config{},
		service.Options{Middleware: service.MiddlewareFunc(func(ctx context.Context, _ service.Incoming, run next) error {
			if err := refuse(); err != nil {
				return err
			}
			return run(ctx)
		})})
	service.Handle(e.App, orderPaid, e.writes("ship"), service.Options{})
	start(t, e.App)

	e.raw("placed", `{"id":"1"}`)
	e.ends(0, "ship 1")
}

func TestABatchNeverMixesTenantsOrTypes(t *testing.T) {
	t.Parallel()
	for name, middleware := range map[string]service.Middleware{"own": mark("w"), "Watermill's": service.FromWatermill(markFromWatermill)} {
		t.Run(name, func(t *testing.T) {
			e := openEffects(t, testkit.NewVirtualHost(t), service.Config{
				Router: fewQueues(), Propagate: []string{"tenant"}, Middleware: []service.Middleware{middleware},
			})
			var arrived, largest atomic.Int64
			var tenants sync.Map // by transaction
			for _, topic := range []service.Topic[Order]{orderPaid, orderCancelled} {
				key := topic.KeyBy("id", func(o Order) string {
					arrived.Add(1)
					return o.ID
				})
				service.HandleBatch(e.App, topic, func(ctx context.Context, all []Order) error {
					// Only messages that come during a batch can share the next one.
					if name == "own" && !testkit.Poll(testkit.Patience, func() bool { return arrived.Load() >= 50 }) {
						t.Errorf("only %d messages came during the first batch", arrived.Load())
					}

					largest.Store(max(largest.Load(), int64(len(all))))
					if first, _ := tenants.LoadOrStore(txn.From(ctx), service.Header(ctx, "tenant")); first != service.Header(ctx, "tenant") {
						t.Errorf("one transaction has the tenants %q and %q", first, service.Header(ctx, "tenant"))
					}

					failures := inbox.Failures{}
					for i, o := range all {
						failures[i] = errors.Join(outcomeOf(o), e.write(ctx, topic.Type, service.Header(ctx, "tenant"), o.ID, trail(ctx)))
					}
					return failures
				}, service.Options{KeyFunc: key})
			}
			start(t, e.App)

			random, bad := rand.New(rand.NewPCG(1, 2)), 0
			var want []string
			e.inTx(func(ctx context.Context) (err error) {
				for i := range 200 {
					topic := []service.Topic[Order]{orderPaid, orderCancelled}[random.IntN(2)]
					tenant := []string{"acme", "globex", ""}[random.IntN(3)]
					o := Order{ID: strconv.Itoa(i), Item: map[int]string{0: "bad", 1: "skip"}[random.IntN(40)]}
					switch o.Item {
					case "":
						want = append(want, fmt.Sprint(topic.Type, " ", tenant, " ", o.ID, " w"))
					case "bad":
						bad++
					}
					err = errors.Join(err, topic.Publish(service.WithHeader(ctx, "tenant", tenant), e.App, o))
				}
				return err
			})

			e.ends(bad, want...)
			if several := largest.Load() > 1; bad == 0 || several != (name == "own") {
				t.Errorf("%d bad messages, and at most %d in one call", bad, largest.Load())
			}
		})
	}
}

func outcomeOf(o Order) error {
	return map[string]error{"bad": inbox.Permanent(errors.New("bad")), "skip": inbox.Skip}[o.Item]
}

func TestHeadersThatIdentifyAMessageAreNotPassedOn(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"", "Event_ID", "sekali_number", "sekali-key", rabbit.MetadataType, "ce-id", "x-death"} {
		_, err := service.Open(t.Context(), inbox.Database{}, service.InProcess, service.Config{Propagate: []string{name}})
		mentions(t, err, "Propagate: ", strconv.Quote(name))
		_, err = placed.Message(service.WithHeader(t.Context(), name, "1"), Order{})
		mentions(t, err, "WithHeader: ", strconv.Quote(name))
	}
}

func TestATimerFiresUnlessItIsCancelled(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	service.Handle(e.App, placed, e.writes("expired"), service.Options{})

	var removed []int64
	e.inTx(func(ctx context.Context) error {
		return errors.Join(placed.PublishAt(ctx, e.App, time.Now(), "pay-1", Order{ID: "1"}),
			placed.PublishAt(ctx, e.App, time.Now(), "pay-2", Order{ID: "2"}),
			placed.PublishAt(ctx, e.App, time.Now().Add(time.Hour), "pay-3", Order{ID: "3"}))
	})
	for range 2 {
		e.inTx(func(ctx context.Context) error {
			n, err := e.Cancel(ctx, "pay-1")
			removed = append(removed, n)
			return err
		})
	}
	start(t, e.App)

	e.ends(0, "expired 2")
	if waiting := count(t, e.db, "sekali_outbox_later"); waiting != 1 || !slices.Equal(removed, []int64{1, 0}) {
		t.Errorf("%d timers wait, and Cancel removed %v: want 1, and 1 and 0", waiting, removed)
	}

	mentions(t, placed.PublishAt(t.Context(), e.App, time.Now(), "", Order{}), "InTx")
	_, err := e.Cancel(t.Context(), "pay-3")
	mentions(t, err, "InTx")
}
