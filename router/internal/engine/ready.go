package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
)

// ErrNotRunning is why a service is not ready before the end of its start, and from the beginning of its stop.
var ErrNotRunning = errors.New("the service is starting or stopping")

// Ready returns nil while the consumers handle messages, and otherwise what is wrong.
func (e *Engine) Ready() error {
	if !e.HasSubscribed() || e.closing.Load() {
		return ErrNotRunning
	}
	errs := []error{e.Broker.Ready(), e.relayReady()}
	for _, b := range e.inboxes() {
		errs = append(errs, b.Ready())
	}
	for _, c := range e.all() {
		errs = append(errs, c.ended())
	}
	return secret.Error(errors.Join(errs...))
}

// HasSubscribed reports whether the consumers have subscribed.
func (e *Engine) HasSubscribed() bool {
	select {
	case <-e.receiver.running:
		return true
	default:
		return false
	}
}

func (e *Engine) relayReady() error {
	if o, ok := e.Outbox.(readyReporter); ok {
		return o.Ready()
	}
	return nil
}

// wasStopped reports whether the application has stopped the consumer's handlers.
func (c *consumer) wasStopped() bool { return c.IsStopping != nil && c.IsStopping() }

func (c *consumer) ended() error {
	select {
	case <-c.stopped:
		if c.wasStopped() {
			return nil
		}
		return fmt.Errorf("the consumer of queue %q has ended, the log has the cause", c.queue)
	default:
		return nil
	}
}

// stallsUnlessStopping looks for the stop again afterwards, because a stop that begins meanwhile ends the consumers, which is
// no stall. run is the context of Run.
func (e *Engine) stallsUnlessStopping(run context.Context) []history.Stall {
	all := e.stalls()
	if e.closing.Load() || run.Err() != nil {
		return nil
	}
	return all
}

// stalls is Ready for the log and for operators. The inboxes watch their handlers themselves.
func (e *Engine) stalls() []history.Stall {
	if e.closing.Load() {
		return nil
	}

	all := history.Stalled(history.Broker, "", port.Stall(e.Broker))
	all = append(all, history.Stalled(history.Relay, "", e.relayReady())...)
	if !e.HasSubscribed() {
		return all
	}
	for _, c := range e.all() {
		err := cmp.Or(c.ended(), offsets.LinkOf(e.Broker).Wait(c.queue), history.Leftover(e.leftovers, c.queue))
		if table := tablequeue.Of(e.Broker); table != nil && err == nil {
			err = table.LaneProblem(c.queue)
		}
		all = append(all, history.Stalled(history.Subscription, c.Name, err)...)
	}
	return all
}
