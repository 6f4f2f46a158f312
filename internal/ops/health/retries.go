package health

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// retrySample is how many of a queue's retries are read for their errors. Those that are due last are the oldest.
const retrySample = 200

// countRetryQueues takes over what RabbitMQ has counted.
func (h *Health) countRetryQueues() {
	for i, q := range h.Queues {
		if q.Broker != nil && !q.Broker.RetriesUnknown {
			h.Queues[i].Retries = queues.Retries{Known: true, Count: int64(q.Broker.Retrying)}
		}
	}
}

// retryReading is what one database has of retries and private queues. It never changes.
type retryReading struct {
	at      time.Time
	retries map[wire.QueueID]queues.Retries
	// inOutbox has the retries that wait among the timers, by the queue's name: those rows have no host.
	inOutbox map[string]queues.Retries
	tables   []tableQueue
	// outboxPartial says that not all retries in the outbox were read. The others can belong to any queue.
	outboxPartial bool
}

// of returns the retries of a queue, in the table and in the outbox.
func (r retryReading) of(queue wire.QueueID) queues.Retries {
	if all, inTable := r.retries[queue]; inTable {
		return all
	}

	return r.inOutbox[queue.Name]
}

func (r retryReading) partial() bool {
	return r.outboxPartial || slices.ContainsFunc(r.tables, func(t tableQueue) bool { return t.Partial })
}

// scanRetries reads the retries in table sekali_queued and in the outbox. The limit 0 means all rows.
func scanRetries(ctx context.Context, d system.Database, limit int) (retryReading, error) {
	hasTable, err := queued.Beside(ctx, d.Link.Outbox)
	if err != nil {
		return retryReading{}, err
	}

	found := retryReading{retries: make(map[wire.QueueID]queues.Retries), inOutbox: make(map[string]queues.Retries)}
	err = d.Link.Outbox.Read(ctx, func(q *sqldb.Tx) {
		// It comes first, because package queued sets hints for the planner.
		found.outboxPartial = addOutboxRetries(q, found.inOutbox, limit)
		if hasTable {
			found.tables = readTableQueues(q, d, limit)
		}
		for _, t := range found.tables {
			if t.Retries == 0 {
				continue
			}
			r := found.of(t.id())
			r.Errors = slices.Clone(r.Errors) // a queue of this name on another host may start from them, too
			r.Count += t.Retries
			t.LastRetries(q, retrySample, func(metadata string, failed time.Time) { addRetry(&r, metadata, failed) })
			found.retries[t.id()] = r
		}
	})
	for _, r := range found.retries {
		slices.SortStableFunc(r.Errors, mostFrequent)
	}
	for _, r := range found.inOutbox {
		slices.SortStableFunc(r.Errors, mostFrequent)
	}
	found.at = time.Now()

	return found, err
}

// addOutboxRetries adds the retries that wait among the timers, and reports whether it has stopped at the limit.
func addOutboxRetries(q *sqldb.Tx, byQueue map[string]queues.Retries, limit int) (partial bool) {
	const index = "sekali_outbox_later_name"
	table := "sekali_outbox_later"
	if limit > 0 && q.MySQL() { // or it may scan all timers first
		table += " FORCE INDEX (" + index + ")"
	}
	rows := "SELECT topic, metadata, created_at, send_at FROM " + table + " WHERE name = ?"
	if limit > 0 {
		q.PreferIndexes()
		rows += fmt.Sprint(" LIMIT ", limit)
	}
	from := " FROM (" + rows + ") AS retries"

	var total int
	counts := make(map[string]int64)
	q.Each(func(scan func(...any)) {
		var topic string
		var read int
		var failed int64
		scan(&topic, &read, &failed)
		total += read
		if failed > 0 {
			counts[topic] = failed
		}
	}, "SELECT topic, count(*), count(CASE WHEN "+queued.IsRetry+" THEN 1 END)"+from+" GROUP BY topic", outboxrow.RetryName)

	for topic, n := range counts {
		r := byQueue[outboxrow.Decode(topic)]
		r.Count += n
		q.Each(func(scan func(...any)) {
			var metadata string
			var failed time.Time
			scan(&metadata, sqldb.Micros{Into: &failed})
			addRetry(&r, metadata, failed)
		}, "SELECT metadata, "+q.Time("created_at")+from+" WHERE "+queued.IsRetry+" AND topic = ? ORDER BY send_at DESC LIMIT ?",
			outboxrow.RetryName, topic, retrySample)
		byQueue[outboxrow.Decode(topic)] = r
	}

	return limit > 0 && total >= limit
}

// readRetries adds the retries that wait in a database, as they do for all other brokers. The memory can be nil.
func (h *Health) readRetries(ctx context.Context, d system.Database, memory *Memory) error {
	if d.Link == nil || d.Link.Outbox == nil {
		return nil
	}

	found, err := memory.retriesOf(d.Name, func() (retryReading, error) { return scanRetries(ctx, d, h.rowLimit) })
	if err != nil {
		return err
	}
	if found.partial() {
		h.notePartial(d.Name, "retries and stored messages")
	}
	if d.Inbox != nil {
		h.tableQueues = append(h.tableQueues, found.tables...)
	}

	for i := range h.Queues {
		q := &h.Queues[i]
		if q.Consumer == "" || d.Inbox != nil && q.Inbox != d.Name { // without an inbox, it can be anyone's outbox
			continue
		}
		if r := found.of(q.ID()); r.Count > 0 {
			q.Retries.Count += r.Count
			q.Retries.Since = r.Since
			q.Retries.Errors = r.Errors
		}
		for _, t := range h.tableQueues {
			if t.belongsTo(*q) {
				h.addStored(q, t)
			}
		}
		q.Stored.NoLetters = q.Inbox == d.Name && !slices.ContainsFunc(found.tables, func(t tableQueue) bool {
			return t.hasLettersOf(*q)
		})
		q.Retries.Known = q.Retries.Known || !queues.TraitsOf(q.Status).RetryQueues

		if slices.ContainsFunc(found.tables, func(t tableQueue) bool { return t.Partial && t.id() == q.ID() }) {
			q.Stored.Partial = true
		}
		if q.Stored.Partial || found.outboxPartial {
			q.Retries.Partial = true
		}
		q.Retries.Known = q.Retries.Known && !q.Retries.Partial
	}

	return nil
}

// formerQueue returns the queue that a consumer has left within a day, as far as the latest changes tell.
func formerQueue(actions []driver.Action, consumer string, now time.Time) string {
	for _, a := range actions {
		if a.Action == audit.ActionQueue && a.Consumer == consumer && now.Sub(a.At) < 24*time.Hour {
			return audit.ParseChange(a.Detail).From
		}
	}

	return ""
}

// noteUncounted adds a caveat for the retries that neither a broker nor an outbox has told.
func (h *Health) noteUncounted() {
	for _, q := range h.Queues {
		uncounted := !q.Retries.Known && !q.Retries.Partial
		if q.Consumer != "" && q.Broker != nil && uncounted && len(h.Unknown) == 0 {
			h.caveatf(q.Inbox, "the retries of %s: they wait in the outbox of its service, which was not given: add "+
				"that service's database, in the CLI with --inbox", q.Label())
		}
	}
}

// addRetry notes the error and the first failure of one row.
func addRetry(r *queues.Retries, metadata string, failed time.Time) {
	stored, _ := url.ParseQuery(metadata)
	first, err := time.Parse(time.RFC3339Nano, stored.Get(wire.HeaderFirstFailure))
	if err != nil {
		first = failed
	}
	if r.Since.IsZero() || first.Before(r.Since) {
		r.Since = first
	}

	example := secret.Mask(stored.Get(wire.HeaderLastError))
	if example == "" { // the row must not outnumber the rows that name a cause
		return
	}

	text := errorkind.Error(example, stored.Get(outboxrow.RetryKey))
	i := slices.IndexFunc(r.Errors, history.Failure{Text: text, Example: example}.SameError)
	if i < 0 {
		i, r.Errors = len(r.Errors), append(r.Errors, history.Failure{Text: text, Example: example, First: first})
	}

	f := &r.Errors[i]
	if f.Count > 0 { // it stands for several keys
		f.Example = errortext.Failure(f.Example).WithoutClaim()
		f.Varies = f.Varies || f.Example != errortext.Failure(example).WithoutClaim()
	}
	if f.Count, f.Last = f.Count+1, times.Later(f.Last, failed); first.Before(f.First) {
		f.First = first
	}
}
