package main

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/operate/collect"
	"github.com/sekali-mq/sekali/internal/operate/queues"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/drain"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func (a *app) dlqCollect() *cobra.Command {
	var untilEmpty, allowLoss bool
	var diedIn string
	c := &cobra.Command{
		Use:   "collect DLQ...",
		Short: "Move dead letters from their queues into the table",
		Long: `Takes dead letters out of their queues and stores them, with every property, header
type and byte. It acknowledges each one after its row is committed. It runs until
you interrupt it, or with --until-empty until the queues are empty. Several can run
at once. On ActiveMQ, --until-empty also ends when no message comes within --timeout.

The letters go into the table of --db, or else into that of their consumer.

Alarms on the depth of these queues see nothing any more: use "sekali dlq count
--fail-over N" instead. If the database refuses a letter, it goes to
<DLQ>.unstorable. Without such a queue, it stays.

Known work queues are refused. If neither a message nor the name of its queue shows
that it is dead, it asks; in a script, it stops and leaves the message, unless you
give --died-in or --yes.

You can also collect from a retry queue, such as orders.stock.retry.10m. This ends the
automatic retries of its messages: they wait as dead letters until you redrive them.
It asks first, with their number; a script needs --yes.

It never sends a letter back, and never runs a handler.`,
		Example: `  sekali dlq collect orders.stock.dlq --until-empty
  sekali dlq collect orders.stock.dlq orders.mail.dlq`,
		Args: atLeast("DLQ"),
	}
	c.Flags().BoolVar(&untilEmpty, "until-empty", false, "end when the queues are empty")
	c.Flags().StringVar(&diedIn, "died-in", "", "the `queue` that letters died in, if they do not say so; defaults to the DLQ's name without .dlq")
	c.Flags().BoolVar(&allowLoss, "allow-loss-on-crash", false, "accept a database that can lose its last commits in a crash, and letters with them")
	c.RunE = func(c *cobra.Command, queues []string) error {
		l, err := a.openLetters(c.Context(), allowLoss)
		if err != nil {
			return err
		}
		b, err := a.broker(c.Context())
		if err != nil {
			return err
		}
		b.workers = a.deprecated.concurrency
		slices.Sort(queues)
		queues = slices.Compact(queues)
		question, err := a.collectable(c.Context(), l, b, queues)
		if err != nil {
			return err
		}
		if question != "" {
			if err := a.confirm(c.Context(), question); err != nil {
				return err
			}
		}
		tables, err := a.collecting(c.Context(), l, b, queues, diedIn)
		if err != nil {
			return err
		}
		pub := port.Queues(b.port)
		if !untilEmpty {
			a.stderr.Linef("sekali: running until it is interrupted (Ctrl-C)")
		}
		all := make([]*collector, len(queues))
		errs := make([]error, len(queues))
		show, end := a.stderr.Progress("letters collected")
		ctx, stop := context.WithCancel(c.Context())
		defer stop()
		asked := &consent{app: a, hideProgress: end, stop: stop}
		var total atomic.Int64
		var running sync.WaitGroup
		for i, queue := range queues {
			all[i] = &collector{broker: b, queue: queue, untilEmpty: untilEmpty, stored: func() { show(total.Add(1), 0) }}
			all[i].handle = tables[i].Collector(dlq.CollectorConfig{
				Queue: diedIn, Unstorable: countedTopics{pub, &all[i].aside}, Merged: func() { all[i].merged.Add(1) },
				Confirm: func(queue string) bool { return asked.given(ctx, queue) },
			})
			running.Go(func() { errs[i] = all[i].run(ctx) })
		}
		running.Wait()
		end()
		if n := total.Load(); asked.refusal != nil && n > 0 {
			return leftf("collected %s, then stopped at a message without a sign of death, which stays in its queue: "+
				"if that is no work queue, give --yes", plural(n, "letter"))
		}
		if asked.refusal != nil {
			return asked.refusal
		}
		if err := errors.Join(errs...); err != nil && c.Context().Err() == nil {
			return err
		}
		return a.collected(c.Context(), b, all)
	}
	return c
}

// collecting returns the table of each queue, and prints where they are.
func (a *app) collecting(ctx context.Context, l *openLetters, b *broker, queues []string, diedIn string) (tables []*dlq.Letters, err error) {
	into := make(map[string][]string)
	for _, queue := range queues {
		part, err := collect.Table(ctx, a.lettersSystem(l, b), queue, diedIn)
		if err != nil {
			return nil, l.explain(err)
		}
		tables, into[part.Name] = append(tables, part.Letters), append(into[part.Name], queue)
	}

	for _, name := range sorted(into) {
		a.stderr.Linef("sekali: collecting from %s into %s", strings.Join(into[name], ", "), l.homes[name])
	}
	return tables, nil
}

// collectable refuses work queues and queues that do not exist, and says where letters stay that cannot be stored. It
// returns a question if a retry queue is among them.
func (a *app) collectable(ctx context.Context, l *openLetters, b *broker, queues []string) (question string, err error) {
	registered, err := l.Letters.Queues(ctx, nil)
	if err != nil {
		return "", l.explain(err)
	}
	for _, s := range registered {
		for _, queue := range queues {
			if s.Queue == wire.QueueName(b.name(), queue) {
				return "", failf("queue %q is the work queue of consumer %q, not a dead letter queue: did you mean %s?", queue, s.Consumer, l.deadLetterQueue(ctx, s, queue))
			}
		}
	}
	var all []target
	for _, queue := range queues {
		all = append(all, target{queue: queue}, target{queue: queue + unstorable}, target{queue: rabbit.DeadLetterQueue(queue)})
	}
	if err := b.look(ctx, all); err != nil {
		return "", err
	}
	retrying := 0
	for i, queue := range queues {
		source, aside, own := all[3*i], all[3*i+1], all[3*i+2]
		switch {
		case source.missing && b.rabbit == nil:
			return "", failf("there is no queue %q at %s: check its name, see sekali status", queue, b.address)
		case source.missing:
			return "", failf("there is no queue %q at %s: check its name (rabbitmqctl list_queues), and the virtual host in the URL", queue, b.address)
		case !own.missing && b.rabbit != nil: // others make up names, or create queues on first use
			return "", failf("queue %q is a work queue, because it has a dead letter queue: did you mean %s?", queue, own.queue)
		}
		if aside.missing {
			a.logger().Info("there is no queue for letters that the database refuses, so they stay", "queue", aside.queue)
		}
		if strings.Contains(queue, ".retry.") {
			retrying += source.ready
			question = "This ends the automatic retries of " + plural(retrying, "message") + ": they wait as dead letters until you redrive them"
		}
	}
	return question, nil
}

// unstorable ends the name of the queue for letters that the database refuses.
const unstorable = wire.Unstorable

// collector moves the letters of one queue.
type collector struct {
	broker     *broker
	queue      string
	untilEmpty bool
	handle     message.NoPublishHandlerFunc
	aside      counter // letters that the database refused
	stored     func()  // called after each letter

	done, failed atomic.Int64
	merged       atomic.Int64 // those of done that are copies
}

// run collects until ctx ends. With untilEmpty, it also ends when the queue is empty, or when a
// letter could not be stored.
func (c *collector) run(ctx context.Context) error {
	sub, err := c.broker.letters()
	if err != nil {
		return err
	}
	defer func() { _ = sub.Close() }()

	config := drain.Config{Store: c.store, Workers: c.broker.concurrency()}
	if c.untilEmpty {
		config.Empty = func(ctx context.Context) (bool, error) {
			now := []target{{queue: c.queue}}
			err := c.broker.look(ctx, now)
			return now[0].ready == 0 && (now[0].known || c.broker.rabbit != nil), err
		}
	}
	if c.broker.rabbit == nil { // ActiveMQ counts what it never delivers, or nothing at all
		config.Patience = c.broker.timeout
	}

	return c.broker.explain(drain.Run(ctx, sub, c.queue, config))
}

// store stores and counts one letter. The library logs why it failed.
func (c *collector) store(msg *message.Message) error {
	if err := c.handle(msg); err != nil {
		c.failed.Add(1)
		return err
	}
	c.done.Add(1)
	c.stored()
	return nil
}

// collected prints what was moved, and what is left.
func (a *app) collected(ctx context.Context, b *broker, all []*collector) error {
	left := make([]target, len(all))
	for i, c := range all {
		left[i].queue = c.queue
	}
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), a.flags.timeout)
	defer cancel()
	_ = b.look(limited, left) // if it fails, the depth is not known
	var failed, refused, stuck int64
	for i, c := range all {
		aside := c.aside.Load()
		failed, refused, stuck = failed+c.failed.Load(), refused+aside, stuck+int64(left[i].ready)
		result := map[string]any{"queue": c.queue, "collected": c.done.Load() - aside, "copies": c.merged.Load(), "failed": c.failed.Load(), "unstorable": aside, "left": left[i].ready}
		if !left[i].known && b.rabbit == nil {
			result["left"] = nil
		}
		a.out.Object(result, func() {
			rest := "the queue is empty"
			switch {
			case !left[i].known:
				rest = "the broker does not say what is left"
			case left[i].ready > 0:
				rest = plural(left[i].ready, "letter") + " left in it"
			}
			a.out.Linef("Collected %s from %s; %s.", plural(c.done.Load()-aside, "letter"), report.Printable(c.queue), rest)
			if n := c.merged.Load(); n > 0 {
				a.out.Linef("Copies of letters that were here already, and count once: %d.", n)
			}
			if aside > 0 {
				a.out.Linef("Put aside: %s, which the database refused, to %s.", plural(aside, "letter"), report.Printable(c.queue+unstorable))
			}
		})
	}
	a.out.Linef("Next: sekali dlq kinds")
	switch {
	case failed > 0:
		return leftf("%s could not be stored and went back to the queue: see the warnings above", plural(failed, "letter"))
	case refused > 0:
		return leftf("%s could not be stored: see the warnings above, and the queues that they were put into", plural(refused, "letter"))
	case ctx.Err() != nil && all[0].untilEmpty:
		return leftf("interrupted: the rest is still in the queues; the same command continues")
	case stuck > 0 && all[0].untilEmpty && b.rabbit == nil:
		return leftf("%s did not come within %s (--timeout): %s", plural(stuck, "message"), b.timeout, queues.Undelivered)
	}
	return nil
}

// deadLetterQueue names that of a registered consumer, for a hint.
func (l *openLetters) deadLetterQueue(ctx context.Context, s dlq.Status, queue string) string {
	all, _ := l.Letters.Inbox(s.Inbox).Topologies(ctx)
	return cmp.Or(cmp.Or(all[s.Consumer].DeadLetterQueues...), rabbit.DeadLetterQueue(queue))
}
