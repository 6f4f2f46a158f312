package sim

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"
)

// process is one run of a program. Go cannot kill goroutines, so a crash disconnects them from everything instead.
type process struct {
	name   string
	world  *world
	logger *slog.Logger

	life       context.Context // ends with a crash or an exit
	ctx        context.Context // also ends with SIGTERM
	kill, stop context.CancelFunc

	partitionUntil atomic.Int64 // in the world's elapsed time
}

func (w *world) newProcess(name string) *process {
	p := &process{name: name, world: w}
	p.life, p.kill = context.WithCancel(w.ctx)
	p.ctx, p.stop = context.WithCancel(p.life)
	p.logger = slog.New(logHandler{process: p})

	return p
}

func (p *process) alive() bool { return p.life.Err() == nil && p.world.ctx.Err() == nil }

// terminate sends SIGTERM, and SIGKILL after a grace period.
func (p *process) terminate() {
	p.stop()
	time.AfterFunc(31*time.Second, p.kill)
}

// partition delays all requests of the process until d has passed.
func (p *process) partition(d time.Duration) { p.partitionUntil.Store(int64(p.world.elapsed() + d)) }

// operation is world.operation, except that a dead process leaves no history.
func (p *process) operation(s site, detail string) (fault, *rng) {
	if !p.alive() {
		return noFault, new(rng)
	}

	return p.world.operation(p.name, s, detail)
}

// after is time.After plus the rest of a partition.
func (p *process) after(d time.Duration) <-chan time.Time {
	return time.After(d + max(0, time.Duration(p.partitionUntil.Load())-p.world.elapsed()))
}

var errKilled = errors.New("the process was killed")

// wait waits for the network.
func (p *process) wait(ctx context.Context, d time.Duration) error {
	select {
	case <-p.after(d):
	case <-ctx.Done():
	case <-p.life.Done():
	}
	if !p.alive() {
		return errKilled
	}

	return ctx.Err()
}

// tcpTimeout ends the wait for a silent server if the client has no shorter limit.
const tcpTimeout = 71 * time.Second
