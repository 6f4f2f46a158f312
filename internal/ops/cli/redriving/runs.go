package redriving

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// total is one line of a summary.
type total struct {
	letters int64
	state   string
	next    advice.Text
}

// totals of a run or a plan. after says what became of the letters that were sent, or what to do about them. moves are
// the plan's Moves, if there was a plan.
func totals(c dlq.Counts, moves []dlq.Move, sent string, after advice.Text) []total {
	all := []total{
		{c.Sent, sent, after},
		{c.Resolved, "resolved: processed already", advice.Prose("their work is done")},
		{c.Parked, "parked: came back too often", advice.Textf("Next: fix the cause, then %s",
			advice.DLQReopen.Flag("--state", "parked").Why())},
	}
	next := map[dlq.Verdict]advice.Text{
		dlq.Processed: advice.Textf("Next: their content was not compared, or their claims are from before an edit: check "+
			"them with %s; to close them, add --trust-key --why ...", advice.DLQList.Flag("--verdict", "processed")),
		dlq.Conflict: advice.Textf("Next: %s; ask the producer; discard a letter that is only another version of the "+
			"processed message, because sending it has the effect a second time; only for another message, add "+
			"--verdict conflict --as-new --why ...",
			advice.DLQList.Flag("--verdict", "conflict")),
		dlq.Split: advice.Textf("Next: %s; clean up, then %s; then redrive",
			advice.DLQList.Flag("--verdict", "split"), advice.InboxForget),
		dlq.Unknown: advice.Textf("Next: %s; look, then --accept-unknown --why ...",
			advice.DLQList.Flag("--verdict", "unknown")),
		dlq.New: advice.Prose("Next: run it again; --dry-run says why letters stay"),
	}
	for _, v := range dlq.Verdicts() {
		state := "stayed: " + string(v)
		stayed := c.Stayed[v]
		if v == dlq.Unknown {
			for _, m := range moves {
				n := min(m.Stayed, stayed) // a run can end before it has seen all letters of its plan
				all = append(all, total{n, state, advice.Textf("Next: %s", letters.MoveAdvice(m))})
				stayed -= n
			}
		}
		all = append(all, total{stayed, state, next[v]})
	}
	return append(all,
		total{c.Failed, "failed: waiting again", advice.Textf("Next: %s; fix the cause and redrive again",
			advice.DLQShow.With("ID"))},
		total{c.Unconfirmed, "unconfirmed: sending",
			advice.Textf("Next: redrive again: consumers with Sekali recognise the copies; for a letter without a key, see %s",
				advice.DLQShow.With("ID"))})
}

// databases.NoLetters stands in the place of a summary without lines.
const noLetters = "No chosen letter waits: there is nothing to redrive."

// printTotals prints a summary, or the sentence empty if it has no lines.
func printTotals(a *invocation.App, all []total, empty string) {
	table := a.Out.Table("LETTERS", "STATE")
	for _, r := range all {
		if r.letters > 0 {
			table.Row(nil, r.letters, r.state)
			for _, line := range r.next.Steps() {
				table.Notef("%s", line)
			}
		}
	}
	table.End(empty)
}

// DryRun prints what would be done.
func dryRun(a *invocation.App, p letters.Preflight, in string) error {
	plan, targets, faults, warnings := p.Plan, p.Targets, p.Faults, p.Warnings
	a.Out.Object(struct {
		dlq.Plan
		DryRun      bool          `json:"dry_run"`
		Faults      []advice.Text `json:"faults,omitempty"`
		Warnings    []advice.Text `json:"warnings,omitempty"`
		Uncollected int64         `json:"uncollected,omitempty"`
		FailAgain   int64         `json:"fail_again,omitempty"`
		In          string        `json:"in,omitempty"`
	}{plan, true, faults, warnings, p.Uncollected, p.FailAgain, in}, func() {
		a.Out.Linef("Dry run%s: nothing is changed.", views.InTable(in))
		plan.Sent = p.Helps()
		printTotals(a, append(totals(plan.Counts, plan.Moves, "would be sent", nil),
			total{p.FailAgain, "would fail again", advice.Prose("see the warning below")},
			total{p.Uncollected, "would be collected first, and sent if they are new", nil}), noLetters)
		if len(targets) > 0 {
			a.Out.Linef("")
			table := a.Out.Table("TO QUEUE", "LETTERS", "READY NOW", "CONSUMERS")
			for _, t := range targets {
				var ready, consumers any = "missing", "missing"
				if t.Depth == nil {
					ready, consumers = "not asked", "not asked"
				} else if !t.Depth.Missing {
					ready, consumers = t.Depth.Waiting, t.Depth.Consumers
				}
				table.Row(nil, t.Queue, t.Letters, ready, consumers)
			}
			table.End("")
		}
		if delivery := p.Delivery(); delivery != "" {
			a.Out.Wrap("", advice.Prose(report.Printable(delivery)))
		}
		if len(plan.Why) > 0 {
			a.Out.Linef("\nWhy letters stay:")
			reasons := views.Sorted(plan.Why)
			slices.SortStableFunc(reasons, func(x, y string) int { return cmp.Compare(plan.Why[y], plan.Why[x]) })
			for _, why := range reasons {
				a.Out.Wrap(fmt.Sprintf("  %6d  ", plan.Why[why]), advice.Read(report.Printable(why)))
			}
		}
		for _, warning := range warnings {
			a.Out.Wrap("Warning: ", report.PrintableText(warning))
		}
	})
	if len(faults) > 0 {
		return exit.Leftf("this redrive would be refused: %s", advice.Join(faults, "; "))
	}
	return nil
}

// Fates looks up and prints what became of the letters of a run.
func Fates(ctx context.Context, a *invocation.App, l *databases.Letters, id string) error {
	_, end := a.Stderr.Progress("looking up claims")
	_, err := l.Letters.Fates(ctx, id)
	end()
	if err != nil {
		return l.Explain(err)
	}
	run, err := l.Letters.Run(ctx, id)
	for _, queue := range run.Queues {
		if err == nil && run.Open > 0 { // they may have died again
			err = views.Left(ctx, a, l, dlq.Filter{Queue: queue})
		}
	}
	if err != nil {
		return l.Explain(err)
	}
	waiting, err := letters.StillWaiting(ctx, &l.System, run)
	if err != nil {
		return l.Explain(err)
	}
	unprovable, err := letters.Unprovables(ctx, &l.System, run)
	if err != nil {
		return l.Explain(err)
	}

	databases.WarnUnknown(a, l.Unread())
	a.Out.Object(RunOut(l, run), func() {
		a.Out.Wrap("", report.PrintableText(advice.Textf("Run %s%s: %s, begun %s by %s: %s",
			run.ID, views.InTable(l.Label(l.Name)), State(run), report.Time(run.BegunAt), run.Who, run.Why)))
		printTotals(a, totals(run.Counts, nil, "sent", nil), "Nothing was sent.")
		if run.Sent > 0 {
			a.Out.Linef("\nOf those that were sent:")
			printTotals(a, resultTotals(run, unprovable), "")
		}
		if waiting != "" {
			a.Out.Linef("\n%s", report.Printable(waiting))
		}
		if run.Stale && run.Delegated {
			a.Out.Linef("\nTo continue: start its service. To end it: %s",
				advice.DLQRedrive.Flag("--cancel", run.ID).Why())
		} else if run.State == dlq.Paused || run.Stale {
			a.Out.Linef("\nTo continue: %s", advice.DLQRedrive.Flag("--resume", run.ID))
			a.Out.Linef("To end it: %s", advice.DLQRedrive.Flag("--cancel", run.ID).Why())
		}
	})
	return nil
}

// resultTotals say what became of the letters that a run sent.
func resultTotals(run dlq.Run, unprovable []letters.Unprovable) []total {
	all := []total{
		{run.Processed, "processed", advice.Prose("their work is done")},
		{run.Back, "came back", advice.Textf("Next: %s; fix the cause, then %s",
			advice.DLQKinds, advice.DLQRedrive.Flag("--run", run.ID).Why())},
		{run.Held, "held", advice.Textf("Next: %s, or if they are pending, %s", advice.OrderList, advice.RetriesList)},
	}
	open := run.Open - run.Held
	for _, u := range unprovable {
		all = append(all, total{u.Letters, "delivered to their queue", report.PrintableText(advice.Textf("Next: %s", u.Next))})
		open -= u.Letters
	}

	return append(all,
		total{open, "no result yet", advice.Textf("Next: wait, or look at the queue and its consumer: %s", advice.Status)},
		total{run.Other, "parked, discarded, deleted or sent by another run since", nil})
}

// RunOut returns a run with the label of its table.
func RunOut(l *databases.Letters, run dlq.Run) system.Run {
	return system.Run{Run: run, In: l.Label(l.Name)}
}

// State of a run, with the reason.
func State(r dlq.Run) advice.Text {
	switch {
	case r.Stale && r.Delegated:
		return advice.Textf("%s (it waits for an instance of its service)", r.State)
	case r.State == dlq.Running && r.Delegated:
		return advice.Textf("%s (its service sends it)", r.State)
	case r.Stale:
		return advice.Textf("%s (its process is gone)", r.State)
	case r.State == dlq.Running && r.Silent > 5*time.Second:
		return advice.Textf("%s (no progress for %s; if its process is gone, this shows a minute after its end)",
			r.State, report.Duration(r.Silent))
	case r.Reason == context.Canceled.Error(), r.Reason == "interrupt signal received", r.Reason == "terminated signal received":
		return advice.Textf("%s (interrupted)", r.State)
	case r.Reason != "":
		return advice.Textf("%s (%s)", r.State, pauseReason(r))
	}
	return advice.Prose(string(r.State))
}

// SayWhyItWaits looks at the consumers when a run makes no progress, and prints each reason once.
func SayWhyItWaits(ctx context.Context, a *invocation.App, system *system.System, show func(dlq.Run)) func(dlq.Run) {
	const stalledAfter = 3 * time.Second
	said, progress, since := make(map[string]bool), int64(-1), time.Now()

	return func(r dlq.Run) {
		show(r)
		if now := r.Looked + r.Processed + r.Back; now != progress {
			progress, since = now, time.Now()
		}
		if time.Since(since) < stalledAfter || r.Stale {
			return
		}

		reasons, err := letters.Waits(ctx, system, r)
		if err == nil && len(reasons) == 0 {
			reasons = []advice.Text{advice.Textf("the letters are behind other messages, or are being retried: "+
				"see %s", advice.Status)}
			if r.Delegated {
				reasons = []advice.Text{advice.Textf("its service reports no progress: it may be busy, or the broker "+
					"unavailable, see the service's log and %s", advice.Status)}
			}
		}
		for _, why := range reasons {
			if !said[why.String()] {
				a.Stderr.Linef("sekali: waiting for results: %s", why)
			}
			said[why.String()] = true
		}
		since = time.Now()
	}
}

// pauseReason returns why a run paused. The reason can quote the error of a letter.
func pauseReason(r dlq.Run) advice.Text {
	return advice.Read(errortext.RunReason(r.Reason).WithoutAdvice())
}
