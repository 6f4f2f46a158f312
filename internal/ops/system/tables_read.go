package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Kind of letters in one table. Here and below, In is empty unless there are Several tables.
type Kind struct {
	dlq.Kind

	In string `json:"in,omitempty"`
}

// Run of a redrive in one table.
type Run struct {
	dlq.Run

	In string `json:"in,omitempty"`
}

// Action in the audit log of a table or an inbox.
type Action struct {
	driver.Action

	In string `json:"in,omitempty"`
}

// EachTable returns what was not read. If that is anything, the answer is incomplete.
func (s *System) EachTable(read func(t Table) error) []Unknown {
	unread := s.Unread()
	for _, t := range s.Tables() {
		if err := read(t); err != nil {
			unread = AppendUnknown(unread, t.Unreachable(err))
		}
	}

	return unread
}

// Incomplete returns what was not read as an error, or nil.
func Incomplete(unread []Unknown) (err error) {
	for _, u := range unread {
		err = errors.Join(err, u)
	}

	return err
}

// Count counts the letters of all tables, up to f.Limit.
func (s *System) Count(ctx context.Context, f dlq.Filter) (sum int64, unread []Unknown) {
	unread = s.EachTable(func(t Table) error {
		n, err := t.Count(ctx, f)
		sum += n
		return err
	})
	if f.Limit > 0 {
		sum = min(sum, int64(f.Limit))
	}

	return sum, unread
}

// Kinds returns those of all tables, the largest first. A kind that is in two tables is listed for each.
func (s *System) Kinds(ctx context.Context, f dlq.Filter) (all []Kind, unread []Unknown) {
	unread = s.EachTable(func(t Table) error {
		kinds, err := t.Kinds(ctx, f)
		for _, k := range kinds {
			all = append(all, Kind{k, s.Label(t.Name)})
		}
		return err
	})
	slices.SortStableFunc(all, func(x, y Kind) int { return cmp.Compare(y.Count, x.Count) })

	return all, unread
}

// Runs returns those of all tables, the newest first. A limit of 0 means 100.
func (s *System) Runs(ctx context.Context, limit int) (all []Run, unread []Unknown) {
	unread = s.EachTable(func(t Table) error {
		runs, err := t.Runs(ctx, limit)
		for _, r := range runs {
			all = append(all, Run{r, s.Label(t.Name)})
		}
		return err
	})
	slices.SortStableFunc(all, func(x, y Run) int { return y.BegunAt.Compare(x.BegunAt) })

	return first(all, limit), unread
}

// Actions returns those of all tables and inboxes, each once, the newest first. A limit of 0 means 100.
func (s *System) Actions(ctx context.Context, limit int) (all []Action, unread []Unknown) {
	add := func(in string, read func(context.Context, int) ([]driver.Action, error)) error {
		actions, err := read(ctx, cmp.Or(max(limit, 0), defaultLimit))
		for _, a := range actions {
			all = append(all, Action{a, s.Label(in)})
		}
		return err
	}

	unread = s.EachTable(func(t Table) error {
		for name := range private.Of(t).Inboxes() { // several tables can have the same inbox
			t.Letters = private.Of(t).WithoutInbox(name)
		}
		return add(t.Name, private.Of(t).Actions)
	})
	inboxes := private.Of(s.Letters).Inboxes()
	for _, name := range slices.Sorted(maps.Keys(inboxes)) {
		if err := add(name, private.Of(inboxes[name]).Actions); err != nil {
			unread = AppendUnknown(unread, Unknown{Kind: PartInbox, Name: name, Err: err})
		}
	}
	slices.SortStableFunc(all, func(x, y Action) int { return y.At.Compare(x.At) })

	return first(all, limit), unread
}

const defaultLimit = 100

func first[T any](all []T, limit int) []T {
	return all[:min(len(all), cmp.Or(max(limit, 0), defaultLimit))]
}

// ErrAmbiguous means that an id needs the name of its table.
var ErrAmbiguous = errors.New("say which is meant")

// FindLetter returns the part of the system that has a letter, see In. Without the name of a table, the id must be in
// only one, and all must answer. The error is otherwise ErrAmbiguous, an Unknown, or dlq.ErrNoLetter.
func (s *System) FindLetter(ctx context.Context, table string, id int64) (*System, error) {
	if table != "" || !s.Several() && !s.StandIn {
		return s.In(table)
	}

	var found []Table
	var refs []string
	unread := s.EachTable(func(t Table) error {
		n, err := t.Count(ctx, dlq.Filter{IDs: []int64{id}})
		if n > 0 {
			found, refs = append(found, t), append(refs, s.Ref(t.Name, id))
		}
		return err
	})
	switch {
	case len(found) > 1:
		return nil, fmt.Errorf("several tables have a letter %d: %w, as in %s", id, ErrAmbiguous, strings.Join(refs, " or "))
	case len(unread) > 0:
		return nil, fmt.Errorf("%w; it may have a letter %d: name the table, as in %s",
			unread[0], id, cmp.Or(append(refs, s.Ref("NAME", id))...))
	case len(found) == 0:
		return nil, dlq.ErrNoLetter
	}

	return s.only(found[0]), nil
}

// FindRun is FindLetter for a run. Its id is random, so a table that does not answer matters only if no other has it.
func (s *System) FindRun(ctx context.Context, id string) (*System, error) {
	var found []Table
	unread := s.EachTable(func(t Table) error {
		_, err := t.Run(ctx, id)
		if err == nil {
			found = append(found, t)
		} else if errors.Is(err, dlq.ErrNoRun) {
			return nil
		}
		return err
	})
	switch {
	case len(found) > 1: // one database is a copy of the other
		return nil, fmt.Errorf("the tables %s and %s have run %s: %w, with --in NAME", found[0].Name, found[1].Name, id, ErrAmbiguous)
	case len(found) == 1:
		return s.only(found[0]), nil
	case len(unread) > 0:
		return nil, unread[0]
	}

	return nil, dlq.ErrNoRun
}
