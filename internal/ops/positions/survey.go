package positions

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// survey is what the database and the clusters have for a consumer.
type survey struct {
	rows     []offsets.Position
	target   cluster
	original cluster // for the target Mirror
}

// cluster is what one cluster has for a topic.
type cluster struct {
	log    offsets.Log
	bounds map[int32]offsets.Found
	// own has the group's offsets as the service sees them. copied also has the offsets that a mirror has translated.
	own, copied map[int32]int64
}

func (c *cluster) readGroup(ctx context.Context, topic, queue string) (err error) {
	if c.log == nil {
		return nil
	}
	if c.own, err = c.log.Committed(ctx, topic, queue); err != nil {
		return err
	}
	c.copied, err = c.log.Copied(ctx, topic, queue)

	return err
}

func (c *cluster) readBounds(ctx context.Context, topic string, rows []offsets.Position) (err error) {
	if c.log == nil {
		return nil
	}
	if c.bounds, err = c.log.Partitions(ctx, topic); err != nil {
		return err
	}
	for _, row := range rows {
		if _, ok := c.bounds[row.Partition]; !ok {
			return system.Refusef("there is no partition %d of topic %q: check the URL. If a mirror has renamed the "+
				"topic, see "+advice.Manual+"operations/kafka.md#change-clusters", row.Partition, topic)
		}
	}

	return nil
}

// found returns a partition's bounds with its offset in group.
func (c *cluster) found(number int32, group map[int32]int64) offsets.Found {
	f := c.bounds[number]
	if offset, ok := group[number]; ok {
		f.Group = offset
	}

	return f
}

// survey reads in the order that offsets.Position.Compare needs.
func (p *Plan) survey(ctx context.Context) (s survey, err error) {
	if s.rows, err = p.readRows(ctx); err != nil {
		return s, err
	}
	first := s.rows[0]

	transport := p.subject.System.Transport
	link := offsets.LinkOf(transport)
	if link == nil || transport.Name() != p.broker {
		return s, system.Refusef("%s reads broker %q: %s to the kafka:// URL of its service",
			p.subject.Consumer.Name, p.broker, advice.SetBroker("set SEKALI_BROKER_URL"))
	}
	s.target.log = link.Log
	s.original.log = p.subject.Original

	if err := s.target.readGroup(ctx, p.topic, p.queue); err != nil {
		return s, err
	}
	if err := s.original.readGroup(ctx, first.Topic, first.Queue); err != nil {
		return s, err
	}
	if s.rows, err = p.readRows(ctx); err != nil {
		return s, err
	}
	if err := s.target.readBounds(ctx, p.topic, s.rows); err != nil {
		return s, err
	}
	err = s.original.readBounds(ctx, first.Topic, s.rows)

	return s, err
}

// readRows returns at least one row. A consumer that was renamed for a mirror's topic has them under a former name.
func (p *Plan) readRows(ctx context.Context) (rows []offsets.Position, err error) {
	d := p.subject.Database
	exists := false
	if d.Link != nil {
		exists, err = queued.Beside(ctx, d.Link.Outbox)
	}
	if exists {
		err = d.Link.Outbox.Read(ctx, func(q *sqldb.Tx) {
			rows = offsets.OfQueue(q, p.broker, p.queue)
			for _, name := range slices.Backward(p.subject.Consumer.FormerNames) {
				if len(rows) == 0 {
					rows = offsets.OfQueue(q, p.broker, name)
				}
			}
		})
	}
	if err == nil && len(rows) == 0 {
		return nil, system.Refusef("%s has no position: only a consumer that has started on Kafka has one",
			p.subject.Consumer.Name)
	}

	return rows, d.Explained(err)
}

// keepsOffsets reports whether a copy's group is exactly at all stored positions, so that its offsets count as equal.
func (s survey) keepsOffsets() bool {
	return !slices.ContainsFunc(s.rows, func(row offsets.Position) bool {
		return s.target.copied[row.Partition] != row.Next || row.Settled != nil
	})
}

// judge compares a row with Kafka, as its owner would. It refuses the stops that a new position would hide.
func (s survey) judge(ctx context.Context, row offsets.Position) (offsets.Position, error) {
	if row.HandBack || row.Stopped == offsets.HandedBack {
		return row, system.Refusef("partition %d is handed back to another program: first finish %s",
			row.Partition, advice.OffsetsTakeOver.With(row.Queue).Why())
	}

	c := s.target
	if s.original.log != nil {
		c = s.original
	}
	found := c.found(row.Partition, c.own)
	if !offsets.OtherTopic(row.TopicID, found.TopicID) {
		cut, err := c.log.Cut(ctx, row)
		if err != nil {
			return row, err
		}
		found.End = min(found.End, cut)
	}

	judged := row.Compare(found)
	if judged.Stopped == offsets.BeyondEnd || judged.Stopped == offsets.OldGroupMoved {
		return row, system.Refusef("%s: first run the service, and see %s", judged.Problem(), advice.OffsetsList)
	}

	return judged, nil
}
