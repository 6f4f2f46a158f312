package procedure

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	table "github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// windowRecords limits one window of a rereader.
const windowRecords = 500

// rereader copies records from Kafka into the table sekali_queued, in the order of their times, and moves the positions
// in the same transactions. The table keeps the order of each key. A window ends where the topic changes, and is handled
// before the next window, so that an answer does not overtake its cause.
type rereader struct {
	cursors []*cursor
	// audits has the audit log of each database that has cursors.
	audits map[*database]*recovery.Audit
	// isLost reports whether a record is a lost event of a restored handler.
	isLost headerTest
	failed *failures
}

// reread replays Kafka's records to some databases, and returns how many. It calls after whenever the records up to a
// time are handled, and stops with its error. The next run continues at the stored positions.
func reread(
	ctx context.Context, s step, in incident, all databases, failed *failures, after func(reached time.Time) error,
) (int64, error) {
	r, err := newRereader(ctx, in, all, failed)
	if err != nil || len(r.cursors) == 0 {
		return 0, err
	}

	var replayed int64
	var w recordWindow
	said := time.Now()
	for {
		if !in.config.skips(stepReplay) {
			if err := r.awaitWindow(ctx, s); err != nil { // the first round waits for the backup's rows
				return 0, err
			}
		}
		if err := after(w.reached); err != nil {
			return 0, err
		}

		if w, err = r.takeWindow(ctx, in.config.Window); err != nil {
			return 0, err
		}
		if len(w.records) == 0 {
			return replayed, r.finish(ctx)
		}
		for c, records := range w.records {
			if err := r.store(ctx, c, records, records[len(records)-1].Offset+1); err != nil {
				return 0, err
			}
			for _, record := range records {
				if !r.isLost(record.Message.Metadata) {
					replayed++
				}
			}
		}

		if time.Since(said) > sayEvery {
			s.printf(Waiting, "%s read again, up to %s.", advice.Plural(replayed, "record"), times.Stamp(w.reached))
			said = time.Now()
		}
	}
}

// newRereader opens the partitions, and writes their offsets to the audit log.
func newRereader(ctx context.Context, in incident, all databases, failed *failures) (r *rereader, err error) {
	r = &rereader{
		audits: make(map[*database]*recovery.Audit),
		isLost: func(message.Metadata) bool { return false },
		failed: failed,
	}
	for _, d := range all {
		cursors, err := openCursors(ctx, in, d)
		if err != nil {
			return nil, err
		}
		if len(cursors) == 0 {
			continue
		}
		r.cursors = append(r.cursors, cursors...)

		if r.audits[d], err = recovery.OpenAudit(ctx, d.Pool); err != nil {
			return nil, d.failed(err)
		}
		if err := recordOffsets(ctx, r.audits[d], cursors, in.config.Note); err != nil {
			return nil, d.failed(err)
		}
	}

	if len(r.cursors) > 0 && len(in.restored.withConsumers()) > 0 {
		r.isLost, err = lostEventTest(ctx, in)
	}

	return r, err
}

func recordOffsets(ctx context.Context, log *recovery.Audit, cursors []*cursor, note inbox.Note) error {
	for _, c := range cursors {
		if c.Next == c.Found.End && c.loss == "" {
			continue
		}

		detail := cmp.Or(c.loss, fmt.Sprintf("partition %d of topic %q, offsets %d to %d",
			c.Position.Partition, c.Topic, c.Next, c.Found.End-1))
		if err := log.Record(ctx, note, audit.ActionReread, c.Consumer.Name, detail); err != nil {
			return err
		}
	}

	return nil
}

// recordWindow has records that may run together.
type recordWindow struct {
	records map[*cursor][]offsets.Record
	// reached is the latest time among them.
	reached time.Time
}

// takeWindow takes the oldest records from the cursors. Records of several topics share a window only within width.
func (r *rereader) takeWindow(ctx context.Context, width time.Duration) (recordWindow, error) {
	type lane struct {
		db         *database
		queue, key string
	}
	partitionOf := make(map[lane]*cursor)

	w := recordWindow{records: make(map[*cursor][]offsets.Record)}
	var topic string // of the first record that runs
	var end time.Time
	size := 0
	for rows := 0; rows < windowRecords && size < windowBytes; rows++ {
		c, err := r.oldest(ctx)
		if err != nil || c == nil {
			return w, err
		}

		record := c.page[0]
		key := lane{c.db, c.Queue, record.Lane}
		partitionOf[key] = cmp.Or(partitionOf[key], c)

		switch {
		case record.Lane != "" && partitionOf[key] != c:
			// A window is stored by partition, so it ends where a key changes its partition, as after some were added.
			return w, nil
		case r.isLost(record.Message.Metadata): // it does not run now, so its topic does not matter
		case topic == "":
			topic = c.Topic
			end = record.Time.Add(width)
		case topic != c.Topic && (width == 0 || record.Time.After(end)):
			return w, nil
		}

		c.page = c.page[1:]
		w.records[c] = append(w.records[c], record)
		w.reached = times.Later(w.reached, record.Time)
		size += len(record.Message.Payload)
	}

	return w, nil
}

// oldest returns the cursor with the oldest next record, or nil at the end.
func (r *rereader) oldest(ctx context.Context) (oldest *cursor, err error) {
	for _, c := range r.cursors {
		if err := c.fill(ctx); err != nil {
			return nil, err
		}
		if len(c.page) > 0 && (oldest == nil || c.page[0].Time.Before(oldest.page[0].Time)) {
			oldest = c
		}
	}

	return oldest, nil
}

// store adds records to the consumer's queue, and moves its position to next, in one transaction. A service that is not
// on hold may move the position meanwhile. store then tries again, without the records that the position has passed.
func (r *rereader) store(ctx context.Context, c *cursor, records []offsets.Record, next int64) error {
	queue := queueOf(c.db, c.Partition)

	for saved := false; !saved; {
		err := c.db.Link.Outbox.Write(ctx, func(q *sqldb.Tx) error {
			p := storedPosition(c, offsets.OfQueue(q, c.Broker, c.Queue))
			passed := p.Next
			p.Next = max(passed, next)
			p.Reached = p.Reached.With(c.Reached.Epoch, min(c.Reached.Until, next))
			if p.Next >= c.Found.End { // the service may read the partition again
				p.Stopped = ""
				p.Found = offsets.Found{}
			}

			saved = offsets.Save(q, p)
			for _, record := range records {
				if saved && record.Offset >= passed && !p.Settled.Has(record.Offset, record.Key, record.Stamp) {
					queue.Append(q, r.rowOf(c, record))
				}
			}
			return nil
		})
		if err != nil {
			return c.db.failed(err)
		}
	}
	c.loss = "" // the stored position is valid again

	return nil
}

// storedPosition returns the cursor's row. If there is none, or Kafka no longer has the row's offset, it returns a
// replacement that has passed no record.
func storedPosition(c *cursor, rows []offsets.Position) offsets.Position {
	p := c.Position
	p.Next = 0
	p.Found = offsets.Found{}

	for _, row := range filter(rows, c.reads) {
		if c.loss == "" {
			return row
		}
		p.Version = row.Version
	}

	return p
}

// rowOf marks a record as repeated work. A lost event stays a live message instead, because its handler publishes it
// again: see withholdOriginals.
func (r *rereader) rowOf(c *cursor, record offsets.Record) table.Row {
	msg := record.Message.Copy()
	msg.Metadata[wire.HeaderQueue] = c.Queue
	msg.Metadata[wire.HeaderRoutingKey] = c.Topic
	if r.isLost(msg.Metadata) {
		return table.Row{Message: msg}
	}

	msg.Metadata[wire.HeaderReplay] = wire.Reread
	if _, dated := wire.ParseFirstTime(msg.Metadata[wire.HeaderFirstTime]); !dated {
		first := times.Earlier(record.Time, c.db.restore.At) // its producer's clock may be ahead
		msg.Metadata[wire.HeaderFirstTime] = wire.FormatFirstTime(first)
	}

	return table.Row{Message: msg, Lane: record.Lane}
}

// finish moves the positions past the last offsets, which may have had no records.
func (r *rereader) finish(ctx context.Context) error {
	for _, c := range r.cursors {
		if err := r.store(ctx, c, nil, c.Found.End); err != nil {
			return err
		}
	}

	return nil
}

// awaitWindow waits until the copied records are handled, or are overtaken.
func (r *rereader) awaitWindow(ctx context.Context, s step) error {
	err := s.await(ctx, replayRisk, func(ctx context.Context) (advice.Text, error) {
		for d := range r.audits {
			for _, p := range d.kafkaConsumers {
				if pending, err := r.poll(ctx, d, p); pending != nil || err != nil {
					return pending, d.failed(err)
				}
			}
		}
		return nil, nil
	})
	recordErr := r.failed.record(ctx) // also after an error

	return cmp.Or(err, recordErr)
}

// poll looks at the first copied record of each of a consumer's lanes. It returns nil if none is worth waiting for.
func (r *rereader) poll(ctx context.Context, d *database, p queues.Partition) (advice.Text, error) {
	fronts, err := queueOf(d, p).RereadFronts(ctx)
	fronts = slices.DeleteFunc(fronts, func(f table.Front) bool { return r.goesOnAfter(d, p.Consumer.Name, f) })
	if err != nil || len(fronts) == 0 {
		return nil, err
	}

	why, err := whyNotRunning(ctx, d.Database, p.Consumer.Name, time.Time{})
	if why == nil {
		why = advice.Textf("is at work, or waits for a retry or a call: see %s", advice.Status)
	}

	return advice.Textf("%s has yet to handle at least %s. It %s",
		p.Consumer.Name, advice.Plural(len(fronts), "record"), why), err
}

// goesOnAfter is failures.goesOnAfter for a record.
func (r *rereader) goesOnAfter(d *database, consumer string, f table.Front) bool {
	id := consumerEvent{d.Name, consumer, f.Key}
	switch {
	case f.Wait == 0 || !f.Failed:
		return false
	case r.failed.overtaken[id]:
		return true
	case f.Stored.Before(d.restore.At): // a retry of the backup, which was not due in the lost period, either
		return true
	}

	site := &reconcile.Site{Database: d.Database, Audit: r.audits[d]}

	return r.failed.overtake(id, site, time.Now(), time.Now().Add(f.Wait))
}
