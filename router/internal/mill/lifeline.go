package mill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/internal/intake"
)

// closeWait limits the wait for the router at the end.
const closeWait = 3 * time.Second

// The names under which the router knows the lifeline. An error of the first subscriptions begins with
// "cannot subscribe topic handlers".
const (
	lifelineName  = "sekali service"
	lifelineTopic = "handlers"
)

// lifeline ties the run of a service to the Run of its router.
//
// A plugin takes the router apart, and holds Run while the service checks the handlers, so that Run returns a refusal. But a
// plugin has neither the context of Run nor a shutdown hook. So it adds one handler that gets no message. The subscription of
// that handler ends with the context of Run or with the router's Close, and the router waits until its channel is closed.
//
// With Attach, the application calls the router's Run, and the plugin starts the service. With NewRouter, the application
// starts the service, which calls the router's Run.
type lifeline struct {
	router     *message.Router
	probes     *prober
	logger     *slog.Logger
	runService func() error // nil with NewRouter

	begun atomic.Bool // the one of the two that the application calls has started the other

	probed     chan error // gets the result of the plugin's probes, and of a Run that the service has called
	accepted   signal     // the plugin may return
	subscribed signal     // the router has run all its plugins
	up         signal     // the service consumes
	closed     signal     // see Events.Closed
	ended      signal     // the service's run has returned, or is about to
	runEnded   signal     // the router's Run has returned; only with NewRouter
	err        error      // of the service; it is set before ended

	mu      sync.Mutex
	events  Events
	context context.Context //nolint:containedctx // has the values for the subscriptions
	stopped <-chan struct{} // of the lifeline's subscription; nil before it
}

// signal is a channel that is closed once.
type signal struct {
	done chan struct{}
	send func()
}

func newSignal() signal {
	done := make(chan struct{})
	return signal{done: done, send: sync.OnceFunc(func() { close(done) })}
}

func (s signal) wasSent() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

func newLifeline(r *message.Router, logger *slog.Logger) *lifeline {
	return &lifeline{
		router: r, logger: logger, probed: make(chan error, 2),
		accepted: newSignal(), subscribed: newSignal(), up: newSignal(), closed: newSignal(), ended: newSignal(), runEnded: newSignal(),
	}
}

// start returns when the router is taken apart.
func (l *lifeline) start(ctx context.Context, events Events) error {
	if l.runService != nil && !l.begun.Load() {
		return errors.New("the service is attached to a router: call router.Run in place of Run and Start")
	}

	l.mu.Lock()
	l.events = events
	l.context = context.WithoutCancel(ctx) // the handlers end after the last ack
	l.mu.Unlock()
	if l.closed.wasSent() {
		events.Closed(nil)
	}

	if l.runService == nil {
		l.router.AddPlugin(l.plugin) // now, so that it is the last one
		l.begun.Store(true)
		go func() {
			defer l.runEnded.send()
			l.probed <- cmp.Or(l.router.Run(l.values()), unexpected("it has not run its plugins"))
			l.close(nil)
		}()
	}

	return <-l.probed
}

// plugin returns when the service has accepted the handlers, or has ended.
func (l *lifeline) plugin(*message.Router) error {
	l.probed <- l.probes.run()
	if l.runService != nil {
		l.begun.Store(true)
		go l.runAttached()
	}

	select {
	case <-l.accepted.done:
	case <-l.ended.done:
		if l.err != nil {
			return fmt.Errorf("Sekali has not started: %w", l.err)
		}
	}
	l.router.AddHandler(lifelineName, lifelineTopic, l, "", l, message.PassthroughHandler)

	return nil
}

// runAttached runs the service, and then ends the router.
//
// Once the router runs, its Run can only return nil. If the service fails then, the program would end as if all were well. So
// the router stays open until the application ends it, while App.Ready, App.Wait and "sekali status" report the failure.
func (l *lifeline) runAttached() {
	l.err = l.runService()
	l.ended.send()

	if l.err != nil && l.up.wasSent() {
		l.logger.Error("the service has ended, so it neither handles nor sends messages: restart the process", "err", l.err)
		<-l.closed.done
	}
	l.closeRouter()
}

// stopOwnRouter ends a router that the service has started.
func (l *lifeline) stopOwnRouter() {
	if !l.accepted.wasSent() {
		l.err = errors.New("see the error of its start")
	}
	l.ended.send()
	l.closeRouter()
	intake.Await(l.runEnded.done, closeWait)
}

// closeRouter ends the router's handlers. It begins the router's Close first, or Watermill logs their end as an error.
func (l *lifeline) closeRouter() {
	l.mu.Lock()
	stopped := l.stopped
	l.mu.Unlock()

	if stopped != nil {
		go func() { _ = l.router.Close() }() // it waits in vain for a handler that was never started
		intake.Await(stopped, closeWait)
	}
	l.probes.endAll()
}

// awaitPlugins lets the Run of an attached router go on, and returns when the later plugins have run.
func (l *lifeline) awaitPlugins(ctx context.Context) error {
	if l.runService == nil {
		return nil
	}

	l.accepted.send()
	select {
	case <-l.subscribed.done:
		return l.probes.laterPlugins
	case <-ctx.Done():
		return fmt.Errorf("a plugin of the router has failed or has not returned: %w", context.Cause(ctx))
	}
}

// awaitService returns when the service consumes, or has ended. The router calls it for the lifeline and for each later
// handler, with a context that has the values of its Run.
func (l *lifeline) awaitService(ctx context.Context) error {
	if !l.subscribed.wasSent() {
		l.mu.Lock()
		l.context = context.WithoutCancel(ctx)
		l.mu.Unlock()
		l.subscribed.send()
	}

	select {
	case <-l.up.done:
		return nil
	case <-l.ended.done:
		return l.err
	}
}

// watch is the lifeline's subscription.
func (l *lifeline) watch(ctx context.Context) error {
	context.AfterFunc(ctx, func() { l.close(nil) })
	if err := l.awaitService(ctx); err != nil {
		return err
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.stopped = ctx.Done()

	return nil
}

// add starts a handler that the router has got after its start.
func (l *lifeline) add(ctx context.Context, h *Handler) error {
	if err := l.awaitService(ctx); err != nil {
		return err
	}
	if l.ended.wasSent() {
		return errors.New("Sekali's service has ended")
	}

	return l.events.Added(h)
}

func (l *lifeline) running(ctx context.Context) {
	l.up.send()
	l.accepted.send()

	select {
	case <-l.router.Running():
	case <-ctx.Done():
	}
}

// close tells the service that the router ends.
func (l *lifeline) close(cause error) {
	l.mu.Lock()
	closed := l.events.Closed
	l.closed.send()
	l.mu.Unlock()

	if closed != nil {
		closed(cause)
	}
}

func (l *lifeline) values() context.Context {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.context
}

// The router needs a subscriber and a publisher for the lifeline's handler. The prober takes the place of both.

// Subscribe implements message.Subscriber.
func (*lifeline) Subscribe(context.Context, string) (<-chan *message.Message, error) {
	return nil, unexpected("it bypasses a subscriber decorator")
}

// Publish implements message.Publisher.
func (*lifeline) Publish(string, ...*message.Message) error {
	return unexpected("it bypasses a publisher decorator")
}

// Close implements message.Subscriber and message.Publisher.
func (*lifeline) Close() error { return nil }
