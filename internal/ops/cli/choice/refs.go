package choice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Letter opens the table that has the letter which text names.
func Letter(ctx context.Context, a *invocation.App, text string) (*databases.Letters, int64, error) {
	r, err := usage.ParseRef("letter", advice.DLQList, text)
	if err != nil {
		return nil, 0, err
	}
	l, err := databases.OpenLetters(ctx, a)
	if err != nil {
		return nil, 0, err
	}

	part, err := find(ctx, a, l, r)
	if err != nil {
		return nil, 0, l.Explain(err)
	}

	return l.Part(part), r.ID, nil
}

// find returns the part of the system that has a letter. A plain id means the letter of --db, if that has one.
func find(ctx context.Context, a *invocation.App, l *databases.Letters, r usage.Ref) (*system.System, error) {
	part, err := l.FindLetter(ctx, r.In, r.ID)
	if err == nil || r.In != "" || !l.Shared || l.StandIn {
		return part, err
	}

	n, sharedErr := l.Letters.Count(ctx, dlq.Filter{IDs: []int64{r.ID}})
	switch {
	case sharedErr != nil || n == 0 && !errors.Is(err, dlq.ErrNoLetter):
		return nil, cmp.Or(sharedErr, err)
	case errors.Is(err, system.ErrAmbiguous):
		a.Stderr.Linef("sekali: warning: %d is taken for %s, the letter of --db; %s", r.ID, l.Ref("", r.ID), err)
	}

	return l.In("")
}

// FindRun opens the table that has a run.
func FindRun(ctx context.Context, a *invocation.App, id string) (*databases.Letters, error) {
	l, err := databases.OpenLetters(ctx, a)
	if err != nil {
		return nil, err
	}

	part, err := l.FindRun(ctx, id)
	if errors.Is(err, system.ErrAmbiguous) && l.Shared {
		if _, inShared := l.Letters.Run(ctx, id); inShared == nil {
			part, err = l.In("")
		}
	}
	if err != nil {
		return nil, l.Explain(err)
	}

	return l.Part(part), nil
}

// Choose returns what a filter takes of each table. With ids, these are only the tables that have them.
func Choose(
	ctx context.Context, a *invocation.App, l *databases.Letters, f FilterFlags, states ...dlq.State,
) (all []letters.Choice, err error) {
	if f.Filter, err = queues.ResolveNames(ctx, &l.System, f.Filter); err != nil {
		return nil, l.Explain(err)
	}

	if f.All = !f.Chooses(); len(f.Refs) == 0 {
		if all, err = letters.Choose(&l.System, f.Filter); err != nil {
			return nil, exit.Failf("nothing was done: %w; to work with another table, choose it with --in NAME", err)
		}
		return narrow(ctx, a, all, f, states)
	}

	all, err = chooseByID(ctx, a, l, f)
	if err != nil {
		return nil, err
	}

	return narrow(ctx, a, all, f, states)
}

// chooseByID returns the tables that have the letters of f.refs, each with its IDs. It skips the gaps of ranges.
func chooseByID(ctx context.Context, a *invocation.App, l *databases.Letters, f FilterFlags) (all []letters.Choice, _ error) {
	var gaps int
	var missing []string
	for _, r := range f.Refs {
		part, err := find(ctx, a, l, r)
		inNoTable := errors.Is(err, dlq.ErrNoLetter)
		if err == nil && (r.InRange || len(f.Refs) > 1) { // find does not look into the only table, or one that is named
			_, err = private.Of(part.Letters).Peek(ctx, r.ID, 0)
		}

		switch absent := errors.Is(err, dlq.ErrNoLetter); {
		case absent && r.InRange:
			gaps++
			continue
		case inNoTable:
			return nil, databases.NoLetter(r.String())
		case absent: // scripts rely on the change of the other letters
			missing = append(missing, r.String())
		case err != nil:
			return nil, l.Explain(err)
		}

		i := slices.IndexFunc(all, func(c letters.Choice) bool { return c.Name == part.Name })
		if i < 0 {
			i = len(all)
			all = append(all, letters.Choice{System: part, Filter: f.Filter})
		}
		all[i].Filter.IDs = append(all[i].Filter.IDs, r.ID)
	}
	if len(missing) > 0 {
		a.WarnTyped(advice.Textf("no letter has these ids: %s", strings.Join(missing, ", ")))
	}

	return all, views.ReportGaps(a, gaps, len(f.Refs), "letter", advice.DLQList.Flag("--state", "all"))
}

// Bound is choose and letters.Bound. A name or an id that does not exist is an error.
func Bound(
	ctx context.Context, a *invocation.App, l *databases.Letters, f FilterFlags, states ...dlq.State,
) ([]letters.Choice, int64, error) {
	all, err := Choose(ctx, a, l, f, states...)
	if err != nil {
		return nil, 0, err
	}

	found, n, err := letters.Bound(ctx, all, states...)
	if err == nil && n == 0 {
		err = l.Known(ctx, f.Filter, found...)
	}

	return found, n, l.Explain(err)
}

// Shares says how many letters each table has, for a question. It is empty if there is only one table.
func Shares(all []letters.Choice) string {
	if !all[0].Several() {
		return ""
	}

	var parts []string
	for _, c := range all {
		parts = append(parts, fmt.Sprint(c.Found, " in ", c.Name))
	}

	return " (" + strings.Join(parts, ", ") + ")"
}
