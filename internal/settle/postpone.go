package settle

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// notBefore returns the time that the handler asked for with inbox.RetryAfter, or zero. Only AMQP deliveries need
// it, because their retry queues have fixed delays.
func (d *Delivery) notBefore(next decision) time.Time {
	wait, wanted := inbox.RetryDelay(next.reason)
	if _, amqp := letter.FromContext(d.ctx); !amqp || !wanted || !next.attempt {
		return time.Time{}
	}
	return time.Now().Add(wait)
}

// postpone sends a retry that came back early to the next retry queue. That is no attempt. If the queue refuses it,
// the message is not postponed: it would block those behind it.
func (d *Delivery) postpone() (postponed, acknowledge bool) {
	if d.facts.Attempts == 0 || len(d.config.Policy.Delays) == 0 {
		return false, false
	}
	facts, early := letter.Early(d.message)
	if !early {
		return false, false
	}

	confirmed := d.publish("delayed retry", facts.LastError, publishTries, func(ctx context.Context) error {
		_, err := d.message.Delay(ctx, facts, time.Until(facts.NotBefore))
		return err
	})
	return confirmed || d.ctx.Err() != nil, confirmed
}
