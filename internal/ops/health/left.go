package health

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Left is the work in the database of a Watermill application. Its broker has no copy, so a return to plain Watermill
// would strand it.
type Left struct {
	// Retries includes redrives, and the messages that wait for an earlier message of their lane or group.
	Retries int64 `json:"retries"`
	Letters int64 `json:"letters"`
	Events  int64 `json:"events"`
	Timers  int64 `json:"timers"`
	// Partial says that the counts are lower bounds.
	Partial bool `json:"partial,omitempty"`
	// None says that one statement has found all tables empty. The counts alone can miss a row that moves between two tables.
	None bool `json:"none"`
}

func (l Left) total() int64 { return l.Retries + l.Letters + l.Events + l.Timers }

func (l Left) String() string {
	switch {
	case l.None:
		return "no retries, letters, events or timers"
	case l.total() == 0:
		return "some messages were moving between tables and were not counted: look again"
	}

	retries := fmt.Sprint(l.Retries, " retries")
	if l.Retries == 1 {
		retries = "1 retry"
	}
	if l.Partial {
		retries = "at least " + retries
	}

	return fmt.Sprintf("%s, %s, %s, %s",
		retries, advice.Plural(l.Letters, "letter"), advice.Plural(l.Events, "event"), advice.Plural(l.Timers, "timer"))
}

// sumUpLeft sets OutboxHealth.Left.
func (h *Health) sumUpLeft(ctx context.Context, d system.Database) {
	o := h.outbox(d.Name)
	ofApplication := slices.ContainsFunc(h.Queues, func(q queues.Queue) bool {
		return q.Inbox == d.Name && wire.OfApplication(q.Queue)
	})
	if !ofApplication || h.embedded || o == nil || o.Timers == nil || len(h.Unknown) > 0 {
		return
	}

	left := h.countLeft(*o)
	if left.total() == 0 {
		found, err := hasWork(ctx, d.Link.Outbox)
		if err != nil {
			h.Unknown = append(h.Unknown, d.Unreachable(system.PartOutbox, err))
			return
		}
		left.None = !found
	}
	o.Left = &left
}

func (h *Health) countLeft(o OutboxHealth) Left {
	left := Left{Events: o.Waiting + o.Aside, Timers: o.Timers.Count, Partial: o.Partial || o.Timers.Partial}
	for _, q := range h.Queues {
		if q.Inbox == o.Database {
			left.Letters += q.Letters
		}
	}
	for _, w := range h.Order {
		if w.Database == o.Database {
			left.Retries += w.Held
		}
	}

	for _, t := range h.tableQueues {
		if t.database != o.Database {
			continue
		}
		left.Partial = left.Partial || t.Partial
		if strings.HasSuffix(strings.TrimSuffix(t.Queue, wire.Unstorable), ".dlq") {
			left.Letters += t.Rows
		} else {
			left.Retries += t.Rows - t.Holds
		}
	}

	return left
}

// hasWork looks for a first row in each table, at one moment.
func hasWork(ctx context.Context, db *sqldb.DB) (found bool, err error) {
	places := []string{"sekali_outbox", "sekali_outbox_later", "sekali_outbox_aside"}
	for _, optional := range []struct{ table, where string }{
		{queued.Table, ""},
		{"sekali_order_held", ""},
		{"sekali_dead_letters", " WHERE state IN ('waiting', 'sending', 'parked')"},
	} {
		beside, err := db.Beside(ctx, optional.table)
		if errors.Is(err, sqldb.ErrNoTable) {
			continue
		}
		if err != nil {
			return false, err
		}
		places = append(places, beside.Schema+optional.table+optional.where)
	}

	err = db.Read(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		q.One([]any{&found}, "SELECT EXISTS (SELECT 1 FROM "+strings.Join(places, ") OR EXISTS (SELECT 1 FROM ")+")")
	})

	return found, err
}
