package queues

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Partition is a consumer's position in one partition of its Kafka topic.
type Partition struct {
	offsets.Position

	Database string
	Consumer inbox.Consumer
}

// MayHavePositions reports whether to look for the positions of a registered queue. Its name counts beside the recorded
// traits: positions move before the consumer starts there, and an older instance records no change of the transport.
func MayHavePositions(registered string, recorded traits.Set) bool {
	broker := wire.ParseQueueID(registered).Host
	return recorded.Log || traits.Presume(broker).Log
}

// Partitions returns the positions of a database's consumers. It leaves out the queues that no consumer reads.
func Partitions(ctx context.Context, d system.Database) (all []Partition, err error) {
	if d.Inbox == nil || d.Link == nil || d.Link.Outbox == nil {
		return nil, nil
	}

	consumers, err := d.Inbox.Consumers(ctx)
	if err != nil {
		return nil, err
	}
	topologies, err := private.Of(d.Inbox).Topologies(ctx)
	readsLog := func(c inbox.Consumer) bool { return MayHavePositions(c.Queue, traits.Recorded(topologies[c.Name])) }
	if !slices.ContainsFunc(consumers, readsLog) {
		return nil, err
	}
	if exists, err := queued.Beside(ctx, d.Link.Outbox); !exists {
		return nil, err
	}

	var rows []offsets.Position
	err = d.Link.Outbox.Read(ctx, func(q *sqldb.Tx) { rows = offsets.All(q) })
	for _, row := range rows {
		queue := wire.QueueOn(row.Broker, row.Queue)
		if i := slices.IndexFunc(consumers, func(c inbox.Consumer) bool { return wire.ParseQueueID(c.Queue) == queue }); i >= 0 {
			all = append(all, Partition{row, d.Name, consumers[i]})
		}
	}

	return all, err
}

// Stop is the partitions of one consumer that are stopped for one reason. It is never empty.
type Stop []Partition

// StopsOf groups the stopped partitions of one database.
func StopsOf(all []Partition) (stops []Stop) {
	for _, p := range all {
		same := func(s Stop) bool { return s[0].Consumer.Name == p.Consumer.Name && s[0].Stopped == p.Stopped }
		if i := slices.IndexFunc(stops, same); i >= 0 {
			stops[i] = append(stops[i], p)
		} else if p.Stopped != "" {
			stops = append(stops, Stop{p})
		}
	}

	return stops
}

// Cause names the topic, and the offsets of the first partition.
func (s Stop) Cause() advice.Text {
	if len(s) == 1 {
		return advice.Prose(s[0].Problem())
	}

	return advice.Textf("%s (and %s, see %s)",
		s[0].Problem(), advice.Plural(len(s)-1, "more partition"), advice.OffsetsList)
}

// Choices are an operator's ways to end the stop. Each ends with its command.
func (s Stop) Choices() []advice.Text {
	p := s[0]
	accept := advice.OffsetsAccept.In(p.Database).With(p.Consumer.Name, string(p.Stopped)).Why()

	switch p.Stopped {
	case offsets.GroupAhead:
		skip := "If another consumer has handled them"
		if p.HarmlessCause() != "" {
			skip += ", or this is a development database that was reset"
		}
		return []advice.Text{
			advice.Textf("After a restore, read the records again: %s", advice.Recover.With(p.Database).Why()),
			advice.Textf("%s, skip them: %s", skip, accept),
		}
	case offsets.OldGroupMoved:
		return []advice.Text{advice.Textf("Stop the old consumer, and skip the records that it has handled: %s", accept)}
	case offsets.HandedBack:
		again := advice.OffsetsTakeOver.In(p.Database).With(p.Consumer.Name).Why()
		return []advice.Text{advice.Textf("To go on where that program stops: %s", again)}
	case offsets.Recreated:
		return []advice.Text{
			advice.Textf("If it is a mirror of the old topic, pause the consumer, and set its position: %s",
				advice.OffsetsSet.In(p.Database).With(p.Consumer.Name).Flags("--to", "group", "--dry-run")),
			advice.Textf("To read the new topic from its oldest record: %s", accept),
		}
	default:
		return []advice.Text{advice.Textf("To accept the loss, and go on: %s", accept)}
	}
}

// Advice is the Cause with the Choices.
func (s Stop) Advice() advice.Text {
	return advice.Textf("%s. %s", s.Cause(), advice.Join(s.Choices(), " "))
}

// Acceptance says what Accept does to a stopped partition.
func (p Partition) Acceptance() string {
	adopted, _ := p.Adopt()
	return fmt.Sprintf("%s; it goes on at offset %d", p.Problem(), adopted.Next)
}

// Accept lets the partitions go on at what Kafka had when they stopped, and adds that to the audit log.
func (s Stop) Accept(ctx context.Context, d system.Database, n inbox.Note) error {
	store, err := d.SentStore(ctx)
	if err != nil {
		return d.Explained(err)
	}
	log, err := d.Link.Outbox.Beside(ctx, "sekali_actions")
	if err != nil {
		return d.Explained(err)
	}

	var refusal error
	err = d.Link.Outbox.Write(ctx, func(q *sqldb.Tx) error {
		if refusal = nil; store != nil && store.RestoreIn(q).Phase != recovery.Done {
			refusal = advice.Errorf("%s is being recovered, which moves its positions: finish that with %s",
				d.Name, advice.Recover.With(d.Name).Why())
			return refusal
		}

		for _, p := range s {
			if adopted, ok := p.Adopt(); (!ok || !offsets.Save(q, adopted)) && q.Err == nil {
				refusal = advice.Errorf("partition %d has changed meanwhile, so nothing was accepted: see %s",
					p.Partition, advice.OffsetsList)
				return refusal
			}
			q.Action(log.Schema, driver.Action{
				ID: n.ID, Who: n.Who, Why: n.Why,
				Action: ActionAcceptOffset, Consumer: p.Consumer.Name, Detail: p.Acceptance(),
			})
		}

		return nil
	})
	if refusal != nil {
		return refusal
	}

	return d.Explained(err)
}

// ActionAcceptOffset is the entry of the audit log for one accepted partition.
const ActionAcceptOffset = "accept-offset"
