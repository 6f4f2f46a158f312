// Package redriving plans, confirms and sends redrives, for "dlq redrive" and "calls resolve".
package redriving

import (
	"context"
	"errors"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/collecting"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/collect"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// Flags are the flags of dlq redrive.
type Flags struct {
	choice.FilterFlags

	Config         dlq.RedriveConfig
	DryRun         bool
	RateGiven      bool
	Resume, Cancel string
}

// ReadConfig completes the configuration from the flags.
func (f *Flags) ReadConfig(a *invocation.App) (err error) {
	c := &f.Config
	switch {
	case c.Rate < 0:
		return exit.Usagef("--rate must not be negative")
	case c.Rate == 0:
		c.Rate = -1
	}
	if f.DryRun || f.Resume != "" && a.Flags.Why == "" {
		c.Note.Why = "(dry run)" // a run that continues has its reason
		c.Note.Who, err = a.Who()
	} else {
		c.Note, err = a.Note()
	}
	return err
}

// CollectFirst stores dead letters that are in their queues and that f can choose, so that a ramp sends them, too.
func CollectFirst(ctx context.Context, a *invocation.App, l *databases.Letters, b *brokers.Broker, f dlq.Filter) error {
	all, err := queues.Uncollected(ctx, systems.ForLetters(a, l, b), f)
	if err != nil {
		return l.Explain(err)
	}
	for _, s := range all {
		table, err := collect.Table(ctx, systems.ForLetters(a, l, b), s.Broker.DeadLetterQueue, "")
		if err != nil {
			return l.Explain(err)
		}
		n := int64(s.Uncollected())
		enough, stop := context.WithCancel(ctx) // others may die meanwhile
		show, end := a.Stderr.Progress("letters collected")
		c := &collect.Collector{Queue: s.Broker.DeadLetterQueue, UntilEmpty: true}
		c.Store = letter.CollectorOf(table.Letters)(letter.Collecting{Concurrent: true, Hurried: true})
		c.Stored = func() {
			if show(c.Done.Load(), n); c.Done.Load() >= n {
				stop()
			}
		}
		err = collecting.Collect(enough, b, c)
		stop()
		end()
		if err != nil && ctx.Err() == nil {
			return err
		}
		a.Stderr.Linef("sekali: collected %s from %s", advice.Plural(c.Done.Load(), "letter"), c.Queue)
	}
	return context.Cause(ctx)
}

// Letters returns a subscriber for dead letter queues.
func Letters(b *brokers.Broker) (message.Subscriber, error) {
	sub, err := port.DeadLetters(b.Port, collect.BatchSize)
	return sub, b.Explain(err)
}

// Results prints the results of a ramp after each step. before is the run when it was resumed.
func Results(a *invocation.App, before dlq.Run, show func(dlq.Run)) func(dlq.Run) {
	processed, back := before.Processed, before.Back
	return func(r dlq.Run) {
		if r.Sent > 0 && r.Processed+r.Back+r.Held == r.Sent && (r.Processed != processed || r.Back != back) {
			processed, back = r.Processed, r.Back
			a.Stderr.Linef("sekali: %d sent: %d processed, %d failed again", r.Sent, processed, back)
		}
		show(r)
	}
}

// became says what became of the letters that a run sent.
func became(run dlq.Run) advice.Text {
	next := advice.Textf("Next: see what became of them: %s", advice.DLQRuns.ID(run.ID))
	if run.Processed+run.Back+run.Held == 0 {
		return next
	}
	text := advice.Textf("%d processed, %d came back", run.Processed, run.Back)
	if run.Held > 0 {
		text = advice.Textf("%s, %d held: %s, or if they are pending, %s", text, run.Held, advice.OrderList, advice.RetriesList)
	}
	if n := run.Open - run.Held + run.Other; n > 0 {
		text = advice.Textf("%s, %d without a result yet.\n%s", text, n, next)
	}
	return text
}

// hintAtInterrupted names the letters without a key that an earlier run has left in Sending, because no flag sends them.
func hintAtInterrupted(ctx context.Context, a *invocation.App, l *databases.Letters, run dlq.Run) {
	if run.Stayed[dlq.Unknown] == 0 {
		return
	}
	for _, queue := range run.Queues {
		f := dlq.Filter{Queue: queue, States: []dlq.State{dlq.Sending}, Verdicts: []dlq.Verdict{dlq.Unknown}}
		if n, _ := l.Letters.Count(ctx, f); n > 0 { // a failed count only leaves out the hint
			a.Stderr.Linef("sekali: an interrupted redrive may have sent %s of queue %q. Reopen those that its consumer has "+
				"not got, and redrive them: %s", advice.Plural(n, "letter"), queue, advice.DLQReopen.With("ID").Flag("--state", "sending").Why())
		}
	}
}

// Ended prints what a run did, and what is left to do.
func Ended(ctx context.Context, a *invocation.App, l *databases.Letters, run dlq.Run, moves []dlq.Move, err error) error {
	interrupted := err != nil && ctx.Err() != nil
	expected := err == nil || interrupted || errors.Is(err, dlq.ErrPaused) || errors.Is(err, dlq.ErrCancelled) ||
		errors.Is(err, port.ErrUnconfirmed)
	switch {
	case run.ID == "" && interrupted:
		return exit.Leftf("interrupted before anything was sent")
	case run.ID == "":
		return l.Explain(err)
	case errors.Is(err, port.ErrNotTaken) && run.State == dlq.Paused:
		return notTaken(a, l, run)
	case run.Delegated && run.State == dlq.Running:
		return unattended(a, l, run, err)
	case !expected:
		a.Stderr.Linef("sekali: run %s stopped; to continue: %s; to end it: %s",
			run.ID, advice.DLQRedrive.Flag("--resume", run.ID), advice.DLQRedrive.Flag("--cancel", run.ID).Why())
		return l.Explain(err)
	}
	empty := noLetters
	if run.State != dlq.Done {
		empty = "Nothing was sent: its letters still wait."
	}
	a.Out.Object(RunOut(l, run), func() {
		a.Out.Linef("Run %s%s: %s, looked at %s.", run.ID, views.InTable(l.Label(l.Name)), run.State, advice.Plural(run.Looked, "letter"))
		printTotals(a, totals(run.Counts, moves, "sent", became(run)), empty)
	})
	hintAtInterrupted(ctx, a, l, run)
	left := run.Parked + run.Failed + run.Unconfirmed + run.Back
	for _, n := range run.Stayed {
		left += n
	}
	switch {
	case interrupted:
		return exit.Leftf("interrupted: run %s stopped, nothing is lost or doubled. To continue: %s; to end it: %s",
			run.ID, advice.DLQRedrive.Flag("--resume", run.ID), advice.DLQRedrive.Flag("--cancel", run.ID).Why())
	case errors.Is(err, dlq.ErrPaused):
		return exit.Leftf("the run paused: %s. Next: fix the cause, then %s",
			pauseReason(run), advice.DLQRedrive.Flag("--resume", run.ID))
	case errors.Is(err, port.ErrUnconfirmed):
		return exit.Leftf("the run paused: %s. To continue: %s",
			advice.Read(run.Reason), advice.DLQRedrive.Flag("--resume", run.ID))
	case errors.Is(err, dlq.ErrCancelled):
		return exit.Leftf("another operator cancelled run %s: %s", run.ID, run.Reason)
	case run.LeftOut > 0:
		return exit.Leftf("left out %s that changed after the plan was made: see %s",
			advice.Plural(run.LeftOut, "letter"), advice.DLQList)
	case left > 0:
		return errLettersStay
	}
	return nil
}

// redriveSystem is systems.ForLetters with the call ledgers and ordering. A redrive also works without permission to read them.
func redriveSystem(ctx context.Context, a *invocation.App, l *databases.Letters, b *brokers.Broker) *system.System {
	ctx, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
	defer cancel()

	s := systems.ForLetters(a, l, b)
	for _, o := range l.Inboxes {
		d := system.Stores{Name: o.Name, Explain: o.Source.Explain}
		if ledger, err := calls.Open(ctx, o.DB); err == nil {
			d.Calls = ledger
		}
		d.Order, _ = o.Ordering(ctx)
		s.AddDatabase(d)
	}
	return s
}
