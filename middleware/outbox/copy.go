package outbox

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/environment"
)

// notWithheld has conditions that leave out what a copy of the database withholds, see package environment. Each continues
// another condition, and is empty while nothing is withheld.
type notWithheld struct {
	events string // for sekali_outbox
	timers string // for sekali_outbox_later
}

func notWithheldIn(state environment.State) (n notWithheld) {
	if state.LastEvent > 0 {
		n.events = fmt.Sprintf(" AND id > %d", state.LastEvent)
	}
	if state.LastTimer > 0 {
		n.timers = fmt.Sprintf(" AND id > %d", state.LastTimer)
	}

	topics := slices.DeleteFunc(slices.Clone(state.Topics), func(topic string) bool { return !encoded(topic) })
	if len(topics) > 0 {
		n.events += " AND topic NOT IN ('" + strings.Join(topics, "', '") + "')"
	}

	return n
}

// followEnvironment keeps the relay away from withheld rows. After a change, it reads from the oldest row again, or new
// events would overtake the released ones.
func (r *relay) followEnvironment(ctx context.Context) error {
	watch := r.outbox.link.Environment
	state, err := watch.State(ctx)
	if err != nil {
		return err
	}
	watch.Refresh(ctx)

	if now := notWithheldIn(state); now != r.table.notWithheld {
		r.table.notWithheld = now
		r.table.restart()
	}

	return nil
}
