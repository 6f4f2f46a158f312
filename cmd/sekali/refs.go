package main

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
	"github.com/sekali-mq/sekali/internal/ops/collect"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// letter opens the table that has the letter which text names.
func (a *app) letter(ctx context.Context, text string) (*openLetters, int64, error) {
	r, err := parseRef("letter", advice.DLQList, text)
	if err != nil {
		return nil, 0, err
	}
	l, err := a.letters(ctx)
	if err != nil {
		return nil, 0, err
	}

	part, err := a.find(ctx, l, r)
	if err != nil {
		return nil, 0, l.explain(err)
	}

	return l.part(part), r.id, nil
}

// find returns the part of the system that has a letter. A plain id means the letter of --db, if that has one.
func (a *app) find(ctx context.Context, l *openLetters, r ref) (*system.System, error) {
	part, err := l.FindLetter(ctx, r.in, r.id)
	if err == nil || r.in != "" || !l.shared || l.StandIn {
		return part, err
	}

	n, sharedErr := l.Letters.Count(ctx, dlq.Filter{IDs: []int64{r.id}})
	switch {
	case sharedErr != nil || n == 0 && !errors.Is(err, dlq.ErrNoLetter):
		return nil, cmp.Or(sharedErr, err)
	case errors.Is(err, system.ErrAmbiguous):
		a.stderr.Linef("sekali: warning: %d is taken for %s, the letter of --db; %s", r.id, l.Ref("", r.id), err)
	}

	return l.In("")
}

// findRun opens the table that has a run.
func (a *app) findRun(ctx context.Context, id string) (*openLetters, error) {
	l, err := a.letters(ctx)
	if err != nil {
		return nil, err
	}

	part, err := l.FindRun(ctx, id)
	if errors.Is(err, system.ErrAmbiguous) && l.shared {
		if _, inShared := l.Letters.Run(ctx, id); inShared == nil {
			part, err = l.In("")
		}
	}
	if err != nil {
		return nil, l.explain(err)
	}

	return l.part(part), nil
}

// choose returns what a filter takes of each table. With ids, these are only the tables that have them.
func (a *app) choose(
	ctx context.Context, l *openLetters, f filter, states ...dlq.State,
) (all []letters.Choice, err error) {
	if f.Filter, err = queues.ResolveNames(ctx, &l.System, f.Filter); err != nil {
		return nil, l.explain(err)
	}

	if f.All = !f.chooses(); len(f.refs) == 0 {
		if all, err = letters.Choose(&l.System, f.Filter); err != nil {
			return nil, failf("nothing was done: %w; to work with another table, choose it with --in NAME", err)
		}
		return a.narrow(ctx, all, f, states)
	}

	all, err = a.chooseByID(ctx, l, f)
	if err != nil {
		return nil, err
	}

	return a.narrow(ctx, all, f, states)
}

// chooseByID returns the tables that have the letters of f.refs, each with its IDs. It skips the gaps of ranges.
func (a *app) chooseByID(ctx context.Context, l *openLetters, f filter) (all []letters.Choice, _ error) {
	var gaps int
	var missing []string
	for _, r := range f.refs {
		part, err := a.find(ctx, l, r)
		inNoTable := errors.Is(err, dlq.ErrNoLetter)
		if err == nil && (r.inRange || len(f.refs) > 1) { // find does not look into the only table, or one that is named
			_, err = private.Of(part.Letters).Peek(ctx, r.id, 0)
		}

		switch absent := errors.Is(err, dlq.ErrNoLetter); {
		case absent && r.inRange:
			gaps++
			continue
		case inNoTable:
			return nil, noLetter(r.String())
		case absent: // scripts rely on the change of the other letters
			missing = append(missing, r.String())
		case err != nil:
			return nil, l.explain(err)
		}

		i := slices.IndexFunc(all, func(c letters.Choice) bool { return c.Name == part.Name })
		if i < 0 {
			i = len(all)
			all = append(all, letters.Choice{System: part, Filter: f.Filter})
		}
		all[i].Filter.IDs = append(all[i].Filter.IDs, r.id)
	}
	if len(missing) > 0 {
		a.warnTyped(advice.Textf("no letter has these ids: %s", strings.Join(missing, ", ")))
	}

	return all, a.reportGaps(gaps, len(f.refs), "letter", advice.DLQList.Flag("--state", "all"))
}

func noLetter(ref string) error {
	return failf("there is no letter %s: see %s", ref, advice.DLQList.Flag("--state", "all"))
}

// bound is choose and letters.Bound. A name or an id that does not exist is an error.
func (a *app) bound(
	ctx context.Context, l *openLetters, f filter, states ...dlq.State,
) ([]letters.Choice, int64, error) {
	all, err := a.choose(ctx, l, f, states...)
	if err != nil {
		return nil, 0, err
	}

	found, n, err := letters.Bound(ctx, all, states...)
	if err == nil && n == 0 {
		err = l.known(ctx, f.Filter, found...)
	}

	return found, n, l.explain(err)
}

// shares says how many letters each table has, for a question. It is empty if there is only one table.
func shares(all []letters.Choice) string {
	if !all[0].Several() {
		return ""
	}

	var parts []string
	for _, c := range all {
		parts = append(parts, fmt.Sprint(c.Found, " in ", c.Name))
	}

	return " (" + strings.Join(parts, ", ") + ")"
}

// known is called when a filter has found nothing. It returns an error if a name in the filter, or an id of a choice, is
// in no table, and lists the names that are. An unknown key is an error only for a change, which has chosen letters:
// for a list or a count, "none" is an ordinary answer.
func (l *openLetters) known(ctx context.Context, f dlq.Filter, chosen ...letters.Choice) error {
	f, err := queues.ResolveNames(ctx, &l.System, f)
	if err != nil {
		return l.explain(err)
	}
	if unread := l.Unread(); len(unread) > 0 && len(chosen) == 0 {
		return system.Incomplete(unread)
	}

	l.warn(names.WithoutConsumer(ctx, &l.System, f, false)...)
	unknown, err := names.UnknownInLetters(ctx, &l.System, f, names.Flag)
	if err != nil {
		return l.explain(err)
	}
	if unknown != nil {
		return failf("%s", unknown)
	}

	missed, isUnknownKey := names.MissedKey(ctx, &l.System, f, names.Flag)
	if isUnknownKey && len(chosen) > 0 {
		return failf("%s", missed)
	}
	l.warn(missed)

	if f.Run != "" {
		if _, err := l.FindRun(ctx, f.Run); err != nil && !errors.Is(err, system.ErrAmbiguous) {
			return l.explain(err)
		}
	}
	for _, c := range chosen {
		for _, id := range c.Filter.IDs {
			if _, err := private.Of(c.Letters).Peek(ctx, id, 0); err != nil {
				return noLetter(c.Ref("", id))
			}
		}
	}

	return nil
}

// explain says what an error means at the command line.
func (l *openLetters) explain(err error) error {
	if _, ok := errors.AsType[*exitError](err); ok {
		return err
	}

	switch {
	case errors.Is(err, sqldb.ErrNoLettersTable):
		return failf(`%w in %s: if this is the right database, run "%s"; otherwise name it with --db`,
			sqldb.ErrNoLettersTable, l.place(), advice.Migrate.Flags("--apply"))
	case errors.Is(err, dlq.ErrNoLetter):
		return failf("there is no letter with this id: see %s", advice.DLQList)
	case errors.Is(err, dlq.ErrNoRun):
		return failf("there is no run with this id: see %s", advice.DLQRuns)
	case errors.Is(err, system.ErrAmbiguous), errors.Is(err, system.ErrNoTable), errors.Is(err, collect.ErrNoHome):
		return usagef("%s", err)
	case errors.Is(err, dlq.ErrBusy):
		for inner := errors.Unwrap(err); inner != nil && errors.Unwrap(inner) != nil; inner = errors.Unwrap(inner) {
			err = inner // without the names of operations
		}
		return failf("%s: %s", err, advice.DLQRedrive.Flag("--cancel", "RUN").Why())
	case len(l.Own) > 0 || l.StandIn: // it can be of any database
		return err
	}

	return l.source().Explain(err)
}

// lacking ends a command that has read what it could. With one table, the error is that of its database.
func (a *app) lacking(l *openLetters, unread []system.Unknown) error {
	if len(unread) == 1 && !l.Several() && !l.StandIn && len(l.Unknown) == 0 {
		return l.explain(unread[0].Err)
	}

	return a.incomplete(unread)
}
