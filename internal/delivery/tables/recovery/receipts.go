package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// flushAfter gathers receipts, and flushAgain follows a failure.
	flushAfter, flushAgain = 200 * time.Millisecond, 5 * time.Second
	// flushTries: after so many failures in a row, the pool was probably closed.
	flushTries = 60
	// maxPending limits the memory. Further receipts are dropped.
	maxPending = 50_000
	// receiptRows is the size of one statement.
	receiptRows = 500
	// purgeEvery is how often a process that writes receipts looks for old ones.
	purgeEvery = time.Hour
)

// Receipt says what became of an event at a consumer, where the claims cannot. It is written after the fact, and may be
// lost: then the event only looks missing, and its replay is a duplicate.
type Receipt struct {
	// Key is the stored key that the consumer gave it, or "".
	Key string
	// Skipped: it was acknowledged without a claim.
	Skipped bool
	// RetryAt is when its latest delayed retry is due, or zero. It is also set when the message becomes a dead letter, and
	// when a held one goes back to its queue.
	RetryAt time.Time
	// FailedAt is when RetryAt was written. Only Receipts sets it.
	FailedAt time.Time
}

// Receipts returns those of a consumer with these present and former names, by event ID. IDs are in the form of
// inbox.StoredKey.
func (s *Store) Receipts(ctx context.Context, names, eventIDs []string) (map[string]Receipt, error) {
	found := make(map[string]Receipt)
	if len(eventIDs) == 0 {
		return found, nil
	}

	err := s.DB.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var id string
			var r Receipt
			scan(&id, &r.Key, &r.Skipped, sqldb.Micros{Into: &r.RetryAt}, sqldb.Micros{Into: &r.FailedAt})
			found[id] = r
		}, "SELECT event_id, message_key, skipped, "+q.Time("retry_at")+
			", CASE WHEN retry_at IS NOT NULL THEN "+q.Time("noted_at")+" END"+
			" FROM sekali_receipts WHERE consumer IN ? AND event_id IN ? ORDER BY noted_at", names, eventIDs)
	})

	return found, err
}

// Retrying returns the IDs of a consumer's events whose latest retry is due after a time.
func (s *Store) Retrying(ctx context.Context, names []string, after time.Time) (ids []string, err error) {
	err = s.DB.Read(ctx, func(q *sqldb.Tx) {
		ids = sqldb.Column[string](q,
			"SELECT event_id FROM sekali_receipts WHERE consumer IN ? AND retry_at > ?", names, after)
	})

	return ids, err
}

// receipts are those that a process has yet to write.
type receipts struct {
	mu      sync.Mutex
	pending map[receiptID]Receipt
	timer   *time.Timer // nil unless a flush is scheduled
	dropped int
	failed  int // flushes in a row
	purgeAt time.Time

	callerPurges bool // purgeAt does not apply

	flushing sqldb.Mutex // so that a later outcome is written later
}

type receiptID struct{ consumer, event string }

// Note replaces the receipt of an event, soon. It never waits for the database. An empty Key keeps the earlier one.
func (l *Link) Note(consumer, eventID string, r Receipt) {
	if !l.follows() {
		return
	}

	wait := flushAfter
	if known, _ := l.Known(); known.Phase == Replay { // the next window waits for the receipt
		wait = 0
	}

	b, id := &l.receipts, receiptID{consumer, eventID}
	b.mu.Lock()
	defer b.mu.Unlock()

	r.Key = cmp.Or(r.Key, b.pending[id].Key)
	l.put(id, r, wait)
}

// put adds a pending receipt. The caller holds mu.
func (l *Link) put(id receiptID, r Receipt, wait time.Duration) {
	b := &l.receipts
	if b.pending == nil {
		b.pending = make(map[receiptID]Receipt)
	}
	if _, replaces := b.pending[id]; !replaces && len(b.pending) >= maxPending {
		b.dropped++
		return
	}

	if b.pending[id] = r; b.timer == nil {
		b.timer = time.AfterFunc(wait, l.flushAndPurge)
	}
}

func (l *Link) flushAndPurge() {
	ctx, b := context.Background(), &l.receipts
	l.flush(ctx, true)

	b.mu.Lock()
	due := time.Now().After(b.purgeAt) && b.failed == 0 && !b.callerPurges
	if due {
		b.purgeAt = time.Now().Add(purgeEvery)
	}
	b.mu.Unlock()

	if due { // the claims may be purged by another program
		err := l.PurgeReceipts(ctx)
		l.Job(history.Receipts, "purge").Report(ctx, err, 2*purgeEvery)
		if err != nil {
			l.Logger.WarnContext(ctx, "old receipts stay for now", "err", err)
		}
	}
}

// Flush writes the pending receipts at a shutdown. It waits until ctx ends at most. l may be nil.
func (l *Link) Flush(ctx context.Context) {
	if !l.On() {
		return
	}

	done := make(chan struct{})
	go func() { defer close(done); l.flush(ctx, false) }()
	select {
	case <-done:
	case <-ctx.Done():
	}
}

func (l *Link) flush(ctx context.Context, again bool) {
	b := &l.receipts
	b.flushing.Lock()
	defer b.flushing.Unlock()

	b.mu.Lock()
	if b.timer != nil {
		b.timer.Stop()
	}
	taken, dropped := b.pending, b.dropped
	b.pending, b.timer, b.dropped = nil, nil, 0
	b.mu.Unlock()
	if len(taken) == 0 {
		return
	}

	store, err := l.Store(ctx)
	if err == nil {
		err = store.writeReceipts(ctx, taken)
	}
	l.Job(history.Receipts, "write").Report(ctx, err, history.Soon)

	b.mu.Lock()
	defer b.mu.Unlock()
	if b.failed++; err == nil {
		b.failed = 0
	}
	if dropped > 0 || b.failed == 1 {
		l.Logger.WarnContext(ctx, "receipts are not written, so sekali reconcile may list their messages as missing; "+
			"a replay of them is safe", "dropped", dropped, "waiting", len(taken), "err", err)
	}
	for id, r := range taken {
		if _, replaced := b.pending[id]; !replaced && again && b.failed < flushTries {
			l.put(id, r, flushAgain)
		}
	}
}

// writeReceipts removes from all those that it has written.
func (s *Store) writeReceipts(ctx context.Context, all map[receiptID]Receipt) error {
	const row = "(?, ?, ?, ?, ?, now())"
	replace := " ON CONFLICT (consumer, event_id) DO UPDATE SET skipped = excluded.skipped, retry_at = excluded.retry_at, " +
		"noted_at = excluded.noted_at, message_key = coalesce(nullif(excluded.message_key, ''), sekali_receipts.message_key)"
	if s.DB.MySQL() {
		replace = " ON DUPLICATE KEY UPDATE skipped = VALUES(skipped), retry_at = VALUES(retry_at), " +
			"noted_at = VALUES(noted_at), message_key = coalesce(nullif(VALUES(message_key), ''), message_key)"
	}

	sorted := slices.SortedFunc(maps.Keys(all), func(a, b receiptID) int { // against deadlocks
		return cmp.Or(cmp.Compare(a.consumer, b.consumer), cmp.Compare(a.event, b.event))
	})
	for ids := range slices.Chunk(sorted, receiptRows) {
		var args []any
		for _, id := range ids {
			r := all[id]
			var retry any = r.RetryAt
			if !r.RetryAt.IsZero() {
				retry = time.Until(r.RetryAt) // by the database's clock
			}
			args = append(args, id.consumer, id.event, r.Key, r.Skipped, retry)
		}

		err := s.DB.Write(ctx, func(q *sqldb.Tx) error {
			q.Exec("INSERT INTO sekali_receipts (consumer, event_id, message_key, skipped, retry_at, noted_at) VALUES "+
				row+strings.Repeat(", "+row, len(ids)-1)+replace, args...)
			return nil
		})
		if err != nil {
			return err
		}
		for _, id := range ids {
			delete(all, id)
		}
	}

	return nil
}

// LeaveReceiptsToCaller ends this process's hourly purge of receipts, for a caller that calls PurgeReceipts after each
// purge of claims. l may be nil.
func (l *Link) LeaveReceiptsToCaller() {
	if !l.On() {
		return
	}

	l.receipts.mu.Lock()
	defer l.receipts.mu.Unlock()

	l.receipts.callerPurges = true
}

// PurgeReceipts deletes the receipts that are older than the horizons of this process's consumers. What was sent before
// a horizon cannot be reconciled. l may be nil.
func (l *Link) PurgeReceipts(ctx context.Context) (err error) {
	if !l.On() {
		return nil
	}

	consumers := make(map[string]*registered)
	for name, found := range l.consumers.Range {
		if c, ok := found.(*registered); ok {
			consumers[fmt.Sprint(name)] = c
		}
	}
	for _, name := range slices.Sorted(maps.Keys(consumers)) {
		err = errors.Join(err, l.purgeReceipts(ctx, name, consumers[name]))
	}
	if err != nil {
		return fmt.Errorf("delete old receipts: %w", err)
	}

	return nil
}

func (l *Link) purgeReceipts(ctx context.Context, name string, c *registered) error {
	store, err := l.Store(ctx)
	if err != nil {
		return err
	}
	row, found, err := c.inbox.Consumer(ctx, name)
	if err != nil || !found || c.purged.Load() == row.Horizon.UnixMicro() {
		return err
	}

	for _, consumer := range namesOf(row) {
		if err := store.deleteReceipts(ctx, consumer, row.Horizon); err != nil {
			return err
		}
	}
	c.purged.Store(row.Horizon.UnixMicro())

	return nil
}

// deleteReceipts walks along the primary key in short transactions, so the table needs no second index.
func (s *Store) deleteReceipts(ctx context.Context, consumer string, before time.Time) error {
	const old = "noted_at < ? AND (retry_at IS NULL OR retry_at < ?)"
	for after, rows := "", receiptRows; rows == receiptRows; {
		var ids []string
		err := s.DB.Read(ctx, func(q *sqldb.Tx) {
			rows = 0
			q.Each(func(scan func(...any)) {
				var isOld bool
				if scan(&after, &isOld); isOld {
					ids = append(ids, after)
				}
				rows++
			}, "SELECT event_id, "+old+" FROM sekali_receipts WHERE consumer = ? AND event_id > ? ORDER BY event_id LIMIT ?",
				before, before, consumer, after, receiptRows)
		})
		if err == nil && len(ids) > 0 {
			err = s.DB.Write(ctx, func(q *sqldb.Tx) error {
				q.Exec("DELETE FROM sekali_receipts WHERE consumer = ? AND event_id IN ? AND "+old, consumer, ids, before, before)
				return nil
			})
		}
		if err != nil {
			return err
		}
	}

	return nil
}
