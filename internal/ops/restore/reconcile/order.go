package reconcile

import (
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// ordering finds held messages and skipped numbers. Without the store for ordering, any consumer may hold some.
func (l *lookup) ordering(ctx context.Context, page []*Kept) error {
	if l.Ordered == nil && l.Site.Order != nil {
		return nil
	}

	keys := make([]string, len(page))
	for i, m := range page {
		keys[i] = m.Key
	}
	holds, err := private.Of(l.Site.Inbox).Held(ctx, l.Consumer, keys...)
	if err != nil && !errors.Is(err, sqldb.ErrMayBeMissing) {
		return err
	}
	slices.Sort(holds)

	if err := l.passedNumbers(ctx, page); err != nil {
		return err
	}
	for _, m := range page {
		if _, ok := slices.BinarySearch(holds, m.Key); ok && m.Key != "" {
			m.State = Held
		}
	}

	return l.claims(ctx, page)
}

// numbered is a message, and where its group stands.
type numbered struct {
	message  *Kept
	place    numbering.Place
	position numbering.Position
}

func (n numbered) passed() bool { return n.place.Number < n.position.Next }

// positions returns the messages that have a number of their group's counter.
func (l *lookup) positions(ctx context.Context, page []*Kept) (all []numbered, err error) {
	if l.Ordered == nil {
		return nil, nil
	}

	var groups []string
	for _, m := range page {
		if place, ok := l.Ordered.Place(l.view(m)); ok && place.Number >= l.Ordered.First {
			all = append(all, numbered{message: m, place: place})
			groups = append(groups, place.Group)
		}
	}
	slices.Sort(groups)
	groups = slices.Compact(groups)

	positions, err := l.Site.Groups.Positions(ctx, l.Consumer, groups)
	if err != nil {
		return nil, err
	}
	for i, n := range all {
		at, _ := slices.BinarySearch(groups, n.place.Group)
		all[i].position = positions[at]
	}

	return slices.DeleteFunc(all, func(n numbered) bool {
		return numbering.Differ(n.place.Counter, n.position.Counter)
	}), nil
}

// passedNumbers takes a message for skipped if its group is past its number. Its claim is looked up afterwards.
func (l *lookup) passedNumbers(ctx context.Context, page []*Kept) error {
	all, err := l.positions(ctx, page)
	for _, n := range all {
		if n.passed() {
			n.message.State = Skipped
		}
	}

	return err
}

// awaitedNumbers corrects the states that were found by key. A duplicate can have a number of its own, as each event does
// that a restored producer repeats. It has no effect, but its group cannot go on without it.
func (l *lookup) awaitedNumbers(ctx context.Context, page []*Kept) error {
	if l.ByKey || l.Ordered == nil {
		return nil
	}

	ahead, err := l.aheadOfGroups(ctx, page)
	if err != nil || len(ahead) == 0 {
		return err
	}

	rows, err := private.Of(l.Site.Order).Held(ctx, orderview.Filter{Consumer: l.Consumer})
	if err != nil {
		return err
	}
	holds := make(map[numbering.Place]bool, len(rows))
	for _, h := range rows {
		holds[numbering.Place{Group: h.Group, Number: h.Number}] = true
	}

	var absent []*Kept
	for _, n := range ahead {
		if holds[numbering.Place{Group: n.place.Group, Number: n.place.Number}] {
			n.message.State = Held
		} else {
			absent = append(absent, n.message)
		}
	}

	return l.takeForQueued(ctx, absent)
}

// aheadOfGroups returns the messages that seem to have arrived, although their groups have yet to pass their numbers.
func (l *lookup) aheadOfGroups(ctx context.Context, page []*Kept) (ahead []numbered, err error) {
	all, err := l.positions(ctx, slices.DeleteFunc(slices.Clone(page), func(m *Kept) bool {
		return m.State != Processed && m.State != Held && m.State != Skipped || m.rekeyed // today's key would run it again
	}))

	for _, n := range all {
		m := n.message
		m.inTurn = !n.position.Stopped && n.place.Number <= n.position.Next

		begun := n.position.Next > l.Ordered.First || m.State == Held // otherwise it may have run before there was ordering
		if begun && !n.passed() && !n.position.Stopped {
			ahead = append(ahead, n)
		}
	}

	return ahead, err
}

// takeForQueued reads the positions again, because a message may have run since it was seen among the held ones. One with
// other content than its claim may be a dead letter.
func (l *lookup) takeForQueued(ctx context.Context, absent []*Kept) error {
	ahead, err := l.aheadOfGroups(ctx, absent)
	if err != nil || len(ahead) == 0 {
		return err
	}

	page := make([]*Kept, len(ahead))
	for i, n := range ahead {
		page[i] = n.message
		n.message.State = Queued
	}
	if err := l.deadLetters(ctx, page); err != nil {
		return err
	}

	return l.remainder(ctx, unaccounted(page))
}
