package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// maxFlush keeps the batch of a partition below Kafka's default max.message.bytes.
const maxFlush = 900 << 10

// errPending is the result of an event that still has to be sent.
var errPending = errors.New("pending")

type event struct {
	record kgo.Record
	err    error
}

type publisher struct{ broker *transport }

// PublishEach implements broker.Publisher. Only a refused event is overtaken by later events of its record key.
func (p publisher) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	if errs := letter.RefuseUncommitted(ctx, slices.Repeat([]string{topic}, len(msgs)), msgs); errs != nil {
		return errs
	}

	s := sending{broker: p.broker, topic: topic, create: !p.broker.config.NoDeclare}
	events := make([]*event, len(msgs))
	for i, msg := range msgs {
		events[i] = &event{recordOf(topic, msg), errPending}
		if msg.Metadata[wire.HeaderConsumerDeclares] == topic || msg.Metadata[wire.HeaderReply] == topic {
			s.create = false
		}
	}

	stopped := s.run(ctx, events)

	errs := make([]error, len(msgs))
	for i, e := range events {
		if errors.Is(e.err, errPending) {
			e.err = stopped
		}
		if e.err != nil {
			errs[i] = fmt.Errorf("publish to %q: %w", topic, resultOf(e.err))
		}
	}

	return errs
}

// resultOf marks an error for the outbox.
func resultOf(err error) error {
	switch {
	case errors.Is(err, broker.ErrNoRoute):
	case broker.ResultOf(err) == broker.Refused:
		return err
	case isAny(err, kerr.TopicAuthorizationFailed, kerr.ClusterAuthorizationFailed):
		return broker.Refused.Errorf("the user may not write to the topic: grant it the ACL Write")
	case errors.Is(err, kerr.InvalidTopicException):
		return broker.Refused.Errorf("the topic is reserved for Kafka: use another name")
	case isAny(err, kerr.UnsupportedCompressionType, kerr.UnsupportedForMessageFormat): // Event Hubs sends the second
		err = fmt.Errorf("the server may not support the compression: set compression=none in the URL (%w)", err)
	}

	return letter.HoldsTopicError{Err: err}
}

// sending is one call of PublishEach.
type sending struct {
	broker   *transport
	topic    string
	create   bool
	admin    *kgo.Client
	producer *producer
}

// run returns the result of the events that it leaves pending.
func (s *sending) run(ctx context.Context, events []*event) error {
	if err := checkTopic(s.topic); err != nil {
		return broker.Refused.Errorf("%w", err)
	}
	c, err := s.broker.shared.Get(ctx)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(c.ended, func() { cancel(context.Cause(c.ended)) })()

	select {
	case s.producer = <-s.broker.producer:
		defer func() { s.broker.producer <- s.producer }()
	case <-ctx.Done():
	}
	if err := errors.Join(context.Cause(ctx), context.Cause(c.ended)); err != nil {
		return broker.NotSent.Errorf("%w", err)
	}

	s.admin = c.client
	err = s.sendAll(ctx, events)

	// A client never adopts the ID of a re-created topic, so a new client gets a second try.
	again := false
	for _, e := range events {
		if isAny(e.err, kerr.UnknownTopicID, kerr.UnknownTopicOrPartition) {
			e.err, again = errPending, true
		} else if !errors.Is(e.err, errPending) && broker.ResultOf(e.err) == broker.Unknown {
			return err // the pending events could overtake this event
		}
	}
	if again {
		return s.sendAll(ctx, events)
	}

	return err
}

// sendAll sends the pending events, and stops at the first failure that is no refusal of one event.
func (s *sending) sendAll(ctx context.Context, events []*event) error {
	if err := s.prepare(ctx, events); needsOperator(err) && errors.Is(err, kerr.UnknownTopicOrPartition) {
		return fmt.Errorf("%w: %w", broker.ErrNoRoute, err)
	} else if err != nil {
		return broker.NotSent.Errorf("%w", err)
	}

	events = slices.DeleteFunc(slices.Clone(events), func(e *event) bool { return !errors.Is(e.err, errPending) })
	for len(events) > 0 {
		n, size := 1, sizeOf(&events[0].record)
		for ; n < len(events); n++ {
			if size += sizeOf(&events[n].record); size > maxFlush {
				break
			}
		}

		if err := s.flush(ctx, events[:n]); err != nil {
			s.producer.reset()
			return broker.NotSent.Errorf("an earlier event has failed: %w", err)
		}
		events = events[n:]
	}

	return nil
}

// prepare finds or creates the topic, and refuses the replies to partitions that it lacks.
func (s *sending) prepare(ctx context.Context, events []*event) error {
	known := s.producer.partitions[s.topic]
	if known > 0 && !slices.ContainsFunc(events, func(e *event) bool { return int(e.record.Partition) >= known }) {
		return nil
	}

	found, err := describeTopic(ctx, s.admin, s.topic)
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		s.broker.seenEmpty.Store(s.topic, true)
		found, err = s.broker.ensureTopic(ctx, s.admin, s.topic, s.create)
	}
	if err != nil {
		return err
	}
	partitions := len(found.Partitions)
	if known > 0 && known != partitions {
		s.producer.reset()
	}
	if err := s.producer.open(s.broker); err != nil {
		return err
	}

	s.producer.partitions[s.topic] = partitions
	for _, e := range events {
		if int(e.record.Partition) >= partitions {
			e.err = broker.Refused.Errorf("the topic has no partition %d: correct the requester's kafka_replyPartition",
				e.record.Partition)
		}
	}

	return nil
}

// flush sends events at once. Kafka rejects a whole batch for one record, so rejected events are sent again in halves.
func (s *sending) flush(ctx context.Context, events []*event) (failed error) {
	s.producer.produce(ctx, events)

	var rejected []*event
	for _, e := range events {
		switch refusal := refusalOf(e); {
		case refusal != nil && len(events) == 1:
			e.err = refusal
		case refusal != nil:
			e.err, rejected = errPending, append(rejected, e)
		case e.err != nil:
			failed = e.err
		}
	}

	for half := range slices.Chunk(rejected, max(1, (len(rejected)+1)/2)) {
		if failed == nil {
			failed = s.flush(ctx, half)
		}
	}

	return failed
}

// refusalOf explains a failure that the content of a record causes. It returns nil for any other result.
func refusalOf(e *event) error {
	switch {
	case isAny(e.err, kerr.MessageTooLarge, kerr.RecordListTooLarge):
		return broker.Refused.Errorf("the record has about %d bytes: send less, or raise the topic's max.message.bytes "+
			"(up to 64 MiB)", sizeOf(&e.record))
	case errors.Is(e.err, kerr.InvalidRecord) && e.record.Key == nil:
		return broker.Refused.Errorf("the record is rejected: if the topic is compacted, set Topic.RecordKey (%w)", e.err)
	case errors.Is(e.err, kerr.InvalidRecord):
		return broker.Refused.Errorf("%w", e.err)
	}

	return nil
}
