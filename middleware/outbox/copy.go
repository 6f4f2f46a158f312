package outbox

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
)

// notWithheld has conditions that leave out what a copy of the database withholds, see package environment. Each continues
// another condition, and is empty while nothing is withheld.
type notWithheld struct {
	events string // for sekali_outbox
	timers string // for sekali_outbox_later
	parked string // for sekali_outbox_aside

	isUndecided bool // no row may be adopted
}

func notWithheldIn(state environment.State) (n notWithheld) {
	if state.LastEvent > 0 {
		n.events = fmt.Sprintf(" AND id > %d", state.LastEvent)
	}
	if state.LastTimer > 0 {
		n.timers = fmt.Sprintf(" AND id > %d", state.LastTimer)
	}
	if state.LastParked > 0 {
		n.parked = fmt.Sprintf(" AND id > %d", state.LastParked)
	}
	n.isUndecided = state.Reason != ""

	topics := slices.DeleteFunc(slices.Clone(state.Topics), func(topic string) bool { return !encoded(topic) })
	if len(topics) > 0 {
		n.events += " AND topic NOT IN ('" + strings.Join(topics, "', '") + "')"
	}

	return n
}

// nextPage returns the messages to send now, except for those that a copy of the database withholds.
func (r *relay) nextPage(ctx context.Context) (page []*row, err error) {
	err = r.environment.Take(ctx, func(state environment.State) (err error) {
		r.follow(state)
		page, err = r.table.page(ctx, r.phase)
		return err
	})

	return page, err
}

// follow keeps the relay away from withheld rows. After a change, it reads from the oldest row again, or new events would
// overtake the released ones.
func (r *relay) follow(state environment.State) {
	now := notWithheldIn(state)
	hasChanged := now != r.table.notWithheld
	for _, t := range []*table{&r.table, &r.parked} {
		t.state = state
		t.notWithheld = now
	}

	if hasChanged {
		r.restart()
	}
}
