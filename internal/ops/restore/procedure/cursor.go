package procedure

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	table "github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Kafka still has the records that a restored consumer lacks, also from foreign producers. So it needs no kept messages.
// The recovery reads its partitions from the backup's positions to their ends, because the lost database may have
// handled records after the group's last commit.

// cursor reads one partition for one consumer. Next is the offset after page, and Found has the partition's bounds.
type cursor struct {
	queues.Partition

	db   *database
	log  offsets.Log
	page []offsets.Record
	// loss says which records Kafka no longer has, or is empty.
	loss string
}

// queueOf returns a Kafka consumer's queue in the table sekali_queued.
func queueOf(d *database, p queues.Partition) table.Queue {
	return table.NewQueue(d.Link.Outbox, p.Broker, p.Queue)
}

// logOf returns the reader of a partition's records. It fails if the operator has given another broker, or none.
func logOf(sys *system.System, p queues.Partition) (offsets.Log, error) {
	link := offsets.LinkOf(sys.Transport)
	if link == nil || sys.Transport.Name() != p.Broker {
		return nil, advice.Errorf("%s reads broker %q, which has its lost records: %s to the kafka:// URL of "+
			"its service", p.Consumer.Name, p.Broker, advice.SetBroker("set SEKALI_BROKER_URL"))
	}

	return link.Log, nil
}

// openCursors returns a cursor for each partition of a database's consumers. It writes nothing.
func openCursors(ctx context.Context, in incident, d *database) ([]*cursor, error) {
	stored, err := d.readPositions(ctx)
	if err != nil {
		return nil, d.failed(err)
	}

	var all []*cursor
	for _, first := range d.kafkaConsumers {
		log, err := logOf(in.system, first)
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

		foreign, err := log.Foreign(ctx, first.Topic, first.Queue)
		if err != nil && first.Old.Name != "" { // otherwise a recovery needs no right on the group
			return nil, fmt.Errorf("read topic %q: %w", first.Topic, err)
		}

		for _, id := range slices.Sorted(maps.Keys(found)) {
			// A partition that the backup does not know begins at offset 0.
			c := &cursor{Partition: first, db: d, log: log}
			c.Position = offsets.Position{
				Broker: first.Broker, Queue: first.Queue, Partition: id, Topic: first.Topic, TopicID: found[id].TopicID,
			}
			if i := slices.IndexFunc(stored, func(p queues.Partition) bool { return c.reads(p.Position) }); i >= 0 {
				c.Partition = stored[i]
			}
			if c.Stopped == offsets.HandedBack { // its later records have no claims; the last step reports it
				continue
			}

			if foreign[id] > c.Next && !in.config.Force {
				return nil, c.errHandledElsewhere(foreign[id])
			}
			if err := c.begin(ctx, found[id], in.config.Force); err != nil {
				return nil, err
			}
			all = append(all, c)
		}
	}

	return all, nil
}

// errHandledElsewhere refuses to read records again that a program without claims has handled.
func (c *cursor) errHandledElsewhere(until int64) error {
	return advice.Errorf("%s: another program has committed offsets %d to %d of partition %d. These records have no claims, "+
		"and would take effect twice. Add --force only if a restore has lost their effects; otherwise run %s",
		c.Consumer.Name, c.Next, until-1, c.Position.Partition,
		advice.OffsetsAccept.With(c.Consumer.Name, string(offsets.GroupAhead)).Why())
}

func (c *cursor) reads(p offsets.Position) bool {
	return p.Broker == c.Broker && p.Queue == c.Queue && p.Partition == c.Position.Partition
}

// begin refuses a position that Kafka no longer has. With force, it goes on with the records that are left.
func (c *cursor) begin(ctx context.Context, found offsets.Found, force bool) error {
	if c.Consumer.Mode == inbox.Observe {
		return advice.Errorf("%s is in mode observe, which runs duplicates: %s",
			c.Consumer.Name, advice.InboxMode.With(c.Consumer.Name, "enforce").Why())
	}

	if c.Stopped == offsets.GroupAhead { // the restore has caused that
		c.Stopped = ""
	}
	cut, err := c.log.Cut(ctx, c.Position)
	if err != nil {
		return fmt.Errorf("read topic %q: %w", c.Topic, err)
	}
	intact := found
	intact.End = min(found.End, cut)

	c.Position = c.Compare(intact)
	if c.Stopped != "" {
		if !force {
			return fmt.Errorf("%s: %s. Restore a newer backup, or accept the loss with --force", c.Consumer.Name, c.Problem())
		}
		c.loss = c.Acceptance()
		c.Position, _ = c.Adopt()
	}
	c.Found = found

	return nil
}

// fill leaves the page empty only at the end. It leaves out the records that the backup has finished.
func (c *cursor) fill(ctx context.Context) error {
	for len(c.page) == 0 && c.Next < c.Found.End {
		page, next, err := c.log.Read(ctx, c.Position)
		if err == nil && len(page) > 0 {
			err = c.reach(ctx, page[len(page)-1])
		}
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

// reach notes the last record of a page. It fails if a new leader has written that record into a truncated log.
func (c *cursor) reach(ctx context.Context, last offsets.Record) error {
	if last.Stamp.Epoch > c.Reached.Epoch {
		cut, err := c.log.Cut(ctx, c.Position)
		if err != nil {
			return err
		}
		if cut < c.Reached.Until {
			return fmt.Errorf("the log was truncated to offset %d meanwhile: run the recovery again", cut)
		}
	}
	c.Reached = c.Reached.With(last.Stamp.Epoch, last.Offset+1)

	return nil
}

// markStoredRecords makes the records in the backup's sekali_queued part of the replay: retries, and the rows behind them.
func markStoredRecords(ctx context.Context, d *database, restoredAt time.Time) error {
	for _, p := range d.kafkaConsumers {
		if err := recovery.MarkReread(ctx, d.Link.Outbox, queueOf(d, p), restoredAt); err != nil {
			return d.failed(err)
		}
	}

	return nil
}
