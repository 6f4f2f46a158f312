package waiting

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
)

// waitingChoice has the retries or timers that the operands of a command name. It has at least one ID.
type waitingChoice struct {
	*system.System

	ids     []input.ID
	aliases map[string]string // of the databases
	noun    string
	list    advice.Command // that prints the IDs
	action  string         // the command's change in the audit log, or "" if it only reads
}

// skippedAsDone lets the repeat of an interrupted command go on to its other operands.
const skippedAsDone = "sekali: skipped %s %s: it no longer waits, and the audit log has its %q"

// chooseRetries opens the system, and reads IDs and ranges.
func (a *app) chooseRetries(ctx context.Context, operands []string, action string) (c waitingChoice, err error) {
	c = waitingChoice{noun: "retry", list: advice.RetriesList, action: action}
	c.ids, err = usage.ParseIDs(c.noun, c.list, operands...)
	if err != nil {
		return c, err
	}
	c.System, c.aliases, err = systems.ForWaiting(ctx, a.App)

	return c, err
}

// chooseTimers opens the system, and reads IDs, ranges and names.
func (a *app) chooseTimers(ctx context.Context, operands []string, action string) (c waitingChoice, err error) {
	c = waitingChoice{noun: "timer", list: advice.TimersList, action: action}
	c.System, c.aliases, err = systems.ForWaiting(ctx, a.App)
	if err != nil {
		return c, err
	}

	for i, operand := range operands {
		ids, doubt, err := waiting.TimerIDs(ctx, c.System, operand)
		mayBeDone := errors.Is(err, waiting.ErrNoTimerName) && (len(c.ids) > 0 || i < len(operands)-1)
		if mayBeDone && waiting.WasNameChanged(ctx, c.System, operand, action) {
			a.Stderr.Linef(skippedAsDone, c.noun, operand, action)
			continue
		}
		if errors.Is(err, waiting.ErrNoTimerName) {
			a.WarnTyped(names.EmptyTimers(ctx, c.System, waiting.TimerQuery{Name: operand}, names.Field)...)
		}
		if err != nil {
			return c, systems.WaitingError(err)
		}
		a.WarnOdd(doubt)
		c.ids = append(c.ids, ids...)
	}

	return c, nil
}

func (c waitingChoice) ref(id input.ID) waiting.Ref {
	ref, _ := waiting.ParseRef(id.Text) // input.ParseIDs has checked it
	if name := c.aliases[ref.Database]; name != "" {
		ref.Database = name
	}

	return ref
}

// only returns the ID for a command that shows one retry or timer.
func (c waitingChoice) only() (waiting.Ref, error) {
	return c.ref(c.ids[0]), usage.OnlyOne(len(c.ids), c.noun)
}

// openChosen reads all chosen retries or timers, so that a wrong ID stops a command before it changes any of them.
// It skips the gaps of ranges and what the same command has changed before, and returns at least one.
func openChosen[T any](
	ctx context.Context, a *app, c waitingChoice,
	open func(context.Context, *system.System, waiting.Ref, waiting.Detail) (T, error),
) (all []T, err error) {
	var opened []waiting.Ref
	var gaps int
	for i, id := range c.ids {
		ref := c.ref(id)
		if slices.Contains(opened, ref) {
			continue
		}

		one, err := open(ctx, c.System, ref, waiting.Detail{})
		if errors.Is(err, waiting.ErrGone) && id.InRange {
			gaps++
			continue
		}
		mayBeDone := errors.Is(err, waiting.ErrGone) && (len(all) > 0 || i < len(c.ids)-1)
		if mayBeDone && waiting.WasChanged(ctx, c.System, ref, c.action) {
			a.Stderr.Linef(skippedAsDone, c.noun, ref, c.action)
			continue
		}
		if err != nil {
			return nil, systems.WaitingError(err)
		}
		opened = append(opened, ref)
		all = append(all, one)
	}

	return all, views.ReportGaps(a.App, gaps, gaps+len(all), c.noun, c.list)
}

// askForEach asks once about changes of retries or timers, which have a sentence each. A script needs --yes for many.
func (a *app) askForEach(ctx context.Context, sentences []string) error {
	if len(sentences) <= invocation.Few {
		return a.Ask(ctx, strings.Join(sentences, ". "))
	}

	return a.Confirm(ctx, fmt.Sprintf("%s. The same is done to %d more", strings.Join(sentences[:invocation.Few], ". "), len(sentences)-invocation.Few))
}

// changeChosen changes one retry or timer after the other. It goes on after a refusal, which concerns only one of them,
// and stops at the error of a database.
func changeChosen[T any](a *app, all []T, change func(T) error) error {
	var refused int
	for _, one := range all {
		err := change(one)
		if _, isRefusal := errors.AsType[system.RefusalError](err); isRefusal && len(all) > 1 {
			a.Stderr.Linef("sekali: %s", err)
			refused++
		} else if err != nil {
			return systems.WaitingError(err)
		}
	}
	if refused > 0 {
		return exit.Failf("%d of %d were not changed, see above", refused, len(all))
	}

	return nil
}
