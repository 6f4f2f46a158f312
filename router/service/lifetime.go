package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/router/internal/engine"
)

// maxSilence is how long Start waits for the answer to a login. RabbitMQ refuses a wrong password after 3 s.
const maxSilence = 5 * time.Second

// lifetime is the one run of an App, by Run or by Start.
type lifetime struct {
	patience *engine.Patience // nil for Run
	stop     context.CancelCauseFunc
	stopping <-chan struct{} // closed when the service is told to stop
	shutdown *jobs.Shutdown  // begins then
	started  atomic.Bool     // the whole start is done
	finished sync.Once       // by Close

	up      chan struct{} // closed when the service consumes, or waits for its broker
	markUp  func()
	waiting atomic.Pointer[error] // why it does not consume yet

	done chan struct{}
	err  error // set before done is closed
}

// Run handles messages until ctx ends, and lets running handlers finish. It also relays the outbox, moves dead letters
// to their table, sends the redrives that the CLI hands over, and purges old claims. It returns the errors of [Handle]
// and its siblings before it starts anything. An App runs once.
//
// With handlers, Run fails if the broker is unavailable for Router.StartTimeout. A process that also serves requests
// calls [App.Start] instead.
//
// With Config.Keep, one of the instances purges the claims of this service's handlers every 12 to 24 hours. It also
// deletes the finished calls and closed dead letters of the whole database, after Keep or 30 days, whichever is longer.
//
// An idle instance makes at most 11 round trips a second to its database, however many handlers it has. It makes more
// while messages wait, such as held ones, and on MySQL with autocommit off.
func (a *App) Run(ctx context.Context) error {
	ctx, l, err := a.begin(ctx, 0)
	if err != nil {
		return err
	}

	a.end(l, a.run(ctx, l))
	if l.err != nil && a.hostsRouter() && !closed(l.up) {
		a.config.Logger.ErrorContext(ctx, a.transport.Host.NotStarted(), "err", l.err)
	}

	return a.endIfFailed(l.err)
}

// endIfFailed records the end of this instance before its caller gets err. log.Fatal skips a deferred Close, and the
// exit would count as a crash.
func (a *App) endIfFailed(err error) error {
	if err == nil {
		return nil
	}

	shutdown := a.life.Load().shutdown
	if !shutdown.Overran() {
		shutdown = shutdown.Afterwards()
	}
	a.endEndpoints(shutdown)

	return err
}

// Start does the work of [App.Run] in the background, until [App.Stop]. It returns when the whole start is done,
// also if an operator has paused a consumer. ctx limits only the start: if it ends first, the service stops.
//
// If the broker is unavailable, Start succeeds, and the service connects later. Meanwhile endpoints and InTx work, their
// events wait in the outbox, and [App.Ready] has the cause. A broker that is silent counts as unavailable after 5 s,
// or after half of the time that ctx has left. Watermill's own Pub/Subs may fail before Start, because their
// constructors connect.
//
// A refused login or a configuration error fails Start. If it shows only later, as when the broker is back, the service
// ends: it logs an error, and Ready, Stop and [App.Wait] return the cause.
func (a *App) Start(ctx context.Context) error {
	silence := maxSilence
	if deadline, ok := ctx.Deadline(); ok {
		silence = min(maxSilence, max(time.Until(deadline)/2, time.Millisecond))
	}
	running, l, err := a.begin(context.WithoutCancel(ctx), silence)
	if err != nil {
		return err
	}

	go func() {
		err := a.run(running, l)
		if err != nil && closed(l.up) { // Start has returned nil, and no one may call Wait
			a.config.Logger.ErrorContext(running, "the service has ended, so it neither handles nor sends messages", "err", err)
		}
		a.end(l, err)
	}()

	select {
	case <-l.up:
		return nil
	case <-l.done:
		if l.err == nil {
			return errors.New("start: Stop or Close was called before the service had started")
		}
		return a.endIfFailed(l.err)
	case <-ctx.Done():
		l.stop(nil)
		select {
		case <-l.done: // the engine has recorded the end of its consumers
		case <-time.After(time.Second):
		}

		err := fmt.Errorf("start: the database or the broker was too slow, so the service stops: %w", context.Cause(ctx))
		return a.endIfFailed(err)
	}
}

// Stop ends the service, and waits for its running handlers until ctx ends. It returns the result of [App.Wait], or an
// error if ctx ends first. Endpoints and InTx work until [App.Close]. Before Start, Stop does nothing.
//
// Events that are committed and due are sent first, within Router.CloseTimeout and the deadline of ctx. A warning counts
// those that stay in the outbox, unless the relay of another instance takes them over.
//
// At a stop, running handlers can finish within Router.CloseTimeout, and all other messages return to their queues. Then
// the instance writes its last heartbeat, and its relay sends the last events.
//
// One deadline, 1.25 s after CloseTimeout, covers all of this. It matters if the database or the broker neither answers nor
// fails. Run, Stop and a following Close then wait no longer, and a warning names the unfinished step. The effect is the
// same as after a crash: the broker redelivers unacknowledged messages, and another instance takes the relay over. A stock
// Watermill publisher or subscriber that you close yourself has its own timeouts.
func (a *App) Stop(ctx context.Context) error {
	l := a.life.Load()
	if l == nil {
		return nil
	}

	l.stop(stopWithin(ctx))
	select {
	case <-l.done:
	case <-ctx.Done():
	}
	if closed(l.done) {
		return l.err
	}

	return fmt.Errorf("stop: handlers or the relay are still running, and unfinished messages are delivered again: "+
		"allow more time, or lower Router.CloseTimeout: %w", context.Cause(ctx))
}

// Wait returns when a started service has ended. The error is nil after an orderly [App.Stop]. Otherwise it says why
// the service has ended by itself, and the application should exit.
func (a *App) Wait() error {
	l := a.life.Load()
	if l == nil {
		return errors.New("wait: the service has not been started: call Start first")
	}

	<-l.done
	return a.endIfFailed(l.err)
}

// Ready returns nil from the end of the start until the stop, while nothing is paused or stalled. Otherwise it returns what
// is wrong. At the end of the start, every handler has its queue, dead letters are being collected, and the instance has
// sent its first heartbeat and logged its warnings.
func (a *App) Ready() error {
	l := a.life.Load()
	if l == nil {
		return engine.ErrNotRunning
	}
	if closed(l.done) && l.err != nil {
		return fmt.Errorf("the service has ended: %w", l.err)
	}
	if cause := l.waiting.Load(); cause != nil {
		return secret.Error(*cause)
	}
	if !l.started.Load() {
		return engine.ErrNotRunning
	}

	if e := a.engine.Load(); e != nil {
		return e.Ready()
	}
	if closed(l.stopping) {
		return engine.ErrNotRunning
	}

	return secret.Error(errors.Join(a.broker.Ready(), a.outbox.Ready()))
}

// begin returns the context of the App's only run. If silence is not 0, that run waits for its broker.
func (a *App) begin(ctx context.Context, silence time.Duration) (context.Context, *lifetime, error) {
	l := &lifetime{up: make(chan struct{}), done: make(chan struct{})}
	l.markUp = sync.OnceFunc(func() { close(l.up) })
	ctx, l.stop = context.WithCancelCause(ctx)
	l.stopping = ctx.Done()
	l.shutdown = a.newShutdown()
	context.AfterFunc(ctx, func() { l.shutdown.Begin() })
	if silence != 0 {
		l.patience = &engine.Patience{Silence: silence, Waits: func(cause error) { a.noteWait(ctx, l, cause) }}
	}
	if !a.life.CompareAndSwap(nil, l) {
		l.stop(nil)
		return nil, nil, errors.New("run: this service has been started before: open a new one")
	}
	_ = a.standby.Close() // the run has its own heartbeat

	return ctx, l, nil
}

// noteWait lets Start return, although the service cannot consume yet.
func (a *App) noteWait(ctx context.Context, l *lifetime, cause error) {
	waiting := fmt.Errorf("the service waits for its broker: %w", cause)
	if l.waiting.Swap(&waiting) == nil {
		a.config.Logger.WarnContext(ctx, "the service starts without its broker, and connects later: "+
			"its events wait in the outbox", "err", cause)
	}
	l.markUp()
}

// started says in one line what runs, and lets Start return.
func (a *App) started(ctx context.Context, l *lifetime, queues string) {
	a.config.Logger.InfoContext(ctx, "the service runs", "service", a.config.Name, "queues", cmp.Or(queues, "none"),
		"endpoints", cmp.Or(strings.Join(slices.Compact(slices.Sorted(slices.Values(a.endpoints))), ", "), "none"),
		"isolation", inboxlink.Of(a.inbox).Isolation)
	l.started.Store(true)
	l.waiting.Store(nil)
	if host := a.transport.Host; host != nil {
		host.Running(ctx)
	}
	l.markUp()
}

func (a *App) end(l *lifetime, err error) {
	l.stop(nil)
	l.err = secret.Error(err)
	if host := a.transport.Host; host != nil && err != nil && !closed(l.up) {
		host.Publishers.Refuse(l.err)
	}
	close(l.done)
	l.waiting.Store(nil)
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
