package settle

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Detachable is a Message that is settled on the goroutine of a consume loop, which must not wait for a broker alarm.
type Detachable interface {
	// Detached returns a channel that is closed when the delivery is parked, or nil if its caller can wait.
	Detached() <-chan struct{}
}

// publishOnce runs one try of a publish. If the broker blocks publishers meanwhile, the delivery is parked. A shutdown
// then ends the try, which cannot succeed.
func (d *Delivery) publishOnce(ctx context.Context, fn func(ctx context.Context) error) error {
	on := d.in.AMQP
	if on == nil || on.Parker == nil {
		return fn(ctx)
	}

	ctx, cancel := context.WithCancel(ctx)
	blocked := make(chan bool, 1)
	go func() {
		parked := on.Parker.Park(ctx)
		if parked {
			select {
			case <-d.ctx.Done():
				cancel()
			case <-ctx.Done():
			}
		}
		blocked <- parked
	}()
	defer func() {
		cancel()
		d.blocked = <-blocked
		d.parked = d.parked || d.blocked
	}()

	return fn(ctx)
}

// parkIfRefused parks a delivery whose dead letter the broker has refused, as for a missing permission or a full queue. It
// may have no other way out until an operator acts, and must not hold up the messages behind it meanwhile.
func (d *Delivery) parkIfRefused(err error) {
	on := d.in.AMQP
	if on == nil || on.Parker == nil || broker.ResultOf(err) != broker.Refused {
		return
	}

	on.Parker.ParkNow()
	d.parked = true
}

// leaveAs applies the last decision about a delivery, and settles it.
func (d *Delivery) leaveAs(last decision) {
	d.leave(func() (settle, ack bool) { return true, d.apply(last) })
}

// leave runs a step that publishes, and settles the delivery if the step says so. It reports whether that is done, or
// goes on in the background.
func (d *Delivery) leave(step func() (settle, ack bool)) (settled bool) {
	done := make(chan bool, 1)
	run := func() {
		settle := true // guard settles the delivery if step does not return
		defer func() { done <- settle }()

		var ack bool
		aborted := d.guard(func() { settle, ack = step() })
		if settle && !aborted {
			d.finish(ack)
		}
	}

	var detached <-chan struct{}
	if m, ok := d.message.(Detachable); ok {
		detached = m.Detached()
	}
	if detached == nil {
		run()
	} else {
		go run()
	}

	select {
	case settled = <-done:
		return settled
	case <-detached:
		return true
	}
}
