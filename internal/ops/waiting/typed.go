package waiting

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// ErrNoTimerName means that a text is neither an ID nor the name of a timer that waits.
var ErrNoTimerName = errors.New("is neither an ID nor the name of a timer that waits")

// namedTimers is how many timers with one name are listed in a refusal.
const namedTimers = 10

// TimerIDs returns the timers that an operator means by IDs, ranges of IDs, or the name of one timer.
//
// A name can look like IDs, as "4711" and "2026-12" do. A single ID stays an ID, because lists print it for scripts,
// and doubt then names the other timer. A list or range that is also a name is refused.
func TimerIDs(ctx context.Context, s *system.System, typed string) (ids []input.ID, doubt string, err error) {
	ids, notIDs := input.ParseIDs(typed)
	if len(ids) > 0 && !namesDatabase(s, ids[0]) { // such as "order:17"
		notIDs = input.NoIDError{Text: typed}
	}

	page, _ := ListTimers(ctx, s, TimerQuery{Name: typed, Query: Query{Limit: namedTimers}}) // it has no position
	var named []string
	for _, t := range page.Items {
		named = append(named, t.Ref.String())
	}
	if page.Next != "" {
		named = append(named, "and perhaps others")
	}
	listed := strings.Join(named, ", ")

	switch {
	case notIDs == nil && len(page.Items) == 0:
		return ids, "", nil
	case notIDs == nil && len(ids) == 1:
		return ids, fmt.Sprintf("%q is taken as an ID. It is also the name of timer %s", typed, listed), nil
	case notIDs == nil:
		return nil, "", system.Refusef("%q is a list of IDs, and the name of timer %s: %w, by single IDs", typed, listed, system.ErrAmbiguous)
	case len(page.Items) == 0 && len(ids) > 0: // opening them reports the unknown database
		return ids, "", nil
	case len(page.Items) == 0 && !errors.As(notIDs, new(input.NoIDError)):
		return nil, "", system.Refusef("%q %w: %w", typed, ErrNoTimerName, notIDs)
	case len(page.Unread) > 0:
		return nil, "", system.Refusef("%w; it may have a timer named %q, so give an ID", page.Unread[0], typed)
	case len(named) == 0:
		return nil, "", system.Refusef("%q %w: it may have been sent or cancelled", typed, ErrNoTimerName)
	case len(named) > 1:
		return nil, "", system.Refusef("the timers %s have the name %q: %w, by ID", listed, typed, system.ErrAmbiguous)
	}

	return []input.ID{{Text: named[0]}}, "", nil
}

// namesDatabase reports whether an ID has no database's name, or a name that the system knows.
func namesDatabase(s *system.System, id input.ID) bool {
	ref, _ := ParseRef(id.Text)
	opened := slices.ContainsFunc(s.Databases, func(d system.Database) bool { return d.Name == ref.Database })
	unopened := slices.ContainsFunc(s.Unknown, func(u system.Unknown) bool { return u.Name == ref.Database })

	return ref.Database == "" || opened || unopened
}
