package rabbit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Delayer sends a message to a retry queue. When the time of that queue is over, the broker
// puts the message back into the queue that it came from. There is a queue for each delay,
// because a message with a short time would wait behind one with a long time. It is safe for
// concurrent use.
type Delayer struct {
	steps  []time.Duration
	queues *Publisher
}

// NewDelayer publishes through p. steps are the delays that have retry queues, in rising
// order. Nil means DefaultRetrySteps.
func NewDelayer(p *Publisher, steps []time.Duration) (*Delayer, error) {
	if steps == nil {
		steps = DefaultRetrySteps()
	}
	err := checkSteps("steps", steps)
	if p == nil {
		err = errors.Join(err, errors.New("publisher is nil: make one with NewPublisher"))
	}
	if len(steps) == 0 {
		err = errors.Join(err, errors.New("steps is empty: without retry queues there is no delayed retry"))
	}
	if err != nil {
		return nil, fmt.Errorf("new delayer: %w", err)
	}
	return &Delayer{steps: slices.Clone(steps), queues: p.ToQueues()}, nil
}

var _ settle.Stepper = (*Delayer)(nil)

// Steps returns the delays that have retry queues.
func (d *Delayer) Steps() []time.Duration { return slices.Clone(d.steps) }

// errForeign comes again with each try, unlike ErrNotSent.
var errForeign = broker.Refused.Errorf("it did not come from this package's Subscriber")

// Check looks for the retry queues of a queue. If one is missing, the error names it and
// wraps ErrNoQueue.
func (d *Delayer) Check(ctx context.Context, queue string) error {
	for _, step := range d.steps {
		err := d.queues.wire.conn.findLetterQueue(ctx, RetryQueue(queue, step), queue)
		if errors.Is(err, ErrNoQueue) {
			return fmt.Errorf("delayed retry of %q needs a retry queue for each step: %w", queue, err)
		}
		if err != nil {
			return fmt.Errorf("look for the retry queues of %q: %w", queue, err)
		}
	}
	return nil
}

// Delay publishes msg, which came from our Subscriber, to the retry queue with the longest
// step that is not longer than want, or to the first one. It returns the step. Nil means
// confirmed: only then may the delivery be acknowledged. See Publisher.ToQueues for what is
// sent.
//
// After inbox.RetryAfter, the consumer delays a message again until its time has come.
func (d *Delayer) Delay(ctx context.Context, msg *message.Message, want time.Duration) (time.Duration, error) {
	del, ok := inbound.AMQPOf(msg.Context())
	if !ok {
		return 0, fmt.Errorf("delay message %q: %w", msg.UUID, errForeign)
	}
	step := settle.Step(d.steps, want)
	if err := d.queues.PublishEach(ctx, RetryQueue(del.Queue, step), msg)[0]; err != nil {
		return 0, fmt.Errorf("delay by %s: %w", step, err)
	}
	return step, nil
}
