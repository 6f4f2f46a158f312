package service_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	stock "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	"github.com/sony/gobreaker"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// wantRefusedStart ends a service that starts nevertheless.
func (a *application) wantRefusedStart(words ...string) {
	a.t.Helper()
	ctx, cancel := context.WithCancel(a.t.Context())
	defer cancel()
	go func() {
		testkit.Poll(testkit.Patience, func() bool { return ctx.Err() != nil || a.Ready() == nil })
		cancel()
	}()

	err := a.Run(ctx)
	if err == nil {
		a.t.Fatal("the service has started")
	}
	testkit.Says(a.t, err.Error(), words...)
}

func (a *application) writeAndFailOnce() message.NoPublishHandlerFunc {
	var failed atomic.Bool
	return func(msg *message.Message) error {
		if err := a.write(msg); err != nil || failed.Swap(true) {
			return err
		}
		return errors.New("not yet")
	}
}

func ownMiddleware(fn func(msg *message.Message, next func() error) error) message.HandlerMiddleware {
	return func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			return nil, fn(msg, func() error {
				_, err := h(msg)
				return err
			})
		}
	}
}

// onFirstRun applies m only to the first run of a handler.
func onFirstRun(m message.HandlerMiddleware) message.HandlerMiddleware {
	return func(h message.HandlerFunc) message.HandlerFunc {
		var ran atomic.Bool
		return func(msg *message.Message) ([]*message.Message, error) {
			if ran.Swap(true) {
				return h(msg)
			}
			return m(h)(msg)
		}
	}
}

// keyMemory is a repository for the Deduplicator. The stock one leaks a goroutine.
type keyMemory struct{ keys sync.Map }

func (m *keyMemory) IsDuplicate(_ context.Context, key string) (bool, error) {
	_, seen := m.keys.LoadOrStore(key, true)
	return seen, nil
}

// middlewareCase is refused at the start, ends in a dead letter, or commits a claim with the given effects.
type middlewareCase struct {
	middleware      message.HandlerMiddleware
	refusal, letter string
	effects         int
}

func middlewareCases(t *testing.T) map[string]middlewareCase {
	t.Helper()
	poison, err := stock.PoisonQueue(nil, "poison")
	testkit.Must(t, err)
	filtered, err := stock.PoisonQueueWithFilter(nil, "poison", func(error) bool { return true })
	testkit.Must(t, err)
	retry := stock.Retry{MaxRetries: 3, InitialInterval: time.Hour, ShouldRetry: func(stock.RetryParams) bool { return false }}

	var seen atomic.Bool
	var nacks atomic.Int32

	return map[string]middlewareCase{
		"CircuitBreaker": {middleware: stock.NewCircuitBreaker(gobreaker.Settings{}).Middleware, effects: 1},
		"CorrelationID":  {middleware: stock.CorrelationID, effects: 1},
		"DelayOnError":   {middleware: (&stock.DelayOnError{InitialInterval: time.Hour}).Middleware, effects: 1},
		"InstantAck":     {middleware: stock.InstantAck, effects: 1},
		"RandomFail":     {middleware: onFirstRun(stock.RandomFail(1)), effects: 1},
		"RandomPanic":    {middleware: onFirstRun(stock.RandomPanic(1)), effects: 1},
		"Recoverer":      {middleware: stock.Recoverer, effects: 1},
		"Throttle":       {middleware: stock.NewThrottle(1000, time.Second).Middleware, effects: 1},
		"Timeout":        {middleware: stock.Timeout(testkit.Patience), effects: 1},

		"Deduplicator":          {middleware: (&stock.Deduplicator{Repository: &keyMemory{}}).Middleware, refusal: "Deduplicator"},
		"Duplicator":            {middleware: stock.Duplicator, refusal: "Duplicator"},
		"IgnoreErrors":          {middleware: stock.NewIgnoreErrors(nil).Middleware, refusal: "IgnoreErrors"},
		"Retry":                 {middleware: retry.Middleware, refusal: "Retry cannot repeat"},
		"PoisonQueue":           {middleware: poison, refusal: "PoisonQueue"},
		"PoisonQueueWithFilter": {middleware: filtered, refusal: "PoisonQueue"},

		"hides": {effects: 1, middleware: ownMiddleware(func(_ *message.Message, next func() error) error {
			_ = next()
			return nil
		})},
		"retries": {effects: 1, middleware: ownMiddleware(func(_ *message.Message, next func() error) error {
			if next() == nil {
				return nil
			}
			return next()
		})},
		"repeats": {letter: "twice", middleware: ownMiddleware(func(_ *message.Message, next func() error) error {
			_ = next()
			return next()
		})},
		"filters": {middleware: ownMiddleware(func(*message.Message, func() error) error { return nil })},
		"deduplicates": {letter: "dropped a retry", middleware: ownMiddleware(func(_ *message.Message, next func() error) error {
			if seen.Swap(true) {
				return nil
			}
			return next()
		})},
		"replaces": {letter: "replaced the context", middleware: ownMiddleware(func(msg *message.Message, next func() error) error {
			msg.SetContext(context.Background())
			return next()
		})},
		"nacksAfter": {letter: "Nack", middleware: ownMiddleware(func(msg *message.Message, next func() error) error {
			defer msg.Nack()
			return next()
		})},
		"nacksRetry": {effects: 1, middleware: ownMiddleware(func(msg *message.Message, next func() error) error {
			if nacks.Add(1) == 2 {
				msg.Nack()
				return nil
			}
			return next()
		})},
	}
}

func (c middlewareCase) check(a *application, handler string) {
	t := a.t
	own := " WHERE consumer_name = '" + handler + "'"
	until(t, handler+" has settled its message", func() bool {
		return count(t, a.pool, "processed_messages"+own)+count(t, a.pool, "sekali_dead_letters"+own) > 0
	})

	if n := a.effects(handler); n != c.effects {
		t.Errorf("%s has %d effects, want %d", handler, n, c.effects)
	}
	letters := count(t, a.pool, "sekali_dead_letters"+own+" AND error_text LIKE '%"+c.letter+"%'")
	if (letters > 0) != (c.letter != "") {
		t.Errorf("%s has %d dead letters that say %q", handler, letters, c.letter)
	}
}

func TestWatermillMiddlewareKeepsTheBooksOrIsRefused(t *testing.T) {
	t.Parallel()

	t.Run("handler", func(t *testing.T) {
		t.Parallel()
		db := sqlite(t)
		refused := newApplication(t, db, service.Config{})
		refused.router.AddMiddleware(stock.Recoverer)
		a := newApplication(t, db, service.Config{})

		cases := middlewareCases(t)
		var words []string
		for name, c := range cases {
			to := a
			if c.refusal != "" {
				to = refused
				words = append(words, `"`+name+`"`, c.refusal)
				delete(cases, name)
			}
			to.router.AddConsumerHandler(name, name, to.pubSub, to.writeAndFailOnce()).AddMiddleware(c.middleware)
		}
		refused.wantRefusedStart(words...)

		start(t, a.App)
		for name := range cases {
			a.send(name, "1")
		}
		for name, c := range cases {
			c.check(a, name)
		}
	})

	for name, c := range middlewareCases(t) {
		t.Run("router/"+name, func(t *testing.T) {
			testkit.FullOnly(t)
			t.Parallel()
			a := newApplication(t, sqlite(t), service.Config{})
			a.router.AddMiddleware(stock.CorrelationID, c.middleware)
			a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.writeAndFailOnce())
			if c.refusal != "" {
				fix := "before Sekali's Middleware"
				if name == "Deduplicator" || name == "IgnoreErrors" {
					fix = "remove it"
				}
				a.wantRefusedStart(c.refusal, fix)
				return
			}

			start(t, a.App)
			a.send("orders", "1")
			c.check(a, "invoice")
		})
	}
}

func TestTheStartNamesEachUnsafePartOfAWatermillApplication(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{
		"invoice": {Consumer: "orders"}, "reserve": {Consumer: "orders"}, "pack": {Consumer: "paid"}, "ship": {Consumer: "paid"},
	}})
	fanOut, err := gochannel.NewFanOut(a.pubSub, nil)
	testkit.Must(t, err)
	deduplicate := (&stock.Deduplicator{Repository: &keyMemory{}}).PublisherDecorator()
	bus, err := deduplicate(a.pubSub)
	testkit.Must(t, err)

	a.Publisher("bus", struct{ message.Publisher }{bus})
	a.router.AddPublisherDecorators(deduplicate)
	a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)
	a.router.AddConsumerHandler("reserve", "orders", a.pubSub, a.write)
	a.router.AddConsumerHandler("cache", "prices", struct{ message.Subscriber }{fanOut}, a.write)
	a.router.AddConsumerHandler("pack", "paid", struct{ message.Subscriber }{a.pubSub}, a.write)
	a.router.AddHandler("ship", "paid", a.pubSub, "shipped", a.pubSub, stock.Retry{}.Middleware(message.PassthroughHandler))

	a.wantRefusedStart(`"invoice" and "reserve": each gets its own copy`, `"pack" and "ship": they share a Consumer`,
		`"cache": FanOut`, `"bus": the Deduplicator`, `["ship"]: the Deduplicator`, `["ship"]: Watermill's Retry`)
}

func TestARetryReturnsToTheWatermillHandlerOfItsTopic(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{"pack": {Consumer: "ship"}}})
	a.router.AddConsumerHandler("pack", "paid", a.pubSub, a.write)
	a.router.AddConsumerHandler("ship", "packed", a.pubSub, a.writeAndFailOnce())
	start(t, a.App)

	a.send("packed", "1")
	middlewareCase{effects: 1}.check(a, "ship")
}
