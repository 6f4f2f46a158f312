package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Run starts the consumers, the relay and the collectors, and stops them when ctx ends or one of them fails.
//
// At the stop, running handlers can finish within CloseTimeout, and all other messages return to their queues. In the rest of
// that time, the relay sends what is committed and due. Run returns nil when ctx has ended, even before the first message. It
// returns an error if it could not start, if all consumers have ended before ctx, or if handlers have outlasted CloseTimeout.
func (e *Engine) Run(ctx context.Context, o Options) error {
	work := jobs.NewRunner(ctx)
	e.begin(work, o)
	err := e.run(work)

	if failure := work.Stop(e.options.Shutdown); failure != nil { // it has stopped the consumers
		err = failure
	}

	return secret.Error(err)
}

// begin sets the fields of a run.
func (e *Engine) begin(work *jobs.Runner, o Options) {
	lifetime := work.Context()
	e.options = o
	e.work = work
	e.lifetime = lifetime
	e.stop = func() error { return nil } // nothing has subscribed yet

	if !o.NoCrashCount {
		e.ledger = crashes.Open(inboxlink.Of(e.Inbox).Crashes, e.config.Logger)
		e.ledger.ReportTo(func(err error) { e.history.Job(history.CrashMarks, "").Report(lifetime, err, history.Soon) })
	}
	if table := tablequeue.Of(e.Broker); table != nil {
		table.ShowJobsIn(e.history)
	}
	e.history.ClearExit()
}

// run returns when the consumers and the relay have ended.
func (e *Engine) run(work *jobs.Runner) error {
	ctx := work.Context()
	stopRelay := func() error { return nil }

	err := e.start(ctx)
	interrupted := ctx.Err() != nil && (errors.Is(err, context.Cause(ctx)) || errors.Is(err, ctx.Err()))
	switch {
	case err == nil:
		e.stop = sync.OnceValue(e.stopConsumers)
		stopRelay = e.relay(ctx)
		err = e.consume(work)
	case interrupted:
		e.config.Logger.Info("stopped before it was ready", "err", err)
		e.options.Shutdown.Finish("the relay", func() { e.countUnsent(ctx) })
		err = nil
	}

	return e.shutDown(ctx, err, stopRelay)
}

// consume handles messages until the consumers are stopped, or have all ended.
func (e *Engine) consume(work *jobs.Runner) error {
	ctx := work.Context()
	if e.ledger != nil {
		service := private.Of(e.Inbox).Service()
		e.ledger.LookBack(ctx, service)
		if !port.CapabilitiesOf(e.Broker).Redeliveries {
			e.ledger.Watch(ctx, service)
		}
	}
	e.history.Watch(e, func() []history.Stall { return e.stallsUnlessStopping(ctx) })
	heartbeat := e.firstHeartbeat(ctx)

	collecting := sync.OnceValue(func() bool { return e.startCollectors(e.options.Collectors()) })
	if e.options.CollectFirst {
		collecting()
	}
	work.Go("the start", func(ctx context.Context) error {
		goesOn := e.receiver.awaitQueues(ctx.Done()) && ctx.Err() == nil
		if !goesOn {
			return nil
		}
		e.options.Subscribed(ctx)
		if !collecting() {
			return nil
		}

		select {
		case <-heartbeat:
			e.announce(ctx)
		case <-ctx.Done():
		}
		return nil
	})
	go e.depthsJob().Run(ctx)

	defer context.AfterFunc(ctx, func() { _ = e.stop() })() // shutDown gets its result
	e.receiver.run(ctx)

	err := e.failed()
	if err == nil && ctx.Err() == nil {
		err = fmt.Errorf("run: the consumers of all queues have ended (%s), the log has the cause",
			strings.Join(e.queues(), ", "))
	}

	return err
}

func (e *Engine) stopConsumers() error {
	e.options.Shutdown.Begin()
	e.closedAt = time.Now()
	e.joining.Lock()
	e.closing.Store(true)
	e.joining.Unlock()

	return e.receiver.close()
}

// shutDown ends the consumers, and then the relay. cause is why the run has ended by itself, or nil.
func (e *Engine) shutDown(ctx context.Context, cause error, stopRelay func() error) error {
	shutdown := e.options.Shutdown
	closing := errors.Join(e.stop(), shutdown.Do("the subscriptions", e.closeSubscribers))

	var recorded atomic.Bool
	shutdown.Finish("the last heartbeat", func() {
		inboxlink.Of(e.Inbox).ReturnConnections()
		recorded.Store(e.ended())
	})
	cause = cmp.Or(shutdown.Do("the relay", stopRelay), cause) // after the last commit
	if cause != nil && ctx.Err() == nil {
		e.history.RecordExit(cause)
	}

	if store, ok := inboxlink.Of(e.Inbox).Store.(sqldb.Aborter); ok && shutdown.Overran() && !recorded.Load() {
		store.AbortTransactions()
	}

	return errors.Join(cause, e.explainClosing(closing, recorded.Load(), shutdown.Overran()))
}

// explainClosing returns the error of a stop. closing is the error of the receiver and the subscribers, recorded says that
// the database has taken the last heartbeat, and overran that the stop has given up on a step.
func (e *Engine) explainClosing(closing error, recorded, overran bool) error {
	n := e.abandoned()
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
		n, e.config.CloseTimeout, fix)
}

func (e *Engine) closeSubscribers() error {
	errs := make([]error, len(e.subscribers))
	for i, s := range e.subscribers {
		errs[i] = s.Close()
	}
	return errors.Join(errs...)
}

// abandoned counts the handlers that outlasted CloseTimeout. For other subscribers, the receiver reports them.
func (e *Engine) abandoned() (n int64) {
	for _, s := range e.subscribers {
		if direct, ok := s.(pump.Direct); ok {
			n += direct.Abandoned()
		}
	}
	return n
}

// inboxes returns the service's inbox, and one for each Call.
func (e *Engine) inboxes() []*inbox.Inbox {
	all := []*inbox.Inbox{e.Inbox}
	for _, h := range e.all() {
		if h.inbox != e.Inbox {
			all = append(all, h.inbox)
		}
	}
	return all
}

// ended tells operators that the consumers have ended. It reports whether the database has answered within a second.
func (e *Engine) ended() (answered bool) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	var closing sync.WaitGroup
	closing.Go(func() { e.ledger.Close(ctx) })
	defer closing.Wait()
	e.history.Unwatch(e)
	e.link.Flush(ctx)

	var consumers []string
	for _, c := range e.all() {
		consumers = append(consumers, c.Name)
	}
	for _, b := range e.inboxes() {
		b.Ended(ctx, consumers...)
	}

	return ctx.Err() == nil
}

// queues returns the queues of all consumers.
func (e *Engine) queues() []string {
	var names []string
	for _, c := range e.all() {
		names = append(names, c.queue)
	}

	return names
}
