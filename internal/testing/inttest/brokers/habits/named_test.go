//go:build long

package habits

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

var onRabbitMQ = []string{onAMQP, onPair}

var namedHabits = []habit{
	{
		name: "a failed message runs before later ones", wire: keepsOrder, want: "placed! paid shipped",
		named: "would overtake", fix: "`Lane`",
	},
	{
		name: "two instances keep a key's order", on: onRabbitMQ, wire: twoInstances, want: "in order",
		named: "spreads a lane's messages", fix: "a single active consumer",
	},
	{
		name: "a handler has its own `Retry`", wire: retriesOneHandler, want: "14 runs",
		named: "Watermill's Retry cannot repeat", fix: "Sekali's middleware again after it",
	},
	{
		name: "a bus's decorator reads the context", wire: decoratedBus, want: "ada",
		named: "a decorator inside the outbox", unfixed: "nobody", fix: "decorate the result of `app.Publisher`",
	},
	{
		name: "the publisher of `AddHandler` reads the context", wire: decoratedHandler, want: "ada",
		named: "a decorator inside the outbox", unfixed: "nobody", fix: "`AddPublisherDecorators`",
	},
	{
		name: "a subscriber has no group or durable queue", on: withoutSQL, wire: withoutGroup, want: "old during end",
		named: "the old reader's last handled message", fix: "a new group",
	},
	{
		name: "two handlers share a queue or group", wire: sharedGroup, want: "old during end",
		named: "compete for one queue", fix: "a new group, or one `Consumer`",
		improved: "old during during end end",
	},
	{
		name: "partitions run side by side", on: []string{onKafka}, wire: partitionsAtOnce, want: "3 at once",
		named: "ran side by side", fix: "`Concurrency`",
	},
	{
		name: "workers of one queue run side by side", on: []string{onAMQP}, wire: workersAtOnce, want: "3 at once",
		named: "ran side by side", fix: "`Concurrency` on `sekaliamqp`",
	},
	{
		name: "`Concurrency` on a subscriber without any", on: []string{onAMQP, onSQL, onRedis}, wire: oneAtATime, want: "a b c",
		named: "delivers one message at a time", unfixed: "a b c", fix: "`Concurrency: 1`, or `sekaliamqp`",
	},
	{
		name: "an event precedes its queue", on: []string{onAMQP}, wire: earlyEvent, want: "end",
		named: "no queue takes", fix: "`sekaliamqp`",
		improved: "early end",
	},
	{
		name: "a handler has its own `PoisonQueue`", wire: poisonsOneHandler, want: "a: not yet after 1 runs",
		named: "PoisonQueue is inside the transaction", fix: "Sekali's middleware again after it",
	},
	{
		name: "`Deduplicator` drops equal bodies", wire: deduplicates, want: `{"id":1} {"id":2}`,
		named: "Deduplicator drops", fix: "`Key`",
	},
	{
		name: "`IgnoreErrors` drops a message", wire: ignoresErrors, want: "end",
		named: "IgnoreErrors hides", fix: "`service.Skip`",
	},
}

func keepsOrder(w *world) func() string {
	w.config.Lane = nil
	if w.mode == fixed {
		w.config.Lane = accountOf
	}
	subscriber := w.server.subscriber(w.t, reading{group: w.prefix, singleActive: true})
	w.router().AddConsumerHandler("stock", w.topic("orders"), subscriber, w.writes(body))

	return w.sends("placed! paid shipped", 3)
}

func twoInstances(w *world) func() string {
	w.config.Lane = accountOf
	for range 2 {
		in := w.addInstance()
		subscriber := w.server.subscriber(w.t, reading{group: w.prefix, singleActive: w.mode != converted})
		in.router.AddConsumerHandler("stock", w.topic("orders"), subscriber, func(msg *message.Message) error {
			if w.failsOnce(msg) {
				return errNotYet
			}
			return insert(msg.Context(), in.db, body(msg))
		})
	}

	return func() string {
		for n := 100; n < 300; n++ {
			word := fmt.Sprint(n)
			if n%50 == 0 {
				word += "!"
			}
			w.send(word)
		}
		if got := w.await(200); !slices.IsSorted(strings.Fields(got)) {
			return got
		}
		return "in order"
	}
}

func decoratedBus(w *world) func() string {
	var events message.Publisher
	if w.mode == fixed {
		events = tenantPublisher{w.publisher()}
	} else {
		events = w.outboxed(tenantPublisher{w.server.publisher(w.t)})
	}
	w.router().AddMiddleware(withTenant)
	w.handle("stock", "orders", func(msg *message.Message) error { return events.Publish(w.topic("events"), eventOf(msg)) })
	w.watch("events", accountOf)

	return w.sends("a", 1)
}

func decoratedHandler(w *world) func() string {
	if w.mode == fixed {
		return routerDecorator(w)
	}
	w.router().AddMiddleware(withTenant)
	w.forward("stock", tenantPublisher{w.publisher()}, eventOf)
	w.watch("events", accountOf)

	return w.sends("a", 1)
}

// handOver lets the former release handle one order, and then makes a new group as the start advises. The next order
// arrives while no release runs.
func (w *world) handOver(oldGroup, newGroup string) {
	topic := w.topic("orders")
	subscriber := w.server.subscriber(w.t, reading{group: oldGroup})
	orders, err := subscriber.Subscribe(context.Background(), topic)
	testkit.Must(w.t, err)
	w.send("old")

	order := <-orders
	testkit.Must(w.t, insert(w.t.Context(), w.pool, body(order)))
	order.Ack()
	<-order.Context().Done()
	testkit.Must(w.t, subscriber.Close())

	w.server.beginAtEnd(w.t, topic, w.prefix+newGroup)
	w.send("during")
}

func withoutGroup(w *world) func() string {
	if w.mode == fixed {
		w.handOver("", "stock")
		w.handle("stock", "orders", w.writes(body))
		return w.sends("end", 3)
	}
	w.router().AddConsumerHandler("stock", w.topic("orders"), w.server.subscriber(w.t, reading{}), w.writes(body))

	return w.sends("old during end", 3)
}

func sharedGroup(w *world) func() string {
	w.handle("stock", "orders", w.writes(body))
	if w.mode == fixed {
		w.handOver(w.prefix+"stock", "invoice")
		w.handle("invoice", "orders", w.writes(body))
		return func() string {
			w.await(3)
			return w.sends("end", 5)()
		}
	}
	w.router().AddConsumerHandler("invoice", w.topic("orders"), w.subscriber("stock"), w.writes(body))

	return func() string {
		w.sends("old", 1)()
		w.sends("during", 2)()
		return w.sends("end", 3)()
	}
}

// meeting returns a handler that runs until the test ends, and a play that counts its runs.
func (w *world) meeting() (message.NoPublishHandlerFunc, func() string) {
	var arrived atomic.Int32
	handler := func(*message.Message) error {
		arrived.Add(1)
		<-w.t.Context().Done()
		return nil
	}

	return handler, func() string {
		for account := range 12 {
			w.sendAs(fmt.Sprint(account), "a")
		}
		testkit.Until(w.t, "three runs at once", func() bool { return arrived.Load() >= 3 })
		return fmt.Sprint(arrived.Load(), " at once")
	}
}

func partitionsAtOnce(w *world) func() string {
	w.config.Lane = recordKey
	w.config.Concurrency = 0
	if w.mode == fixed {
		w.config.Concurrency = partitions
	}
	handler, play := w.meeting()
	w.handle("stock", "orders", handler)

	return play
}

func workersAtOnce(w *world) func() string {
	handler, play := w.meeting()
	if w.mode == fixed {
		w.server = pair(w.server.address)
		w.config.Concurrency = 3
		w.handle("stock", "orders", handler)
		return play
	}

	w.config.Concurrency = 0
	w.config.Handlers = map[string]service.HandlerConfig{"b": {Consumer: "a"}, "c": {Consumer: "a"}}
	for _, name := range []string{"a", "b", "c"} {
		w.router().AddConsumerHandler(name, w.topic("orders"), w.subscriber("stock"), handler)
	}

	return play
}

func oneAtATime(w *world) func() string {
	if w.mode == converted {
		w.config.Handlers = map[string]service.HandlerConfig{"stock": {Options: service.Options{Concurrency: 8}}}
	}
	w.handle("stock", "orders", w.writes(body))

	return w.sends("a b c", 3)
}

func earlyEvent(w *world) func() string {
	w.config.AllowLoss = 0
	if w.mode == fixed {
		w.server = pair(w.server.address)
	}
	events := w.publisher()
	w.handle("stock", "orders", func(msg *message.Message) error {
		return errors.Join(events.Publish(w.topic("events"), eventOf(msg)), events.Publish(w.topic("audit"), eventOf(msg)))
	})
	w.watch("audit", body)

	return func() string {
		w.sends("early", 1)()
		late, err := w.subscriber("late").Subscribe(w.t.Context(), w.topic("events"))
		testkit.Must(w.t, err)
		w.send("end")

		var got []string
		for !slices.Contains(got, "end") {
			msg := <-late
			got = append(got, body(msg))
			msg.Ack()
		}
		return strings.Join(got, " ")
	}
}

func deduplicates(w *world) func() string {
	if w.mode == fixed {
		w.config.Handlers = map[string]service.HandlerConfig{"stock": {Options: service.Options{Key: "json:/id"}}}
	} else {
		w.router().AddMiddleware((&middleware.Deduplicator{Timeout: time.Minute}).Middleware)
	}
	w.handle("stock", "orders", w.writes(body))

	return w.sends(`{"id":1} {"id":1} {"id":2}`, 2)
}

func ignoresErrors(w *world) func() string {
	ignored := service.Skip
	if w.mode != fixed {
		ignored = errNotYet
		w.router().AddMiddleware(middleware.NewIgnoreErrors([]error{ignored}).Middleware)
	}
	w.handle("stock", "orders", func(msg *message.Message) error {
		if body(msg) == "spam" {
			return ignored
		}
		return w.write(msg.Context(), body(msg))
	})

	return w.sends("spam end", 1)
}
