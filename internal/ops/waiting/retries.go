package waiting

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// listedBlocks is where a list stops counting the messages behind a retry. An opened retry counts system.RowLimit.
const listedBlocks = 100

// RetryQuery selects retries. Indexes of sekali_queued find its own fields.
type RetryQuery struct {
	Query

	// Consumer is a name in the registry.
	Consumer string
	// Queue is the broker's name for a queue, or its name in the registry.
	Queue string
	// Lane is the broker's group, Kafka's record key, or the value of Options.Lane. It also finds the redrives and replays of the group.
	Lane string
}

// ListRetries returns one page, the earliest due time first. The messages that wait behind others come last, the oldest
// first. The only error is ErrPosition.
func ListRetries(ctx context.Context, s *system.System, query RetryQuery) (Page[Retry], error) {
	return list(ctx, s, query.Query, lister[Retry]{query.addStreams, describeRetries})
}

// queueIn returns the wanted queue, and the name of its broker. Empty results stand for any.
// ok is false if d cannot have it.
func (query RetryQuery) queueIn(d *database) (host, queue string, ok bool) {
	queue = query.Queue
	if id, hasHost := wire.ParsePrintedQueue(queue); hasHost && d.consumerOf("", queue, true).Name == "" {
		host = id.Host
		queue = id.Name
	}
	if query.Consumer == "" {
		return host, queue, true
	}

	at := slices.IndexFunc(d.consumers, func(c inbox.Consumer) bool { return c.Name == query.Consumer })
	if at < 0 {
		return "", "", false
	}
	own := wire.ParseQueueID(d.consumers[at].Queue)
	agrees := (host == "" || host == own.Host) && (queue == "" || queue == own.Name)

	return own.Host, own.Name, agrees && own.Name != ""
}

func (query RetryQuery) addStreams(q *sqldb.Tx, d *database, m *merge) {
	host, queue, ok := query.queueIn(d)
	if !ok {
		return
	}

	if query.Lane == "" { // the retries of an outbox have no lanes
		sieve := query.sieve()
		if queue != "" {
			sieve = sieve.And("topic = ?", url.QueryEscape(queue))
		}
		d.addLater(q, m, outboxlink.Names{Only: outboxrow.RetryName}, sieve)
	}
	if !d.hasQueues {
		return
	}

	sieve := query.sieve()
	if host != "" {
		stored := []string{url.QueryEscape(host)}
		if host == "/" { // the registry writes a broker without a name so, too
			stored = append(stored, "")
		}
		sieve = sieve.And("broker IN ?", queued.WithPartsMark(stored))
	}
	names := []string{queue}
	if queue == "" {
		names = queued.Names(q)
	}
	for _, name := range slices.DeleteFunc(names, d.hasDeadLetters) {
		query.addQueue(q, m, d.queueTable(), queued.Listing{Name: name, Sieve: sieve})
	}
}

// hasDeadLetters reports whether a queue of the table keeps dead letters for the collector.
func (d *database) hasDeadLetters(queue string) bool {
	namedSo := strings.HasSuffix(queue, ".dlq") || strings.HasSuffix(queue, wire.Unstorable)
	return namedSo && d.consumerOf("", queue, true).Name == ""
}

func (query RetryQuery) addQueue(q *sqldb.Tx, m *merge, t table, l queued.Listing) {
	if query.Lane == "" {
		m.addDue(t, func(after outboxrow.Place, limit int) []outboxrow.Entry { return l.Fronts(q, after, limit) })
		m.addBehind(t, func(afterID int64, limit int) []outboxrow.Entry { return l.Behind(q, afterID, limit) })

		return
	}

	for _, lane := range queued.LanesNamed(query.Lane) {
		if fronts := l.LaneFronts(q, lane); len(fronts) > 0 {
			m.addAll(t, fronts)
			m.addBehind(t, func(afterID int64, limit int) []outboxrow.Entry { return l.LaneBehind(q, lane, afterID, limit) })
			m.addBehind(t, func(afterID int64, limit int) []outboxrow.Entry { return l.LaneAside(q, lane, afterID, limit) })
		}
	}
}

func describeRetries(q *sqldb.Tx, d *database, page []position) []placed[Retry] {
	var rows []outboxrow.Waiting
	d.queueTable().each(q, page, 0, func(row outboxrow.Waiting) { rows = append(rows, row) })
	items := inPlace(page, d.queueTable(), d.withLanes(q, rows, nil, listedBlocks))
	if d.later == nil {
		return items
	}

	retries := make(map[int64]Retry)
	d.laterTable().each(q, page, 0, func(row outboxrow.Waiting) { retries[row.ID] = d.newRetry(row, nil) })

	return append(items, inPlace(page, d.laterTable(), retries)...)
}

// withLanes describes rows of one table by ID, each with its place in its lane. It counts at most limit rows of a lane.
func (d *database) withLanes(q *sqldb.Tx, rows []outboxrow.Waiting, detail *Detail, limit int) map[int64]Retry {
	lanes := queued.LaneStates(q, d.db, rows, limit+1)
	fronts := d.frontsOf(q, lanes)

	retries := make(map[int64]Retry)
	for _, row := range rows {
		r := d.newRetry(row, detail)
		lane := lanes[row.ID]
		front := fronts[lane.Front]

		// A lane can have several front rows. A running one has mostly just stored this retry, and is about to go.
		followsFront := r.State == Scheduled && front != nil && front.State != Running
		if row.Behind || followsFront && lane.Front != row.ID {
			besidePending := !r.PendingUntil.IsZero() && front != nil && !front.PendingUntil.IsZero()
			switch {
			case r.State == Withheld:
			case besidePending:
				r.State = Pending
			default:
				r.State = Behind
			}
			r.waitBehind(front)
		} else {
			r.Blocks = min(lane.Behind, int64(limit))
			r.BlocksMore = lane.Behind > int64(limit)
		}
		retries[row.ID] = r
	}

	return retries
}

func (r *Retry) waitBehind(front *Retry) {
	if front != nil && front.Letter != nil {
		r.Letter = front.Letter
	} else {
		r.Front = front
	}
}

// frontsOf reads the front rows that other rows wait for, by ID.
func (d *database) frontsOf(q *sqldb.Tx, lanes map[int64]queued.LaneState) map[int64]*Retry {
	t := d.queueTable()
	var wanted []position
	for id, lane := range lanes {
		if lane.Front != id {
			wanted = append(wanted, position{id: lane.Front, source: t.source})
		}
	}

	fronts := make(map[int64]*Retry)
	t.each(q, wanted, 0, func(row outboxrow.Waiting) {
		front := d.newRetry(row, nil)
		fronts[row.ID] = &front
	})

	return fronts
}

// OpenRetry returns one retry with its metadata and body. The error has ErrGone if there is no such retry.
func OpenRetry(ctx context.Context, s *system.System, ref Ref, detail Detail) (r Retry, err error) {
	d, err := databaseOf(ctx, s, ref)
	if err != nil {
		return r, err
	}
	t, exists := d.tableOfRetry(ref)
	if !exists {
		return r, retryGone(ref)
	}

	var found bool
	err = d.db.Read(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		var row outboxrow.Waiting
		row, found = d.retryRow(q, t, ref, detail.BodyBytes)
		if found {
			r = d.withLanes(q, []outboxrow.Waiting{row}, &detail, system.RowLimit)[row.ID]
		}
	})
	if err == nil && !found {
		return r, retryGone(ref)
	}

	return r, d.Explained(err)
}

func (d *database) tableOfRetry(ref Ref) (t table, exists bool) {
	if ref.InOutbox && d.later != nil {
		return d.laterTable(), true
	}

	return d.queueTable(), d.hasQueues && !ref.InOutbox
}

// retryRow returns neither a timer nor a dead letter.
func (d *database) retryRow(q *sqldb.Tx, t table, ref Ref, bodyBytes int) (row outboxrow.Waiting, found bool) {
	row, found = t.one(q, ref.ID, bodyBytes)
	if ref.InOutbox {
		return row, found && row.Name == outboxrow.RetryName
	}

	return row, found && row.Letter == 0 && !d.hasDeadLetters(outboxrow.Decode(row.Topic))
}
