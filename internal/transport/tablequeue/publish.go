package tablequeue

import (
	"context"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// putRows limits the rows of one transaction.
const putRows = 100

// ToQueues implements broker.Broker. Its messages are in no lane: a redrive or replay waits for nothing.
func (b *Broker) ToQueues() broker.Publisher { return publisher{b} }

type publisher struct{ broker *Broker }

// PublishEach implements broker.Publisher.
func (p publisher) PublishEach(ctx context.Context, name string, msgs ...*message.Message) (errs []error) {
	u := p.broker.queue(name)
	for some := range slices.Chunk(msgs, putRows) {
		rows := make([]queued.Row, len(some))
		for i, msg := range some {
			rows[i].Message = msg
		}

		together := p.broker.put(ctx, u, 0, rows...)
		for _, r := range rows {
			if broker.ResultOf(together) == broker.Refused && len(rows) > 1 { // only some rows may be at fault
				errs = append(errs, p.broker.put(ctx, u, 0, r))
			} else {
				errs = append(errs, together)
			}
		}
	}

	return errs
}

func (b *Broker) put(ctx context.Context, u *queue, wait time.Duration, rows ...queued.Row) error {
	if b.lifetime.Err() != nil {
		return broker.NotSent.Errorf("publish to queue %q: %w", u.name, broker.ErrClosed)
	}

	err := u.Put(ctx, wait, rows...)
	switch {
	case err != nil && ctx.Err() == nil:
		b.fail(u, err)
	case wait <= pollEvery:
		time.AfterFunc(wait, u.signal)
	}

	return err
}

// Delays implements broker.Delayer. The table can wait for any time.
func (*Broker) Delays(_ context.Context, _ string, wanted []time.Duration) ([]time.Duration, error) {
	if wanted == nil {
		return settle.DefaultDelays(), nil
	}

	return wanted, nil
}

// Delay implements broker.Delayer. If msg has the Delivery of a lane, the lane's later messages wait behind the retry.
func (b *Broker) Delay(ctx context.Context, name string, msg *message.Message, d time.Duration) error {
	u := b.queue(name)
	row := queued.Row{Message: msg, Lane: u.laneOf(msg), Key: letter.ResendOf(ctx).Key}
	if row.Lane != "" {
		defer u.lanes.add(row.LaneID()) // also after an error, because the commit may have succeeded
	}

	return b.put(ctx, u, d, row)
}

// Delayer is the middleware.Delayer of one queue.
type Delayer struct {
	Broker *Broker
	Queue  string
}

var _ settle.LaneKeeper = Delayer{}

// Delay implements middleware.Delayer.
func (d Delayer) Delay(ctx context.Context, msg *message.Message, wait time.Duration) (time.Duration, error) {
	return wait, d.Broker.Delay(ctx, d.Queue, msg, wait)
}

// KeepsLanes implements settle.LaneKeeper.
func (d Delayer) KeepsLanes() bool { return !d.Broker.queue(d.Queue).consumer.Numbered }
