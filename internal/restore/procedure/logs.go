package procedure

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/queues"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/offsets"
	table "github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Kafka still has the records that a restored consumer lacks, also from foreign producers. So it needs no
// kept messages. The recovery reads its partitions from the backup's positions to their ends, because the lost database
// may have handled records after the group's last commit.

// logCursor reads one partition for one consumer. Next follows the page, and Found has the bounds of the partition.
type logCursor struct {
	queues.Partition

	site *restored
	log  offsets.Log
	page []offsets.Record
	// loss says which records Kafka no longer has, or is empty.
	loss string
}

func tableOf(d *restored, p queues.Partition) table.Queue {
	return table.NewQueue(d.Link.Outbox, p.Broker, p.Queue)
}

// readLogs finds the consumers that have positions.
func (d *restored) readLogs(ctx context.Context) (all []queues.Partition, err error) {
	all, err = queues.Partitions(ctx, d.Database)
	sameConsumer := func(a, b queues.Partition) bool { return a.Consumer.Name == b.Consumer.Name }
	d.logs = slices.CompactFunc(slices.Clone(all), sameConsumer)

	return all, err
}

// rereads reports whether a consumer gets its lost messages from Kafka.
func (d *restored) rereads(consumer string) bool {
	return slices.ContainsFunc(d.logs, func(p queues.Partition) bool { return p.Consumer.Name == consumer })
}

func (r *recoverer) rereads(c reconcile.Compared) bool {
	return slices.ContainsFunc(r.sites, func(d *restored) bool { return d.Name == c.Database && d.rereads(c.Consumer) })
}

// rereadsAll reports that no topic of the database needs kept messages.
func (d *restored) rereadsAll() bool {
	return !slices.ContainsFunc(d.topics, func(topic string) bool {
		return !slices.ContainsFunc(d.logs, func(p queues.Partition) bool { return p.Topic == topic })
	})
}

func (r *recoverer) logOf(p queues.Partition) (offsets.Log, error) {
	link := offsets.LinkOf(r.Transport)
	if link == nil || r.Transport.Name() != p.Broker {
		return nil, advice.Errorf("%s reads broker %q, which has its lost records: %s to the kafka:// URL of "+
			"its service", p.Consumer.Name, p.Broker, advice.SetBroker("set SEKALI_BROKER_URL"))
	}

	return link.Log, nil
}

// refuseSecondRestore fails if a recovery has finished, but a position is behind its group. The record of that recovery
// then comes from a newer backup.
func (r *recoverer) refuseSecondRestore(ctx context.Context, d *restored, now time.Time) error {
	if d.restore.ID == 0 || d.restore.Phase != recovery.Done || r.At.After(d.restore.At) {
		return nil
	}

	for _, first := range d.logs {
		log, err := r.logOf(first)
		if err != nil {
			return err
		}
		group, err := log.Committed(ctx, first.Topic, first.Queue)
		if err != nil {
			return err
		}
		stored, err := queues.Partitions(ctx, d.Database) // after the group, which follows a running service's rows
		if err != nil {
			return d.failed(err)
		}

		for _, p := range stored {
			if at := group[p.Partition]; p.Queue == first.Queue && at > p.Next {
				return advice.Errorf("%s has finished a recovery, but is behind its group in topic %q, as after another "+
					"restore. Recover from that: %s",
					d.Name, p.Topic, r.commandAt(times.Later(times.RoundUp(now), d.restore.At.Add(time.Second))))
			}
		}
	}

	return nil
}

// openLogs returns a cursor for each partition of a database's consumers. It changes nothing.
func (r *recoverer) openLogs(ctx context.Context, d *restored) (all []*logCursor, err error) {
	stored, err := d.readLogs(ctx)
	if err != nil {
		return nil, d.failed(err)
	}

	for _, first := range d.logs {
		log, err := r.logOf(first)
		if err != nil {
			return nil, err
		}
		found, err := log.Partitions(ctx, first.Topic)
		if err != nil {
			return nil, fmt.Errorf("read topic %q: %w", first.Topic, err)
		}
		if len(found) == 0 && !first.Consumer.Paused() {
			return nil, fmt.Errorf("there is no topic %q: check the broker's URL, or create the topic", first.Topic)
		}

		for _, id := range slices.Sorted(maps.Keys(found)) {
			c := &logCursor{Partition: first, site: d, log: log}
			c.Position = offsets.Position{ // unless the backup knows the partition
				Broker: first.Broker, Queue: first.Queue, Partition: id, Topic: first.Topic, TopicID: found[id].TopicID,
			}
			if i := slices.IndexFunc(stored, func(p queues.Partition) bool { return c.reads(p.Position) }); i >= 0 {
				c.Partition = stored[i]
			}
			if err := c.begin(found[id], r.Force); err != nil {
				return nil, err
			}
			all = append(all, c)
		}
	}

	return all, nil
}

func (c *logCursor) reads(p offsets.Position) bool {
	return p.Broker == c.Broker && p.Queue == c.Queue && p.Partition == c.Position.Partition
}

// begin refuses a position that Kafka no longer has. With force, it goes on with what is left.
func (c *logCursor) begin(found offsets.Found, force bool) error {
	if c.Stopped == offsets.GroupAhead {
		c.Stopped = ""
	}
	defer func() { c.Found = found }()

	switch c.Position = c.Compare(found); {
	case c.Consumer.Mode == inbox.Observe:
		return advice.Errorf("%s is in mode observe, which runs duplicates: %s",
			c.Consumer.Name, advice.InboxMode.With(c.Consumer.Name, "enforce").Why())
	case c.Stopped == "":
		return nil
	case !force:
		return fmt.Errorf("%s: %s. Restore a newer backup, or accept the loss with --force", c.Consumer.Name, c.Problem())
	}

	c.loss = c.Acceptance()
	c.Position, _ = c.Adopt()

	return nil
}

// fill leaves the page empty only at the end. It leaves out the records that the backup has finished.
func (c *logCursor) fill(ctx context.Context) error {
	for len(c.page) == 0 && c.Next < c.Found.End {
		page, next, err := c.log.Read(ctx, c.Position)
		if err != nil {
			return fmt.Errorf("read partition %d of topic %q at offset %d: %w", c.Position.Partition, c.Topic, c.Next, err)
		}
		c.page = slices.DeleteFunc(page, func(r offsets.Record) bool {
			return r.Offset >= c.Found.End || c.Settled.Has(r.Offset, r.Key, r.Stamp)
		})
		c.Next = min(next, c.Found.End)
	}

	return nil
}

// checkLogs says how much a database will read again.
func (r *recoverer) checkLogs(ctx context.Context, d *restored) ([]*logCursor, error) {
	all, err := r.openLogs(ctx, d)
	if len(all) == 0 {
		return nil, err
	}

	var n int64
	for _, c := range all {
		if n += c.Found.End - c.Next; c.loss != "" {
			r.reportf(Warning, "%s: %s.", c.Consumer.Name, c.loss)
			r.unseen = append(r.unseen, "the records of topic "+c.Topic+" that Kafka no longer has")
		}
	}
	r.reportf(Result, "%s reads up to %s of %s again.",
		d.Name, advice.Plural(n, "record"), advice.Plural(len(all), "partition"))

	return all, nil
}

// checkRepeatable refuses records whose events and calls would get other IDs than in the lost database.
func (r *recoverer) checkRepeatable(ctx context.Context, d *restored) error {
	all, err := r.checkLogs(ctx, d)
	if len(all) == 0 || r.Force {
		return err
	}
	consumers, _, err := r.consumers(ctx)
	if err != nil {
		return err
	}

	for _, c := range all {
		if err := c.fill(ctx); err != nil {
			return err
		}
		i := slices.IndexFunc(consumers, func(o *reconcile.Comparison) bool {
			return o.Database == d.Name && o.Consumer == c.Consumer.Name
		})
		if i < 0 || len(c.page) == 0 {
			continue
		}

		oldest := &reconcile.Kept{Sent: recovery.Sent{Message: c.page[0].Message}, LocalAt: c.page[0].Time}
		if !consumers[i].DerivedFor(oldest) || consumers[i].Actions[audit.ActionKeyRule].After(oldest.LocalAt) {
			return fmt.Errorf("%s may have handled records since %s without KeepSent, or under another key rule, so "+
				"their events and calls would get new IDs, and take effect twice. If it has not, or if you accept that, "+
				"add --force", c.Consumer.Name, times.Stamp(oldest.LocalAt))
		}
	}

	return nil
}

// markBackup includes the backup's retries, and the rows behind them, in the replay.
func (d *restored) markBackup(ctx context.Context, first time.Time) error {
	for _, p := range d.logs {
		if err := recovery.MarkReread(ctx, d.Link.Outbox, tableOf(d, p), first); err != nil {
			return d.failed(err)
		}
	}

	return nil
}

// replayDeleted sends the kept messages that Kafka no longer had. Only Force gets past such a loss.
func (r *recoverer) replayDeleted(ctx context.Context, d *restored) error {
	if !r.Force {
		return nil
	}

	for _, p := range d.logs {
		waiting, err := d.store.QueuedEvents(ctx, p.Queue)
		if err != nil {
			return d.failed(err)
		}

		sel := r.lostBy(d)
		sel.Consumer = p.Consumer.Name
		replayed, err := r.send(ctx, sel, func(_ *replay.Plan, m *reconcile.Kept) bool {
			return m.LocalAt.Before(d.restore.At) && !waiting[m.EventID()]
		})
		if err != nil {
			return err
		}
		if _, n := replayed.Total(); n > 0 {
			r.reportf(Warning, "%s gets %s that Kafka no longer has, after newer records.",
				sel.Consumer, advice.Plural(n, "kept message"))
		}
	}

	return nil
}

// verifyLogs reports the partitions that are stopped, and the records that have not taken effect yet.
func (r *recoverer) verifyLogs(ctx context.Context) error {
	sites := slices.Clone(r.sites)
	if r.LostBroker { // no database was restored, and each can have lost its topics
		for _, d := range r.Databases {
			sites = append(sites, &restored{Database: d})
		}
	}

	for _, d := range sites {
		all, err := d.readLogs(ctx)
		if err != nil {
			return d.failed(err)
		}
		for _, stop := range queues.StopsOf(all) {
			text := stop.Advice()
			if stop[0].Stopped == offsets.GroupAhead && !r.LostBroker {
				text = advice.Textf("%s. If it was restored again: %s", stop.Cause(), r.commandAt(times.RoundUp(time.Now())))
			}
			r.reportf(Left, "%s: %s", stop[0].Consumer.Name, text)
		}

		for _, p := range d.logs {
			n, err := tableOf(d, p).CountReread(ctx)
			if err != nil {
				return d.failed(err)
			}
			if n > 0 {
				r.reportf(Left, "%s has yet to finish %s of the lost period. Their keys keep their order. See why: %s",
					p.Consumer.Name, advice.Plural(n, "record"), advice.Status)
			}
		}
	}

	return nil
}
