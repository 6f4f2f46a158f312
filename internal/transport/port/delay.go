package port

import (
	"context"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Delayer is the middleware.Delayer of one queue.
type Delayer struct {
	Broker broker.Delayer
	Queue  string
	Delays []time.Duration // at least one
}

// Steps implements settle.Stepper.
func (d Delayer) Steps() []time.Duration { return d.Delays }

// Delay implements middleware.Delayer.
func (d Delayer) Delay(ctx context.Context, msg *message.Message, want time.Duration) (time.Duration, error) {
	step := settle.Step(d.Delays, want)
	if err := d.Broker.Delay(ctx, d.Queue, msg, step); err != nil {
		return 0, fmt.Errorf("delay by %s: %w", step, err)
	}

	return step, nil
}
