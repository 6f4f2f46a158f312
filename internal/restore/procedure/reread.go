package procedure

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/queues"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/offsets"
	table "github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// windowRecords limits one window of a rereader.
const windowRecords = 500

// rereader copies records from Kafka into table sekali_queued, in the order of their times, and moves the positions in
// the same transactions. The table keeps the order of each key. A window ends where the topic changes, and is handled
// before the next window, so that an answer does not overtake its cause.
type rereader struct {
	*recoverer

	cursors []*logCursor
	audits  map[*restored]*recovery.Audit
	// isLost reports whether a restored handler has published an event in the lost period.
	isLost func(message.Metadata) bool
}

// reread returns how many records it has replayed. after runs when the records until a time are handled.
func (r *recoverer) reread(ctx context.Context, all []*restored, after func(time.Time) error) (n int64, err error) {
	rr, err := r.newRereader(ctx, all)
	if err != nil || len(rr.cursors) == 0 {
		return 0, err
	}

	window := make(map[*logCursor][]offsets.Record)
	for reached, said := (time.Time{}), time.Now(); ; { // the first round waits for the backup's rows
		if !slices.Contains(r.Skip, r.step) {
			if err := rr.awaitWindow(ctx); err != nil {
				return n, err
			}
		}
		if err := after(reached); err != nil {
			return n, err
		}

		if reached, err = rr.take(ctx, window); err != nil {
			return n, err
		}
		if len(window) == 0 {
			return n, rr.finish(ctx)
		}
		for c, records := range window {
			if err := rr.store(ctx, c, records, records[len(records)-1].Offset+1); err != nil {
				return n, err
			}
			lost := func(o offsets.Record) bool { return rr.isLost(o.Message.Metadata) }
			n += int64(len(slices.DeleteFunc(records, lost)))
		}

		if time.Since(said) > sayEvery {
			r.reportf(Waiting, "%s read again, up to %s.", advice.Plural(n, "record"), times.Stamp(reached))
			said = time.Now()
		}
	}
}

func (r *recoverer) newRereader(ctx context.Context, all []*restored) (rr *rereader, err error) {
	rr = &rereader{
		recoverer: r, audits: make(map[*restored]*recovery.Audit), isLost: func(message.Metadata) bool { return false },
	}
	for _, d := range all {
		cursors, err := r.openLogs(ctx, d)
		if err != nil {
			return nil, err
		}
		if rr.cursors = append(rr.cursors, cursors...); len(cursors) == 0 {
			continue
		}

		if rr.audits[d], err = recovery.OpenAudit(ctx, d.Pool); err != nil {
			return nil, d.failed(err)
		}
		if err := rr.record(ctx, cursors); err != nil {
			return nil, d.failed(err)
		}
	}

	if len(rr.cursors) > 0 && len(r.withConsumers()) > 0 {
		rr.isLost, err = r.lostEvents(ctx)
	}

	return rr, err
}

// record adds the offsets to the audit log.
func (r *rereader) record(ctx context.Context, cursors []*logCursor) error {
	for _, c := range cursors {
		if c.Next == c.Found.End && c.loss == "" {
			continue
		}
		detail := cmp.Or(c.loss, fmt.Sprintf("partition %d of topic %q, offsets %d to %d",
			c.Position.Partition, c.Topic, c.Next, c.Found.End-1))
		err := r.audits[c.site].Record(ctx, r.Note.Who, r.Note.Why, audit.ActionReread, c.Consumer.Name, detail)
		if err != nil {
			return err
		}
	}

	return nil
}

// take replaces the records of the window, and returns the latest time among them.
func (r *rereader) take(ctx context.Context, window map[*logCursor][]offsets.Record) (reached time.Time, err error) {
	var topic string
	var end time.Time
	clear(window)

	// A window is stored by partition, so it ends where a key moves to another partition, as after some were added.
	type lane struct {
		site       *restored
		queue, key string
	}
	homes := make(map[lane]*logCursor)

	for rows, bytes := 0, 0; rows < windowRecords && bytes < replay.AheadBytes; rows++ {
		c, err := r.oldest(ctx)
		if c == nil {
			return reached, err
		}

		record := c.page[0]
		key := lane{c.site, c.Queue, record.Lane}
		switch homes[key] = cmp.Or(homes[key], c); {
		case record.Lane != "" && homes[key] != c:
			return reached, nil
		case r.isLost(record.Message.Metadata): // it does not run now
		case topic == "":
			topic, end = c.Topic, record.Time.Add(r.Window)
		case topic != c.Topic && (r.Window == 0 || record.Time.After(end)):
			return reached, nil
		}
		window[c], c.page = append(window[c], record), c.page[1:]
		reached, bytes = times.Later(reached, record.Time), bytes+len(record.Message.Payload)
	}

	return reached, nil
}

// oldest returns the cursor with the oldest next record, or nil at the end.
func (r *rereader) oldest(ctx context.Context) (oldest *logCursor, err error) {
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

// store adds records to the consumer's queue, and moves its position to next. It leaves out the records that the
// position has passed meanwhile, as under a service that no recovery can hold.
func (r *rereader) store(ctx context.Context, c *logCursor, records []offsets.Record, next int64) error {
	queue := tableOf(c.site, c.Partition)

	for saved := false; !saved; {
		err := c.site.Link.Outbox.Write(ctx, func(q *sqldb.Tx) error {
			p := c.Position
			p.Next, p.Found = 0, offsets.Found{}
			for _, row := range offsets.OfQueue(q, c.Broker, c.Queue) {
				if c.reads(row) && c.loss == "" {
					p = row
				} else if c.reads(row) {
					p.Version = row.Version
				}
			}

			passed := p.Next
			if p.Next = max(passed, next); p.Next >= c.Found.End {
				p.Stopped, p.Found = "", offsets.Found{}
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
			return c.site.failed(err)
		}
	}
	c.loss = ""

	return nil
}

// rowOf marks a record as repeated work. A lost event stays a live message instead, because its handler publishes it
// again: see withholdOriginals.
func (r *rereader) rowOf(c *logCursor, record offsets.Record) table.Row {
	msg := record.Message.Copy()
	msg.Metadata[wire.HeaderQueue], msg.Metadata[wire.HeaderRoutingKey] = c.Queue, c.Topic
	if r.isLost(msg.Metadata) {
		return table.Row{Message: msg}
	}

	msg.Metadata[wire.HeaderReplay] = wire.Reread
	if _, dated := wire.ParseFirstTime(msg.Metadata[wire.HeaderFirstTime]); !dated { // its producer's clock may be ahead
		first := slices.MinFunc([]time.Time{record.Time, c.site.restore.At}, time.Time.Compare)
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

// awaitWindow waits until the copied records are handled, or are overtaken by the rule of failures.letsPass.
func (r *rereader) awaitWindow(ctx context.Context) error {
	err := r.await(ctx, replayRisk, func(ctx context.Context) (advice.Text, error) {
		for d := range r.audits {
			for _, p := range d.logs {
				if pending, err := r.unfinishedIn(ctx, d, p); pending != nil || err != nil {
					return pending, d.failed(err)
				}
			}
		}
		return nil, nil
	})

	return cmp.Or(err, r.recordOvertaken(ctx))
}

func (r *rereader) unfinishedIn(ctx context.Context, d *restored, p queues.Partition) (advice.Text, error) {
	fronts, err := tableOf(d, p).RereadFronts(ctx)
	fronts = slices.DeleteFunc(fronts, func(f table.Front) bool {
		id := consumerEvent{d.Name, p.Consumer.Name, f.Key}
		switch {
		case f.Wait == 0 || !f.Failed:
			return false
		case r.failures.overtaken[id], f.Stored.Before(d.restore.At): // the lost database had not retried it, either
			return true
		}
		return r.failures.overtakes(id, &reconcile.Site{Database: d.Database, Audit: r.audits[d]}, time.Now(), time.Now().Add(f.Wait))
	})
	if err != nil || len(fronts) == 0 {
		return nil, err
	}

	why, err := r.notRunning(ctx, d.Name, p.Consumer.Name, time.Time{})
	if why == nil {
		why = advice.Textf("is at work, or waits for a retry or a call: see %s", advice.Status)
	}

	return advice.Textf("%s has yet to handle at least %s. It %s",
		p.Consumer.Name, advice.Plural(len(fronts), "record"), why), err
}
