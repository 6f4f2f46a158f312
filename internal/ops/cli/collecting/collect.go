// Package collecting moves messages from dead letter queues into the table, for "dlq collect" and before a redrive.
package collecting

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/collect"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// Collecting returns the table of each queue, and prints where they are.
func Collecting(ctx context.Context, a *invocation.App, l *databases.Letters, b *brokers.Broker, queues []string, diedIn string) (tables []*dlq.Letters, err error) {
	into := make(map[string][]string)
	for _, queue := range queues {
		part, err := collect.Table(ctx, systems.ForLetters(a, l, b), queue, diedIn)
		if err != nil {
			return nil, l.Explain(err)
		}
		tables, into[part.Name] = append(tables, part.Letters), append(into[part.Name], queue)
	}

	for _, name := range views.Sorted(into) {
		a.Stderr.Linef("sekali: collecting from %s into %s", strings.Join(into[name], ", "), l.Homes[name])
	}
	return tables, nil
}

// ConfirmCollect checks the queues, and asks if a retry queue is among them. It returns the source of each queue.
func ConfirmCollect(
	ctx context.Context, a *invocation.App, l *databases.Letters, b *brokers.Broker, names []string, diedIn string,
) (sources []LetterSource, err error) {
	if err := collect.CheckRegistry(ctx, &l.System, b.Name(), names); err != nil {
		return nil, l.Explain(exit.FailIfRefused(err))
	}

	endsRetries, retrying := false, 0
	for _, name := range names {
		from, err := letterSource(ctx, a, l, b, name, diedIn)
		if err != nil {
			return nil, err
		}
		if from.optional {
			sources = append(sources, from)
			continue
		}

		plan, err := from.AsSource().Check(ctx, []string{name})
		if err != nil {
			return nil, exit.FailIfRefused(err)
		}
		if len(plan.NoUnstorable) > 0 && b.SendsCopies() { // a queue in the database begins with its first row
			a.Logger().Info("there is no queue for letters that the database refuses, so they stay", "queue", plan.NoUnstorable[0])
		}
		hintAtLimit(ctx, a, from.Broker, name)
		sources = append(sources, from)
		endsRetries, retrying = endsRetries || plan.EndsRetries, retrying+plan.Retrying
	}
	if !endsRetries {
		return sources, nil
	}

	return sources, a.Confirm(ctx, "This ends the automatic retries of "+advice.Plural(retrying, "message")+
		", and of those that arrive while it runs: they wait as dead letters until you redrive them")
}

// hintAtLimit prints how a dead letter queue may lose letters if this command is killed.
func hintAtLimit(ctx context.Context, a *invocation.App, b *brokers.Broker, queue string) {
	ctx, cancel := context.WithTimeout(ctx, b.Timeout)
	defer cancel()

	if hint := port.LimitHint(ctx, b.Port, queue); hint != "" {
		a.Stderr.Linef("sekali: queue %s: %s", report.Printable(queue), advice.Read(hint))
	}
}

// Collector adds the counts that only "dlq collect" prints.
type Collector struct {
	collect.Collector

	From   *brokers.Broker
	Aside  views.Counter // letters that the database refused
	Merged atomic.Int64  // letters in Done that are copies
}

// Collect runs a collector on a subscriber of its own.
func Collect(ctx context.Context, b *brokers.Broker, c *collect.Collector) error {
	asking, cancel := context.WithTimeout(ctx, b.Timeout)
	config := collect.SubscriberFor(asking, b.Port, c.Queue)
	cancel()

	sub, err := b.Port.Subscriber(config)
	if err != nil {
		return b.Explain(err)
	}
	defer func() { _ = sub.Close() }()

	return b.Explain(c.Run(ctx, b.AsSource(), sub, config.Concurrency))
}

// Collected prints what was moved, and what is left.
func Collected(ctx context.Context, a *invocation.App, b *brokers.Broker, all []*Collector) error {
	left := make([]collect.Depth, len(all))
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), a.Flags.Timeout)
	defer cancel()
	for i, c := range all {
		left[i].Queue = c.Queue
		_ = c.From.Look(limited, left[i:i+1]) // if it fails, the depth is not known
	}
	var failed, refused, stuck int64
	for i, c := range all {
		aside := c.Aside.Load()
		failed, refused, stuck = failed+c.Failed.Load(), refused+aside, stuck+int64(left[i].Ready)
		result := map[string]any{"queue": c.Queue, "collected": c.Done.Load() - aside, "copies": c.Merged.Load(), "failed": c.Failed.Load(), "unstorable": aside, "left": left[i].Ready}
		if !left[i].Known && !b.Traits().ExactQueues {
			result["left"] = nil
		}
		a.Out.Object(result, func() {
			rest := "the queue is empty"
			switch {
			case !left[i].Known:
				rest = "the broker does not say what is left"
			case left[i].Ready > 0:
				rest = advice.Plural(left[i].Ready, "letter") + " left in it"
			}
			a.Out.Linef("Collected %s from %s; %s.", advice.Plural(c.Done.Load()-aside, "letter"), report.Printable(c.Queue), rest)
			if n := c.Merged.Load(); n > 0 {
				a.Out.Linef("Copies of letters that were here already, and count once: %d.", n)
			}
			if aside > 0 {
				a.Out.Linef("Put aside: %s, which the database refused, to %s.", advice.Plural(aside, "letter"), report.Printable(c.Queue+wire.Unstorable))
			}
		})
	}
	next := advice.DLQKinds
	if given, _ := a.GivenInboxes(); len(given) == 0 { // the broker's reasons do not tell letters apart
		next = advice.DLQList
	}
	a.Out.Linef("Next: %s", next)
	switch {
	case failed > 0:
		return exit.Leftf("%s could not be stored and went back to the queue: see the warnings above", advice.Plural(failed, "letter"))
	case refused > 0:
		return exit.Leftf("%s could not be stored: see the warnings above, and the queues that they were put into", advice.Plural(refused, "letter"))
	case ctx.Err() != nil && all[0].UntilEmpty:
		return exit.Leftf("interrupted: the rest is still in the queues; the same command continues")
	case stuck > 0 && all[0].UntilEmpty && !b.Traits().ExactQueues:
		return exit.Leftf("%s did not come within %s (--timeout): %s", advice.Plural(stuck, "message"), b.Timeout, queues.Undelivered)
	}
	return nil
}

// Consent asks the operator before collectors take messages that show no sign of death.
type Consent struct {
	App          *invocation.App
	HideProgress func()
	Stop         context.CancelFunc // ends all collectors, so that no message is returned again and again

	mu      sync.Mutex // one question at a time
	Refusal error
}

// Given reports whether the operator wants such messages of a queue to be collected.
func (c *Consent) Given(ctx context.Context, queue string) bool {
	if c.App.Flags.Yes || strings.Contains(queue, ".retry.") { // collectable has asked about retry queues
		return true
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.Refusal != nil {
		return false
	}

	c.HideProgress()
	c.Refusal = c.App.Confirm(ctx, fmt.Sprintf("Queue %q has messages without a sign of death, so it may be a work queue. "+
		"This takes them from its consumers", queue))
	if c.Refusal != nil {
		c.Stop()
	}

	return c.Refusal == nil
}
