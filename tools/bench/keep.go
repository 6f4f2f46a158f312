package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

func init() {
	commands["keep"] = command{"measure publishing, from the write to the broker, with and without KeepSent", measureKeep}
}

// keepWorkers write at once.
const keepWorkers = 16

// keeper is a service with one setting, and a database of its own.
type keeper struct {
	relays

	name string
	keep time.Duration
	box  *inbox.Inbox

	counted int // messages that were found in the queue
}

func measureKeep(ctx context.Context, t *tool) {
	rounds := t.flags.Int("rounds", 5, "rounds; medians count")
	messages := t.flags.Int("messages", 10_000, "messages of each measurement, and four times as many in bulk")
	t.parse()

	shared := newRelays(t)
	systems := []*keeper{{name: "without KeepSent"}, {name: "with KeepSent", keep: time.Hour}, {name: "with KeepSent and expiry", keep: time.Second}}
	for _, k := range systems {
		k.relays = *shared
		k.open(ctx, k.keep)
		k.db.SetMaxOpenConns(keepWorkers + 2)
		k.db.SetMaxIdleConns(keepWorkers + 2)
		t.must(pginbox.Migrate(ctx, k.db, pginbox.Config{}))

		var err error
		k.box, err = pginbox.Open(ctx, k.db, pginbox.Config{Config: inbox.Config{Service: "bench", Logger: errorsOnly}})
		t.must(err)
		t.must(k.box.Register(ctx, inbox.Consumer{Name: "bench"}))
	}

	for _, w := range []struct {
		name           string
		messages, each int
		write          func(k *keeper, ctx context.Context, n int) error
	}{
		{"handlers, 1 message each", *messages, 1, (*keeper).handle},
		{"a producer, 1 message each", *messages, 1, (*keeper).produce},
		{"a producer, 100 messages each", 4 * *messages, 100, (*keeper).produce},
	} {
		for round := range *rounds {
			rates := make([]float64, len(systems))
			for _, i := range rand.Perm(len(systems)) {
				k := systems[i]
				fmt.Fprintf(os.Stderr, "round %d of %d: %s, %s\n", round+1, *rounds, w.name, k.name)
				rates[i] = k.rate(ctx, w.messages/w.each, w.each, func() error { return w.write(k, ctx, w.each) })
			}
			for i, k := range systems {
				if t.add(w.name+", "+k.name, rates[i], "messages/s"); i > 0 {
					t.add("ratio, "+w.name+", "+k.name, rates[i]/rates[0], "")
				}
			}
		}
	}
	t.add("messages", float64(systems[0].counted+systems[1].counted+systems[2].counted), "")
}

// handle publishes in a claim, so KeepSent derives the ID.
func (k *keeper) handle(ctx context.Context, _ int) error {
	claim := inbox.Claim{Consumer: "bench", Key: uuid.Must(uuid.NewV7()).String()}
	_, err := k.box.Do(ctx, claim, func(ctx context.Context) error {
		return k.outbox.Publish(k.queue, message.NewMessageWithContext(ctx, uuid.NewString(), k.body))
	})

	return err
}

func (k *keeper) produce(ctx context.Context, n int) error {
	msgs := make([]*message.Message, n)
	for i := range msgs {
		msgs[i] = message.NewMessageWithContext(ctx, uuid.NewString(), k.body)
	}

	return k.outbox.In(k.db).Publish(k.queue, msgs...)
}

// rate runs transactions beside the relay, and returns the messages per second until the outbox is empty.
func (k *keeper) rate(ctx context.Context, transactions, each int, write func() error) float64 {
	_, err := k.ch.QueuePurge(k.queue, false)
	k.must(err)
	_, err = k.db.ExecContext(ctx, "VACUUM ANALYZE")
	k.must(err)
	_, err = k.db.ExecContext(ctx, "CHECKPOINT")
	k.must(err)

	n, before := transactions*each, k.kept(ctx)
	k.target.confirmed.Store(0)
	defer k.start(ctx)()

	var begun atomic.Int64
	var workers sync.WaitGroup
	errs, began := make([]error, keepWorkers), time.Now()
	for i := range errs {
		workers.Go(func() {
			for errs[i] == nil && begun.Add(1) <= int64(transactions) {
				errs[i] = write()
			}
		})
	}
	workers.Wait()
	k.must(errors.Join(errs...))
	k.drain(ctx, n)
	rate := float64(n) / time.Since(began).Seconds()

	arrived := k.arrived(n)
	if k.counted += arrived; arrived != n {
		k.faultf("%s: %d messages in the queue, want %d", k.name, arrived, n)
	}
	if kept := k.kept(ctx) - before; k.keep == time.Hour && kept != n {
		k.faultf("%s: %d messages were kept, want %d", k.name, kept, n)
	}

	return rate
}

func (k *keeper) kept(ctx context.Context) (n int) {
	if k.keep > 0 {
		k.must(k.db.QueryRowContext(ctx, "SELECT count(*) FROM sekali_sent").Scan(&n))
	}

	return n
}
