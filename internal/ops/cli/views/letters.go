package views

import (
	"context"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// cause of a death: the reason, and the error if there is one.
func cause(reason dlq.Reason, text string) advice.Text {
	if text == "" {
		return advice.Prose(letters.Reason(reason))
	}
	return advice.Textf("%s: %s", letters.Reason(reason), advice.Read(text))
}

// ShownError is how many runes of an error a list shows on a terminal.
const ShownError = 200

// ShortError returns a stored error for a list.
func ShortError(a *invocation.App, text string) advice.Text {
	return a.Out.ShortText(advice.Read(errortext.Failure(text).WithoutStack()), ShownError)
}

// ShortCause returns the cause of a death for a list.
func ShortCause(a *invocation.App, reason dlq.Reason, text string) advice.Text {
	return cause(reason, ShortError(a, text).String())
}

// Left prints how many dead letters are still in their queues.
func Left(ctx context.Context, a *invocation.App, l *databases.Letters, f dlq.Filter) error {
	_, err := Backlog(ctx, a, l, f)
	return err
}

// Backlog reads what waits in the dead letter queues that a filter covers.
func Backlog(ctx context.Context, a *invocation.App, l *databases.Letters, f dlq.Filter) (backlog queues.Backlog, err error) {
	system := systems.ForLetters(a, l, nil)
	if system.Broker, err = systems.Queues(ctx, a); err != nil {
		return backlog, err
	}

	backlog, err = queues.ReadBacklog(ctx, system, f)
	if unasked := backlog.Unasked.WithLetterQueues(); len(unasked) > 0 || len(backlog.Unasked) == 0 {
		brokers.WarnUnasked(a, unasked, "dead letters that are still on the broker are not shown",
			advice.Textf(": %s", advice.SetBroker("set SEKALI_AMQP_URL")))
	}
	for _, s := range backlog.Uncollected {
		Uncollected(a.Stderr.Linef, s)
	}
	Problems(a, backlog.Problems())

	return backlog, err
}

// LetterOut is a letter in JSON.
type LetterOut struct {
	*dlq.Letter
	dlq.Judgement

	// In and Ref are set if there are several tables.
	In  string `json:"in,omitempty"`
	Ref string `json:"ref,omitempty"`
	// PassOn replaces the letter's id: it is Ref wherever the number would mean another letter to the next command.
	PassOn any `json:"id"`
}

// NewLetterOut describes a letter of the table with this label.
func NewLetterOut(a *invocation.App, j letters.Judged, in string) LetterOut {
	out := LetterOut{Letter: j.Letter, Judgement: j.Judgement, In: in, PassOn: j.ID}
	if in != "" {
		out.Ref = system.Ref(in, j.ID)
	}
	if in != "" && in != a.SharedName {
		out.PassOn = out.Ref
	}
	return out
}

// PrintNext prints what to do with a letter. No word follows a command on its line.
func PrintNext(a *invocation.App, indent string, next advice.Text) {
	label := "Next: "
	for _, step := range report.PrintableText(next).Steps() {
		a.Out.Wrap(indent+label, step)
		label = "      "
	}
}

// Verdict returns the verdict and more text. It says what a redrive would do, so a letter that needs none has no verdict.
func Verdict(l *dlq.Letter, j dlq.Judgement, more string) advice.Text {
	if !(letters.Judged{Letter: l, Judgement: j}).Proves() {
		return nil
	}
	return advice.Textf("%s%s", j.Verdict, advice.Read(more))
}

// Problems go to standard error, so that they are also seen with --json.
func Problems(a *invocation.App, all []problem.Problem) {
	for _, p := range all {
		a.Stderr.Linef("sekali: problem: %s", p.Text.For(advice.CLI))
	}
}

// Uncollected prints how many dead letters are not in the table.
func Uncollected(notef func(format string, args ...any), s dlq.Status) {
	if s.Broker == nil {
		return
	}
	for _, queue := range Sorted(s.Broker.DeadIn) {
		notef("Still on the broker: %s in %s. Collect them into the database to inspect or redrive them.",
			advice.Plural(s.Broker.DeadIn[queue], "dead letter"), queue)
		notef("Next: %s", advice.CollectAll.With(queue))
	}
	if caution := queues.Uncollectable(s); caution != "" {
		notef("%s", caution)
	}
}

// ReportGaps says how many of the typed IDs were skipped, because their range has gaps. It fails if those are all.
func ReportGaps(a *invocation.App, gaps, typed int, noun string, list advice.Command) error {
	if gaps == 0 {
		return nil
	}
	if gaps == typed {
		return exit.Failf("no %s has an id in this range: see %s", noun, list)
	}

	a.Stderr.Linef("sekali: skipped %s of the range that no %s has", advice.Plural(gaps, "id"), noun)

	return nil
}
