package kafka

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/storage/offsets"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
)

var _ broker.Declarer = (*Broker)(nil)

// Declare implements broker.Declarer. It creates the topic, unless Config.NoDeclare is set. A queue begins with its first
// subscription.
func (b *Broker) Declare(ctx context.Context, topic, _ string) error {
	if topic == "" {
		return nil
	}
	if err := checkTopic(topic); err != nil {
		return err
	}

	return persist(ctx, func() error {
		v, err := b.view(ctx, topic, !b.config.NoDeclare)
		if err != nil {
			return err
		}
		if logs, err := v.logs(ctx, nil); err == nil && !hasRecords(logs) {
			b.seenEmpty.Store(topic, true)
		}

		return nil
	})
}

// persist repeats a step of the start while the cluster elects leaders and coordinators.
func persist(ctx context.Context, try func() error) error {
	for waits := backoff.New(50*time.Millisecond, time.Second); ; {
		err := try()
		if needsOperator(err) {
			return broker.Refused.Errorf("%w", err)
		}
		if err == nil || backoff.Sleep(ctx, waits.Next()) != nil {
			return err
		}
	}
}

func hasRecords(logs map[int32]offsets.Found) bool {
	for _, f := range logs {
		if f.End > f.Start {
			return true
		}
	}

	return false
}

// survey is what Kafka and the database have for one queue.
type survey struct {
	topic topicView
	group map[int32]commit
	rows  []offsets.Position
	logs  map[int32]offsets.Found
	// partial says why logs lacks partitions.
	partial error
}

// survey reads in the order that offsets.Position.Compare needs. It stores the rows that are missing.
func (s *subscription) survey(ctx context.Context, create bool) (found survey, err error) {
	arrive := s.broker.rows.expect()
	defer arrive()

	if found.topic, err = s.broker.view(ctx, s.topic, create); err != nil {
		return found, err
	}
	if found.group, err = found.topic.commits(ctx, s.group); err != nil {
		return found, err
	}

	var former []offsets.Position
	if found.rows, former, err = s.readSharedRows(ctx, arrive); err != nil {
		return found, fmt.Errorf("read table %s: %w", offsets.Table, err)
	}
	found.logs, found.partial = found.topic.logs(ctx, found.group)

	if found.partial != nil && len(found.rows) == 0 {
		return found, found.partial
	}
	if found.partial != nil || len(former) == 0 && found.complete() {
		return found, nil //nolint:nilerr // the other partitions go on, and the survey has the error
	}
	if err := s.completeRows(ctx, found, len(found.rows)+len(former) == 0); err != nil {
		return found, err
	}

	return s.survey(ctx, false)
}

// complete reports whether each partition has a row, and no row is obsolete.
func (f survey) complete() bool {
	stored := byPartition(f.rows)

	return !slices.ContainsFunc(f.rows, f.obsolete) &&
		!slices.ContainsFunc(f.topic.partitions, func(n int32) bool { return stored[n].Version == 0 })
}

// obsolete reports whether the topic was created again without the partition of a row.
func (f survey) obsolete(row offsets.Position) bool {
	return int(row.Partition) >= len(f.topic.partitions) && row.TopicID != topicID(f.topic.id)
}

// completeRows gives all partitions their rows in one transaction. If instances start together, the first one decides.
func (s *subscription) completeRows(ctx context.Context, found survey, first bool) error {
	o := origin{group: found.group, later: !first}
	var refusal error
	if first && len(found.group) == 0 {
		o, refusal = s.choose(ctx, found)
	}

	return s.db.Write(ctx, func(q *sqldb.Tx) error {
		own, former := s.readRows(q)
		if first && len(own) > 0 {
			return nil
		} else if refusal != nil {
			return refusal
		}

		for _, row := range slices.Concat(own, former) {
			if row.Queue != s.queue || found.obsolete(row) {
				offsets.Delete(q, row)
			}
		}

		stored, inherited := byPartition(own), byPartition(former)
		for _, n := range slices.Sorted(slices.Values(found.topic.partitions)) {
			row, ok := inherited[n]
			if !ok {
				at := o.offset(n, found.logs[n])
				row = offsets.Position{Partition: n, Topic: s.topic, TopicID: found.logs[n].TopicID, First: at, Next: at}
				row = row.Compare(found.logs[n])
			}
			if row.Broker, row.Queue, row.Version = s.broker.Name(), s.queue, 0; stored[n].Version == 0 {
				offsets.Save(q, row)
			}
		}

		return nil
	})
}

// origin says where partitions without a row begin. The zero value means their oldest records.
type origin struct {
	group    map[int32]commit // the queue's own group
	takeOver map[int32]commit
	newest   bool
	later    bool // other partitions have rows
}

func (o origin) offset(partition int32, log offsets.Found) int64 {
	own, committed := o.group[partition]
	other, taken := o.takeOver[partition]

	switch {
	case committed:
		return own.first
	case taken:
		return other.offset
	case o.later: // all its records are new, so deleted ones were unread
		return 0
	case o.newest:
		return log.End
	}

	return log.Start
}

// choose applies the URL's parameter start to a queue that has neither rows nor commits.
func (s *subscription) choose(ctx context.Context, found survey) (origin, error) {
	b := s.broker
	_, empty := b.seenEmpty.Load(s.topic)
	empty = empty || !hasRecords(found.logs)

	if b.start == "" && !empty {
		return origin{}, setupErrorf("topic %q has records already, so choose where this service begins: "+
			"add start=oldest or start=newest to the URL, or start=group:NAME to take over a consumer group", s.topic)
	}
	if b.start != startFromGroup {
		return origin{newest: b.start == startNewest && !empty}, nil
	}

	members, err := countMembers(ctx, found.topic.client, b.startGroup)
	if err != nil {
		return origin{}, explainDenial(err, s.topic, b.startGroup)
	} else if members > 0 {
		return origin{}, setupErrorf("group %q still has members, so records would run twice: "+
			"stop its consumers before this service takes over", b.startGroup)
	}

	taken, err := found.topic.commits(ctx, b.startGroup)
	if err == nil && len(taken) == 0 && !empty {
		err = setupErrorf("group %q has no offsets for topic %q: correct its name in the URL, "+
			"or write start=oldest or start=newest", b.startGroup, s.topic)
	}

	return origin{takeOver: taken}, err
}
