package waiting

import (
	"context"
	"net/url"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// TimerQuery selects timers.
type TimerQuery struct {
	Query

	// Name is the whole name of PublishAt. An index finds it.
	Name string
	// Topic has no index, so a search for it can be Partial.
	Topic string
}

// ListTimers returns one page, the earliest due time first. The only error is ErrPosition.
func ListTimers(ctx context.Context, s *system.System, query TimerQuery) (Page[Timer], error) {
	return list(ctx, s, query.Query, lister[Timer]{query.addStreams, describeTimers})
}

func (query TimerQuery) addStreams(q *sqldb.Tx, d *database, m *merge) {
	if query.Name == outboxrow.RetryName {
		return
	}

	sieve := query.sieve()
	if query.Topic != "" {
		sieve = sieve.And("topic = ?", url.QueryEscape(query.Topic))
	}
	d.addLater(q, m, outboxlink.Names{Only: query.Name}, sieve)
}

// addLater adds the rows of sekali_outbox_later that have the names. If they are few, it reads no other row.
func (d *database) addLater(q *sqldb.Tx, m *merge, names outboxlink.Names, sieve outboxrow.Sieve) {
	if d.later == nil || m.after.due == noDueTime {
		return
	}

	if entries, areFew := d.later.Few(q, names, sieve, fewRows); areFew {
		m.addAll(d.laterTable(), entries)
		return
	}
	m.addDue(d.laterTable(), func(after outboxrow.Place, limit int) []outboxrow.Entry {
		return d.later.Walk(q, names, sieve, after, limit)
	})
}

func describeTimers(q *sqldb.Tx, d *database, page []position) []placed[Timer] {
	if d.later == nil {
		return nil
	}

	timers := make(map[int64]Timer)
	d.laterTable().each(q, page, 0, func(row outboxrow.Waiting) { timers[row.ID] = d.newTimer(row, nil) })

	return inPlace(page, d.laterTable(), timers)
}

// OpenTimer returns one timer with its metadata and body. The error has ErrGone if there is no such timer.
func OpenTimer(ctx context.Context, s *system.System, ref Ref, detail Detail) (t Timer, err error) {
	d, err := databaseOf(ctx, s, ref)
	if err != nil {
		return t, err
	}
	if d.later == nil {
		return t, d.timerGone(ctx, ref)
	}

	var row outboxrow.Waiting
	var found bool
	err = d.db.Read(ctx, func(q *sqldb.Tx) { row, found = d.timerRow(q, ref, detail.BodyBytes) })
	switch {
	case err != nil:
		return t, d.Explained(err)
	case !found:
		return t, d.timerGone(ctx, ref)
	}

	return d.newTimer(row, &detail), nil
}

// timerRow never returns a retry: deleting one would lose a message that was acknowledged.
func (d *database) timerRow(q *sqldb.Tx, ref Ref, bodyBytes int) (row outboxrow.Waiting, found bool) {
	row, found = d.laterTable().one(q, ref.ID, bodyBytes)
	return row, found && !ref.InOutbox && row.Name != outboxrow.RetryName
}
