package outbox

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// dueEvery is how often a busy relay looks for messages whose time has come. An idle one does with each poll.
// Both look less often while looking in vain is expensive.
const dueEvery = time.Second

// phaseFunc is relay.phase.
type phaseFunc func(context.Context) (recovery.Phase, error)

// isDue is a condition: the scheduled messages of this relay whose time has come.
func (t *table) isDue() string { return "send_at <= now()" + t.owner.own() + t.notWithheld.timers }

// firstDue selects the id of the first scheduled message that meets a condition, or NULL.
func (t *table) firstDue(where string) string {
	return "(SELECT id FROM " + t.db.Schema + "sekali_outbox_later WHERE " + where + " ORDER BY send_at, id LIMIT 1)"
}

// due moves messages whose time has come into the outbox.
func (t *table) due(ctx context.Context, phase phaseFunc) error {
	if time.Now().Before(t.dueAt) || !t.duePolls.Allows() {
		return nil
	}
	now, err := phase(ctx)
	if err != nil {
		return err
	}

	due := t.isDue() + mayFire(now)
	var some, more bool
	began := time.Now()
	err = t.db.Poll(ctx, func(q *sqldb.Tx) {
		q.One([]any{&some}, "SELECT "+t.firstDue(due)+" IS NOT NULL")
	})
	if err == nil && !some {
		t.duePolls.Spend(began)
	}
	if err == nil && some {
		err = t.db.Write(ctx, func(q *sqldb.Tx) error {
			var ids []int64
			guard := t.state.Guard(environment.Timers)
			// A handler that cancels a message has locked it.
			q.Each(func(scan func(into ...any)) {
				var id int64
				scan(&id, guard.Check())
				ids = append(ids, id)
			}, "SELECT id, "+guard.Column()+" FROM sekali_outbox_later WHERE "+due+
				" ORDER BY send_at, id LIMIT ? FOR UPDATE SKIP LOCKED", pageRows)
			more = len(ids) == pageRows
			if len(ids) > 0 {
				q.Exec("INSERT INTO sekali_outbox ("+movedColumns+") SELECT "+movedColumns+" FROM sekali_outbox_later WHERE id IN ? ORDER BY send_at, id", ids)
				q.Exec(q.DeleteByID("sekali_outbox_later")+"id IN ?", ids)
			}
			return nil
		})
	}
	if err == nil && !more {
		t.dueAt = time.Now().Add(dueEvery)
	}
	return err
}
