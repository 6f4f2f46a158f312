package tablequeue

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// putRows limits the rows of one transaction.
const putRows = 100

// ToQueues implements broker.Broker. A redrive or replay waits for the earlier ones of its key, but for no live retry.
// Only a replay to a queue with key lanes waits for that, too.
func (b *Broker) ToQueues() broker.Publisher { return publisher{b} }

type publisher struct{ broker *Broker }

// PublishEach implements broker.Publisher.
func (p publisher) PublishEach(ctx context.Context, name string, msgs ...*message.Message) []error {
	errs := p.publishEach(ctx, name, msgs...)

	isRefusedLetter := len(msgs) == 1 && broker.ResultOf(errs[0]) == broker.Refused && isDead(msgs[0])
	if isRefusedLetter {
		if short, changed := shortened(msgs[0]); changed {
			return p.publishEach(ctx, name, short)
		}
	}

	return errs
}

func (p publisher) publishEach(ctx context.Context, name string, msgs ...*message.Message) (errs []error) {
	if len(msgs) == 1 { // as each dead letter is
		if holder := p.broker.holderOf(name, msgs[0]); holder != nil {
			return []error{p.broker.putAndHold(ctx, holder, msgs[0])}
		}
	}

	s := sender{broker: p.broker, queue: p.broker.queue(name)}
	if slices.ContainsFunc(msgs, s.queue.belongsInBroker) {
		return p.broker.Broker.ToQueues().PublishEach(ctx, name, msgs...)
	}
	for some := range slices.Chunk(msgs, putRows) {
		errs = append(errs, s.sendEach(ctx, some)...)
	}

	return errs
}

// sender is one call of PublishEach.
type sender struct {
	broker *Broker
	queue  *queue
	outage error // ends the call, or later messages would pass the ones that are sent again
}

func (s *sender) sendEach(ctx context.Context, msgs []*message.Message) []error {
	errs := make([]error, len(msgs))
	var rows []queued.Row
	var results []*error // of the rows
	for i, msg := range msgs {
		row, err := s.broker.copyFor(s.queue.name, msg)
		if err != nil {
			errs[i] = err
			continue
		}
		if !s.queue.joinKeyLane(ctx, &row) {
			row.Message = s.withLane(row.Message)
			row.Lane = s.laneOf(ctx, row.Message)
		}
		rows = append(rows, row)
		results = append(results, &errs[i])
	}

	for _, batch := range s.queue.Batches(ctx, rows) {
		together := s.send(ctx, queued.Pick(rows, batch)...)
		for _, i := range batch {
			*results[i] = together
			if broker.ResultOf(together) == broker.Refused && len(batch) > 1 { // only some rows may be at fault
				*results[i] = s.send(ctx, rows[i])
			}
		}
	}

	return errs
}

func (s *sender) send(ctx context.Context, rows ...queued.Row) error {
	if s.outage != nil {
		return s.outage
	}

	err := s.broker.put(ctx, s.queue, 0, func() error { return s.queue.PutLast(ctx, rows...) })
	switch broker.ResultOf(err) {
	case broker.NotSent:
		s.outage = err
	case broker.Unknown:
		s.outage = broker.NotSent.Errorf("an earlier message got no answer: %s", err.Error())
	case broker.Confirmed, broker.Refused:
	}

	return err
}

// withLane gives a replay, or the redrive of a letter that is older than its queue's rule, the lane that its subscriber
// would have given it. Its retries and its letter keep that.
func (s *sender) withLane(msg *message.Message) *message.Message {
	name := s.broker.Capabilities().LaneMetadata
	if msg.Metadata[name] != "" {
		return msg
	}

	var lane string
	laner, computes := broker.As[port.ReplayLaner](s.broker.Broker)
	if keys := s.queue.keyLanes.Load(); keys != nil {
		lane = keys.of(msg)
	} else if computes && msg.Metadata[wire.HeaderReplay] != "" {
		lane = laner.ReplayLane(msg)
	}

	if lane != "" {
		msg = msg.CopyWithContext()
		msg.Metadata.Set(name, lane)
	}

	return msg
}

// laneOf returns "" unless the message is the redrive or replay of a lane's message.
func (s *sender) laneOf(ctx context.Context, msg *message.Message) string {
	name := s.broker.Capabilities().LaneMetadata
	if name == "" || isDead(msg) || s.queue.consumer.Load().Numbered {
		return ""
	}

	key := msg.Metadata[name]
	replay := msg.Metadata[wire.HeaderReplay] != ""
	if replay { // the event has not passed the transport, which would have made a key of these
		key = cmp.Or(key, msg.Metadata[wire.RecordKey], msg.Metadata[wire.HeaderGroup])
	}
	key = wire.Bounded(key)

	switch recovering := s.queue.consumer.Load().Recovering; {
	case key == "":
		return ""
	case msg.Metadata[wire.HeaderRedrive] != "":
		return queued.RedriveLane(key)
	case replay && recovering != nil && !recovering(ctx): // a recovery keeps the order itself, and waits for each run
		return queued.RedriveLane(key)
	}

	return ""
}

// put writes rows that are due after wait.
func (b *Broker) put(ctx context.Context, u *queue, wait time.Duration, write func() error) error {
	if b.lifetime.Err() != nil {
		return broker.NotSent.Errorf("publish to queue %q: %w", u.name, broker.ErrClosed)
	}

	err := write()
	u.writes.Add(1)
	switch {
	case err != nil && ctx.Err() == nil:
		b.fail(u, err)
	case wait <= pollEvery:
		time.AfterFunc(wait, u.signal)
	}

	return err
}

// Delay implements broker.Delayer. If msg has the Delivery of a lane, the lane's later messages wait behind the retry,
// unless it is pending.
func (b *Broker) Delay(ctx context.Context, name string, msg *message.Message, d time.Duration) error {
	u := b.queue(name)
	row, err := b.copyFor(name, msg)
	if err != nil {
		return err
	}

	resend := letter.ResendOf(ctx)
	row.Lane = u.laneOf(msg)
	row.Key = resend.Key
	row.MayProbe = resend.MayProbe

	write := func() error { return u.Put(ctx, d, row) }
	if wire.PendingOf(msg.Metadata.Get).Waits() {
		if msg.Metadata[wire.HeaderReplay] == "" { // a pending redrive waits for live messages, so its letter must hold none
			row.Lane = row.LiveLane()
		}
		write = func() error { return u.PutPending(ctx, d, row) }
	}
	if row.Lane != "" {
		defer u.lanes.add(row.LaneID()) // also after an error, because the commit may have succeeded
	}

	return b.put(ctx, u, d, write)
}

// KeepsLanes reports whether the later messages of a lane wait behind a retry of the queue.
func (b *Broker) KeepsLanes(queue string) bool { return !b.queue(queue).consumer.Load().Numbered }
