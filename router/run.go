package router

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/offsets"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/startup"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Run checks the queues, registers the consumers, and handles messages until ctx ends. Then
// running handlers can finish within CloseTimeout, and all other messages return to their
// queues. In the rest of that time, the relay sends what is committed and due, or a warning counts it. If a
// server has fallen silent, Run returns about a second after CloseTimeout, and leaves the rest to other instances.
//
// It returns nil when ctx has ended, even if that was before the first message. It returns an
// error if it could not start, if all consumers have ended before ctx,
// or if handlers were still running after CloseTimeout. Their
// messages are delivered again, and skipped if the handler has committed by then. A Router
// runs once.
func (r *Router) Run(ctx context.Context) error {
	if r.ran.Swap(true) {
		return errors.New("run: this router has been started before: build a new one with New")
	}
	lifetime, end := context.WithCancel(ctx)
	defer end()
	r.lifetime = lifetime
	r.plan = *startup.PlanOf(r)
	if c := &r.config; c.Outbox != nil { // a wrapper may get its outbox after New
		r.link = outboxlink.OfConfigured(c.Outbox, c.Logger).Recovery
		r.link.ShowJobsIn(r.history)
	}
	shutdown := cmp.Or(r.plan.Shutdown, startup.NewShutdown(r.config.CloseTimeout, r.config.Logger))
	closeRouter := sync.OnceValue(func() error {
		shutdown.Begin()
		r.closedAt = time.Now()
		r.closing.Store(true)
		return r.router.Close()
	})
	r.others.end = closeRouter
	if !r.plan.SimulatedCrashes {
		r.ledger = crashes.Open(inboxlink.Of(r.inbox).Crashes, r.config.Logger)
		r.ledger.ReportTo(func(err error) { r.history.Job(history.CrashMarks, "").Report(lifetime, err, history.Soon) })
	}
	if table := tablequeue.Of(r.broker); table != nil {
		table.ShowJobsIn(r.history)
	}
	r.history.ClearExit()
	err := r.start(ctx)
	if err != nil { // Watermill's Close would wait for handlers that it has not started
		closeRouter = func() error { return nil }
	}
	stopRelay := func() error { return nil }
	switch {
	case err == nil:
		if r.ledger != nil && !port.CapabilitiesOf(r.broker).Redeliveries {
			r.ledger.Watch(ctx, private.Of(r.inbox).Service())
		}
		stopRelay = r.relay(ctx, closeRouter)
		r.history.Watch(r, func() []history.Stall { return r.stallsUnlessStopping(ctx) })
		r.firstHeartbeat(ctx)
		if r.plan.Prepared != nil {
			r.plan.Prepared()
		}
		go r.depthsJob().Run(lifetime)
		// Watermill's router must not wait for the subscriber before it waits for handlers.
		defer context.AfterFunc(ctx, func() { _ = closeRouter() })()
		if err = cmp.Or(r.router.Run(context.WithValue(ctx, bindingKey{}, binding{router: r})), r.others.err()); err == nil && ctx.Err() == nil {
			err = fmt.Errorf("run: the consumers of all queues have ended (%s), the log has the cause", r.queues())
		}
	case ctx.Err() != nil && (errors.Is(err, context.Cause(ctx)) || errors.Is(err, ctx.Err())):
		r.config.Logger.Info("stopped before it was ready", "err", err)
		shutdown.Finish("the relay", func() { r.countUnsent(ctx) })
		err = nil
	}
	closing := errors.Join(closeRouter(), shutdown.Do("the subscriptions", r.closeSubscribers))
	var recorded atomic.Bool
	shutdown.Finish("the last heartbeat", func() {
		inboxlink.Of(r.inbox).ReturnConnections()
		recorded.Store(r.ended())
	})
	if relay := shutdown.Do("the relay", stopRelay); relay != nil { // after the last commit
		err = relay
	}
	if err != nil && ctx.Err() == nil {
		r.history.RecordExit(err)
	}

	if store, ok := inboxlink.Of(r.inbox).Store.(sqldb.Aborter); ok && shutdown.Overran() && !recorded.Load() {
		store.AbortTransactions()
	}
	closing = r.explainClosing(closing, recorded.Load(), shutdown.Overran())
	if r.rabbit != nil {
		closing = errors.Join(closing, shutdown.Do("the broker's connections", r.broker.Close))
	}
	return secret.Error(errors.Join(err, closing))
}

// explainClosing returns the error of a stop. closing is that of Watermill's router and the subscribers, recorded says that
// the database has taken the last heartbeat, and overran that the stop has given up on a step.
func (r *Router) explainClosing(closing error, recorded, overran bool) error {
	n := r.abandoned()
	if n == 0 && closing != nil && overran {
		return fmt.Errorf("run: %w, and a server has not answered in time: check the broker and the database", closing)
	}
	if n == 0 {
		return closing
	}

	fix := "make them faster, or raise CloseTimeout and the time after which the process is killed"
	if !recorded {
		fix = "the database has not answered either, so check it first; otherwise " + fix
	}

	return fmt.Errorf("run: %d handlers did not return within the CloseTimeout of %s, so their messages are delivered again: %s",
		n, r.config.CloseTimeout, fix)
}

func (r *Router) closeSubscribers() error {
	errs := make([]error, len(r.subscribers))
	for i, s := range r.subscribers {
		errs[i] = s.Close()
	}
	return errors.Join(errs...)
}

// abandoned counts the handlers that outlasted CloseTimeout. For other subscribers, Watermill's router reports them.
func (r *Router) abandoned() (n int64) {
	for _, s := range r.subscribers {
		switch s := s.(type) {
		case *rabbit.Subscriber:
			n += s.Stats().Abandoned
		case pump.Direct:
			n += s.Abandoned()
		}
	}
	return n
}

// Ready returns nil while the service handles messages, and otherwise what is wrong. Use it for a readiness
// probe: a rollout then stops if the new version has a configuration error. Do not use it for a liveness
// probe, because a restart does not bring a database back. It reports handlers, queues and a relay that have made no
// progress for 12 s, see the Ready methods of the inbox, the outbox and the connection. Each such stall is logged when
// it begins and when it ends.
func (r *Router) Ready() error {
	if !r.router.IsRunning() || r.closing.Load() {
		return errors.New("the service is starting or stopping")
	}
	errs := []error{r.broker.Ready(), r.relayReady()}
	for _, b := range r.inboxes() {
		errs = append(errs, b.Ready())
	}
	for _, c := range r.running {
		errs = append(errs, c.ended())
	}
	return secret.Error(errors.Join(errs...))
}

func (r *Router) relayReady() error {
	if o, ok := r.config.Outbox.(readyReporter); ok {
		return o.Ready()
	}
	return nil
}

func (c consumer) ended() error {
	select {
	case <-c.handler.Stopped():
		return fmt.Errorf("the consumer of queue %q has ended, the log has the cause", c.queue)
	default:
		return nil
	}
}

// stallsUnlessStopping looks for the stop again afterwards, because a stop that begins meanwhile ends the consumers, which is no stall.
// run is the context of Run.
func (r *Router) stallsUnlessStopping(run context.Context) []history.Stall {
	all := r.stalls()
	if r.closing.Load() || run.Err() != nil {
		return nil
	}
	return all
}

// stalls is Ready for the log and for operators. The inboxes watch their handlers themselves.
func (r *Router) stalls() []history.Stall {
	if r.closing.Load() {
		return nil
	}

	all := append(history.Stalled(history.Broker, "", port.Stall(r.broker)), history.Stalled(history.Relay, "", r.relayReady())...)
	if !r.router.IsRunning() {
		return all
	}
	for _, c := range r.running {
		err := cmp.Or(c.ended(), offsets.LinkOf(r.broker).Wait(c.queue), history.Leftover(r.leftovers, c.queue))
		if table := tablequeue.Of(r.broker); table != nil && err == nil {
			err = table.LaneProblem(c.queue)
		}
		all = append(all, history.Stalled(history.Subscription, cmp.Or(r.stackConfig(c.queue).Consumer, c.queue), err)...)
	}
	return all
}

// inboxes returns that of the service, and one for each HandleCall.
func (r *Router) inboxes() []*inbox.Inbox {
	all := []*inbox.Inbox{r.inbox}
	for _, h := range r.handlers {
		if h.inbox != r.inbox {
			all = append(all, h.inbox)
		}
	}
	return all
}

// ended tells operators that the consumers have ended. It reports whether the database has answered within a second.
func (r *Router) ended() (answered bool) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	var closing sync.WaitGroup
	closing.Go(func() { r.ledger.Close(ctx) })
	defer closing.Wait()
	r.history.Unwatch(r)
	r.link.Flush(ctx)
	consumers := append(slices.Collect(maps.Keys(r.others.stacks)), r.config.Stack.Consumer)
	for _, h := range r.handlers {
		consumers = append(consumers, r.broker.Queue(h.topic))
	}
	for _, b := range r.inboxes() {
		b.Ended(ctx, consumers...)
	}

	return ctx.Err() == nil
}

// queues names the queues of the handlers.
func (r *Router) queues() string {
	names := slices.Sorted(maps.Keys(r.others.stacks))
	for _, h := range r.handlers {
		names = append(names, r.broker.Queue(h.topic))
	}
	return strings.Join(names, ", ")
}
