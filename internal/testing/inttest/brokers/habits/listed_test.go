//go:build long

package habits

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill/components/requestreply"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

var listedHabits = []habit{
	{
		name: "a handler writes without its context", wire: dropsContext, want: "a",
		listed: "`context.Background`", unfixed: "refused", fix: "`msg.Context()`",
	},
	{
		name: "a handler's goroutine writes later", wire: detaches, want: "a",
		listed: "`go func`", unfixed: "refused", fix: "wait for the goroutine",
	},
	{
		name: "a route publishes without `SetContext`", wire: busWithoutContext, want: "a",
		listed: "`NewMessage`", unfixed: "refused", fix: "`SetContext` with `AllowPool`",
	},
	{
		name: "a route publishes, and rolls back", wire: routeRollsBack, want: "a end",
		listed: "routes", unfixed: "a end", fix: "`app.InTx`", improved: "end",
	},
	{
		name: "a handler chooses an isolation level", wire: choosesIsolation, want: "a",
		listed: "`BeginTx`", unfixed: "refused", fix: "the store's `Isolation`",
	},
	{
		name: "a handler records its failure, and returns the error", wire: recordsFailure, want: "failed a!",
		listed: "before `return err`", unfixed: "a!", fix: "`inbox.OnPool`",
	},
	{
		name: "a call reads the database", wire: callReads, want: "a",
		listed: "HTTP and mail", unfixed: "refused", fix: "`AllowPool`",
	},
	{
		name: "a command processor acknowledges errors", wire: acksFailedCommands, want: "half end",
		listed: "`AckCommandHandlingErrors`", unfixed: "half end", fix: "remove it", improved: "half whole end",
	},
	{
		name: "two handlers publish one chosen UUID", wire: choosesUUID, want: "ship end",
		listed: "chosen or reused UUIDs", unfixed: "ship ship end", fix: "set `event_id`",
	},
	{
		name: "a producer reuses a UUID", wire: reusesUUID, want: "a b",
		listed: "chosen or reused UUIDs", unfixed: "a letter", fix: "set `event_id`",
	},
	{
		name: "an unconverted service copies metadata", wire: copiesMetadata, want: "a a a end",
		listed: "copied `Metadata`", unfixed: "a end", fix: "delete `event_id`",
	},
	{
		name: "a retry reads the record's offset", on: []string{onKafka}, wire: readsOffset, want: "0 true",
		listed: "lack the context values of the subscriber", comment: "router/service/watermill.go",
		unfixed: "0 false", fix: "read it in `Lane`",
	},
	{
		name: "a marshaler reads the context", on: []string{onKafka}, wire: marshalerReadsContext, want: "ada",
		listed: "marshalers", unfixed: "nobody", fix: "pass the value as metadata",
	},
	{
		name: "a route's decorator reads the request's context", wire: decoratedRoute, want: "ada",
		listed: "Publisher decorators", named: "a decorator inside the outbox", unfixed: "nobody",
		fix: "decorate the result of `app.Publisher`",
	},
	{
		name: "`requestreply` returns an error", on: withoutSQL, wire: repliesWithError, want: "not yet",
		listed: "`requestreply`", unfixed: "timeout", fix: "`AckCommandErrors`",
	},
	{
		name: "a handler waits for a reply", on: withoutSQL, wire: awaitsReply, want: "ok",
		listed: "`requestreply`", unfixed: "timeout", fix: "a call",
	},
	{
		name: "an alert counts nacks", wire: countsNacks, want: "a! acked:1 nacked:1",
		listed: "nacks", comment: "middleware/sekaliprom/doc.go",
		unfixed: "a! acked:1", fix: "count failed runs", improved: "a! false:1 true:1",
	},
}

func dropsContext(w *world) func() string {
	w.handle("stock", "orders", func(msg *message.Message) error {
		if w.mode == fixed {
			return w.write(msg.Context(), body(msg))
		}
		return w.write(context.Background(), body(msg))
	})

	return w.refuses("handler's context")
}

// outcome returns "refused" after an error, and otherwise waits for one effect.
func (w *world) outcome(err error) string {
	if err != nil {
		return "refused"
	}

	return w.await(1)
}

func detaches(w *world) func() string {
	result := make(chan error, 1)
	next := make(chan struct{})
	w.handle("stock", "orders", func(msg *message.Message) error {
		ctx := context.WithoutCancel(msg.Context())
		var work sync.WaitGroup

		switch {
		case body(msg) == "next":
			close(next)
		case w.mode == fixed:
			work.Go(func() { result <- w.write(ctx, "a") })
			work.Wait()
		default:
			work.Go(func() {
				<-next
				result <- w.write(ctx, "a")
			})
		}
		return nil
	})

	return func() string {
		w.send("a next")
		return w.outcome(<-result)
	}
}

func busWithoutContext(w *world) func() string {
	orders := w.publisher()
	w.handle("stock", "orders", w.writes(body))

	return func() string {
		msg := message.NewMessage("1", []byte("a"))
		if w.mode == fixed {
			msg.SetContext(service.AllowPool(w.t.Context()))
		}
		return w.outcome(orders.Publish(w.topic("orders"), msg))
	}
}

func decoratedRoute(w *world) func() string {
	var events message.Publisher
	if w.mode == fixed {
		events = tenantPublisher{w.publisher()}
	} else {
		events = w.outboxed(tenantPublisher{w.server.publisher(w.t)})
	}
	w.watch("events", accountOf)

	return func() string {
		request := context.WithValue(w.t.Context(), tenantKey{}, "ada")
		publish := func(ctx context.Context) error { return events.Publish(w.topic("events"), newMessage(ctx, "a")) }
		if w.mode == plain {
			return w.outcome(publish(request))
		}
		return w.outcome(w.first().app.InTx(request, publish))
	}
}

func routeRollsBack(w *world) func() string {
	orders := w.publisher()
	w.handle("stock", "orders", w.writes(body))

	route := func(word string, result error) {
		work := func(ctx context.Context) error {
			testkit.Must(w.t, orders.Publish(w.topic("orders"), newMessage(ctx, word)))
			return result
		}
		ctx := service.AllowPool(w.t.Context())
		if w.mode == fixed {
			_ = w.first().app.InTx(ctx, work)
			return
		}

		tx, err := w.first().db.BeginTx(ctx, nil)
		testkit.Must(w.t, err)
		defer tx.Rollback()
		if work(ctx) == nil {
			testkit.Must(w.t, tx.Commit())
		}
	}

	return func() string {
		route("a", errNotYet)
		route("end", nil)
		return w.awaitEnd()
	}
}

func choosesIsolation(w *world) func() string {
	if w.mode == fixed {
		w.store.Isolation = sql.LevelRepeatableRead
	}
	w.handle("stock", "orders", func(msg *message.Message) error {
		tx, err := w.first().db.BeginTx(msg.Context(), &sql.TxOptions{Isolation: sql.LevelRepeatableRead})
		if err != nil {
			return err
		}
		defer tx.Rollback()
		_, err = tx.ExecContext(msg.Context(), "INSERT INTO effects (word) VALUES ('a')")
		return errors.Join(err, tx.Commit())
	})

	return w.refuses("Isolation")
}

func recordsFailure(w *world) func() string {
	w.handle("stock", "orders", func(msg *message.Message) error {
		ctx := msg.Context()
		if !w.failsOnce(msg) {
			return w.write(ctx, body(msg))
		}
		if w.mode == fixed {
			ctx = inbox.OnPool(ctx)
		}
		return errors.Join(errNotYet, w.write(ctx, "failed"))
	})

	return func() string {
		w.send("a!")
		testkit.Until(w.t, "the retry", func() bool { return slices.Contains(w.words(), "a!") })
		return w.await(1)
	}
}

func callReads(w *world) func() string {
	w.config.Handlers = map[string]service.HandlerConfig{"mail": {Call: &service.CallConfig{}}}
	w.handle("mail", "orders", func(msg *message.Message) error {
		ctx := msg.Context()
		if w.mode == fixed {
			ctx = service.AllowPool(ctx)
		}
		var address string
		if err := w.first().db.QueryRowContext(ctx, "SELECT 'a'").Scan(&address); err != nil {
			return err
		}
		return insert(ctx, w.pool, address) // the provider's effect
	})

	return w.refuses("AllowPool")
}

// acksFailedCommands has a handler whose first run fails between its two writes.
func acksFailedCommands(w *world) func() string {
	w.acksFailedCommands = w.mode != fixed

	var hasFailed atomic.Bool
	w.handleCommands(w.router(), cqrs.NewCommandHandler("place", func(ctx context.Context, c *place) error {
		if c.ID == "end" {
			return w.write(ctx, "end")
		}
		if err := w.write(ctx, "half"); err != nil || !hasFailed.Swap(true) {
			return cmp.Or(err, errNotYet)
		}
		return w.write(ctx, "whole")
	}))

	return func() string {
		bus := w.commandBus(w.producer)
		testkit.Must(w.t, bus.Send(w.t.Context(), place{"a"}))
		w.await(1)
		testkit.Must(w.t, bus.Send(w.t.Context(), place{"end"}))
		return w.awaitEnd()
	}
}

func choosesUUID(w *world) func() string {
	events := w.publisher()
	var published atomic.Int32
	for _, name := range []string{"stock", "payment"} {
		w.handle(name, "orders", func(order *message.Message) error {
			if body(order) == "next" { // this handler's event has been committed
				if published.Add(1) < 2 {
					return nil
				}
				return events.Publish(w.topic("events"), newMessage(order.Context(), "end"))
			}

			msg := message.NewMessageWithContext(order.Context(), "ship-7", []byte("ship"))
			if w.mode == fixed {
				msg.Metadata.Set("event_id", msg.UUID)
			}
			return events.Publish(w.topic("events"), msg)
		})
	}

	var seen sync.Map // the application's own deduplication, which the conversion removes
	w.handle("ship", "events", func(msg *message.Message) error {
		if _, again := seen.LoadOrStore(msg.UUID, true); again && w.mode == plain {
			return nil
		}
		return w.write(msg.Context(), body(msg))
	})

	return func() string {
		w.send("a next")
		return w.awaitEnd()
	}
}

func reusesUUID(w *world) func() string {
	w.handle("stock", "orders", w.writes(body))

	return func() string {
		for _, word := range []string{"a", "b"} {
			msg := message.NewMessage("order-7", []byte(word))
			if w.mode == fixed {
				msg.Metadata.Set("event_id", watermill.NewUUID())
			}
			testkit.Must(w.t, w.producer.Publish(w.topic("orders"), msg))
		}
		return w.await(2)
	}
}

func copiesMetadata(w *world) func() string {
	w.forward("stock", w.publisher(), eventOf)
	w.others.AddHandler("split", w.topic("events"), w.subscriber("split"), w.topic("parcels"), w.server.publisher(w.t),
		func(event *message.Message) (parcels []*message.Message, _ error) {
			for range 3 {
				parcel := eventOf(event)
				maps.Copy(parcel.Metadata, event.Metadata)
				if w.mode == fixed {
					delete(parcel.Metadata, "event_id")
				}
				parcels = append(parcels, parcel)
			}
			return append(parcels, newMessage(event.Context(), "end")), nil
		})
	w.handle("ship", "parcels", w.writes(body))

	return func() string {
		w.send("a")
		return w.awaitEnd()
	}
}

func readsOffset(w *world) func() string {
	w.config.Lane = func(msg *message.Message) string {
		if w.mode == fixed {
			kafka.MessagePartitionOffsetFromCtx(msg.Context())
		}
		return recordKey(msg)
	}
	w.handle("stock", "orders", w.writes(func(msg *message.Message) string {
		return fmt.Sprint(kafka.MessagePartitionOffsetFromCtx(msg.Context()))
	}))

	return w.sends("a!", 1)
}

func marshalerReadsContext(w *world) func() string {
	keyOf := tenantOf
	if w.mode == fixed {
		keyOf = accountOf
		w.router().AddPublisherDecorators(decorateWithTenant)
	}
	events, err := kafka.NewPublisher(kafka.PublisherConfig{
		Brokers: []string{w.server.address}, OverwriteSaramaConfig: saramaConfig(),
		Marshaler: kafka.NewWithPartitioningMarshaler(func(_ string, msg *message.Message) (string, error) { return keyOf(msg), nil }),
	}, nil)
	w.router().AddMiddleware(withTenant)
	w.forward("stock", closeAtEnd(w.t, events, err), eventOf)
	w.watch("events", recordKey)

	return w.sends("a", 1)
}

// replyLimit is short where no reply can come.
func (w *world) replyLimit() time.Duration {
	if w.mode == converted {
		return 2 * time.Second
	}

	return testkit.Patience
}

func repliesWithError(w *world) func() string {
	backend := w.replyBackend(w.publisher(), w.mode == fixed)
	w.handleCommands(w.router(), requestreply.NewCommandHandler("place", backend, func(ctx context.Context, _ *place) error {
		if w.mode != fixed {
			return errNotYet
		}
		return inbox.Savepoint(ctx, func(ctx context.Context) error { return cmp.Or(w.write(ctx, "rolled back"), errNotYet) })
	}))

	return func() string {
		return request(w.t.Context(), w.commandBus(w.producer), backend, w.replyLimit()) + strings.Join(w.words(), " ")
	}
}

func awaitsReply(w *world) func() string {
	backend := w.replyBackend(w.producer, true)
	w.handleCommands(w.others, requestreply.NewCommandHandler("place", backend, func(context.Context, *place) error { return nil }))

	commands := w.server.publisher(w.t)
	if w.mode == fixed {
		w.config.Handlers = map[string]service.HandlerConfig{"ask": {Call: &service.CallConfig{}}}
	} else {
		commands = w.outboxed(commands)
	}
	bus := w.commandBus(commands)
	w.forward("ask", w.server.publisher(w.t), func(order *message.Message) *message.Message {
		return newMessage(order.Context(), request(order.Context(), bus, backend, w.replyLimit()))
	})
	w.handle("record", "events", w.writes(body))

	return w.sends("a", 1)
}

func countsNacks(w *world) func() string {
	const received = "subscriber_messages_received_total"
	switch w.mode {
	case plain:
		return w.measure(received, "acked", 2)
	case converted:
		return w.measure(received, "acked", 1)
	default:
		return countsRuns(w)
	}
}
