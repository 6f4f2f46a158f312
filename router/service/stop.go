package service

import (
	"cmp"
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/router/internal/engine"
)

// closeWait limits how long Close waits for a service that no one has stopped or awaited.
const closeWait = 5 * time.Second

// stopWithin returns a Stop that leaves the relay time for its warning before ctx ends.
func stopWithin(ctx context.Context) port.Stop {
	deadline, ok := ctx.Deadline()
	if !ok {
		return port.Stop{}
	}

	reserve := min(time.Second, time.Until(deadline)/2)
	return port.Stop{Deadline: deadline.Add(-reserve)}
}

// closeDeadline is the end of a shutdown that begins now.
func (a *App) closeDeadline() time.Time {
	return time.Now().Add(cmp.Or(a.config.Router.CloseTimeout, engine.DefaultCloseTimeout))
}

// relay runs a relay without an engine until ctx ends.
func (a *App) relay(ctx context.Context) error {
	relaying, stop := context.WithCancelCause(context.WithoutCancel(ctx))
	defer stop(nil)
	defer context.AfterFunc(ctx, func() { stop(port.StopOf(ctx).By(a.closeDeadline())) })()

	return a.relayed.Relay(relaying, port.Topics(a.broker, a.inbox))
}

func (a *App) newShutdown() *jobs.Shutdown {
	return engine.NewShutdown(a.config.Router.CloseTimeout, a.config.Logger)
}

// awaitStop is for a Close whose caller has not stopped the service, or has not waited for that.
func (a *App) awaitStop(l *lifetime) {
	isAttached := a.transport.Host != nil && a.transport.Host.IsAttached() // few programs wait for their router's Run
	neverStopped := (l.patience != nil || isAttached) && !closed(l.stopping)
	runIsEnding := l.patience == nil && closed(l.stopping) // on a goroutine, it may still have acks to send
	if neverStopped || runIsEnding {
		ctx, cancel := context.WithTimeout(context.Background(), closeWait)
		defer cancel()
		_ = a.Stop(ctx) // Wait has the result
	}
}

// sendLastEvents sends what endpoints and jobs have published since the relay stopped.
func (a *App) sendLastEvents(l *lifetime) error {
	stop := port.Stop{Deadline: a.closeDeadline(), IfPublished: true}
	ctx := context.Background()
	if len(a.runningRoutes()) > 0 {
		stop.CountOnly = a.transport.RelayDelivers || !l.started.Load()
		ctx = port.WithService(ctx, private.Of(a.inbox).Service())
	}

	return a.relayed.Relay(stop.Context(ctx), port.Topics(a.broker, a.inbox))
}
