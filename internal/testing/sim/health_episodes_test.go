package sim

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// episode is either a routine, in which health stays green, or an incident that lasts until its repair.
type episode struct {
	name     string
	replicas int // of each service; 0 lets the seed choose
	routine  func(*shift)

	incident func(*shift) (repair func())
	in       string         // the service that has the incident
	kinds    []problem.Kind // one of which must be reported
}

func incident(name, in string, begin func(*shift) func(), kinds ...problem.Kind) episode {
	return episode{name: name, incident: begin, in: in, kinds: kinds}
}

// The short suite runs the first four episodes.
var episodes = []episode{
	{name: "rolling deploys", replicas: 2, routine: (*shift).rollOut},
	incident("every request fails", "shop", failing("placed", errInjected), problem.KindFailing),
	incident("subscription delivers nothing", "billing", (*shift).blockQueue, problem.KindBacklog, problem.KindBehind),
	{name: "restart of 3 s", routine: (*shift).restartBriefly},

	{name: "bursts", routine: (*shift).bursts},
	{name: "idle period", routine: (*shift).idle},
	incident("consumer stopped", "billing", func(s *shift) func() { return s.stop(s.billing) }, problem.KindAbsent),
	incident("HTTP service down", "shop", func(s *shift) func() { return s.stop(s.shop) }, problem.KindAbsent),
	incident("handler hangs", "billing", hanging("billed"), problem.KindSilent), // it holds SQLite's only write lock
	incident("call hangs", "billing", hanging("call"), problem.KindStalled),
	incident("handler far too slow", "billing", (*shift).slowDown, problem.KindBehind),
	incident("every message fails", "billing", failing("billed", errInjected), problem.KindFailing),
	incident("provider down", "billing", failing("call", calls.NotMade(errInjected)),
		problem.KindFailing, problem.KindStopped),
	incident("writes refused", "billing", (*shift).refuseWrites, problem.KindSilent),
	incident("writes refused before the first heartbeat", "billing", (*shift).refuseFirstHeartbeat, problem.KindSilent),
	incident("message kills the process", "billing", (*shift).crashLoop, problem.KindRestarting),
	incident("relay cannot publish", "shop", (*shift).refusePublishes, problem.KindOutboxStuck),
	incident("ordering gap", "billing", (*shift).divertMessage, problem.KindOrderGap),
	incident("pause", "billing", (*shift).pause, problem.KindPaused),
}

const billingQueue = "billing.placed"

// rollOut replaces one instance after the other, often enough to look like a crash loop.
func (s *shift) rollOut() {
	for range 3 {
		for _, d := range s.deployments {
			for _, in := range d.serving() {
				in.terminate()
				s.startOrder(1)
				s.lookSoon()
				s.await("the new instance is ready", time.Second, func() bool { return d.ready() == nil })
				s.lookSoon()
			}
		}
	}
	s.sleep(time.Minute)
}

// lookSoon looks at a state that the regular looks would hardly ever meet.
func (s *shift) lookSoon() {
	s.sleep(s.rand("look").upTo(100*time.Millisecond, 3*time.Second))
	s.look("status", s.status)
}

func (s *shift) restartBriefly() {
	const downtime, forgottenAfter = 3 * time.Second, 30 * time.Second
	for _, d := range s.deployments {
		s.greenFrom.Store(int64(s.elapsed() + downtime + forgottenAfter))
		start := s.stop(d)
		s.sleep(downtime)
		start()
		s.sleep(forgottenAfter)
		s.look("status", s.status)
		s.sleep(20 * time.Second)
	}
}

// bursts take up to 100 seconds each to work off.
func (s *shift) bursts() {
	s.inject("billed", taking(s.rand("burst").between(time.Second/10, time.Second)))
	for range 2 {
		s.startOrder(100)
		s.lookSoon()
		s.await("the burst is done", 5*time.Second, func() bool { return s.longestWait() == 0 })
		s.sleep(s.rand("burst").upTo(time.Minute))
	}
}

// idle ends with a burst, which meets a consumer without a recent rate.
func (s *shift) idle() {
	s.closed.Store(true)
	s.sleep(s.rand("idle").between(4*time.Minute, 8*time.Minute))
	s.bursts()
}

// stop ends all instances of a service, with or without a shutdown.
func (s *shift) stop(d *deployment) (start func()) {
	return d.suspend(pick(s.rand("signal"), (*process).terminate, func(p *process) { p.kill() }))
}

func (s *shift) inject(kind string, d defect) (repair func()) {
	s.defects.Store(kind, d)
	return func() { s.defects.Delete(kind) }
}

func failing(kind string, err error) func(*shift) func() {
	return func(s *shift) func() { return s.inject(kind, func(context.Context, *instance) error { return err }) }
}

func taking(d time.Duration) defect {
	return func(ctx context.Context, in *instance) error { return in.wait(ctx, d) }
}

// hanging makes a handler ignore its deadline.
func hanging(kind string) func(*shift) func() {
	return func(s *shift) func() {
		held, release := context.WithCancel(s.ctx)
		s.inject(kind, func(context.Context, *instance) error { <-held.Done(); return nil })

		return release
	}
}

// slowDown leaves a quarter of an hour of work. A slower handler would keep SQLite's lock from the heartbeats.
func (s *shift) slowDown() func() {
	defer s.startOrder(450)
	return s.inject("billed", taking(2*time.Second))
}

// crashLoop restarts with a backoff, as supervisors do.
func (s *shift) crashLoop() func() {
	backoff := pick(s.rand("backoff"), 15*time.Second, time.Minute)

	return s.inject("billed", func(_ context.Context, in *instance) error {
		time.AfterFunc(backoff, s.billing.suspend(func(*process) {}))
		in.kill()
		return errKilled
	})
}

func (s *shift) refuseWrites() func() {
	s.billing.db.readOnly.Store(true)
	return func() { s.billing.db.readOnly.Store(false) }
}

// refuseFirstHeartbeat begins when new instances have just subscribed, after the old ones have shut down.
func (s *shift) refuseFirstHeartbeat() func() {
	start := s.billing.suspend((*process).terminate)
	s.sleep(5 * time.Second)
	start()
	s.await("billing is ready", 10*time.Millisecond, func() bool { return s.billing.ready() == nil })

	return s.refuseWrites()
}

func (s *shift) refusePublishes() func() {
	s.broker.refusing.Store(true)
	return func() { s.broker.refusing.Store(false) }
}

func (s *shift) blockQueue() func() {
	set := func(blocked bool) {
		s.broker.after(0, func() {
			q := s.broker.queue(billingQueue)
			q.blocked = blocked
			s.broker.dispatch(q)
		})
	}
	set(true)

	return func() { set(false) }
}

// divertMessage sends an ordered message to a queue that no one reads.
func (s *shift) divertMessage() func() {
	b, detour := s.broker, &queue{name: "detour"}
	b.after(0, func() { b.bindings[posted.Name] = []*queue{detour} })
	s.startOrder(1)
	s.sleep(time.Second)
	b.after(0, func() { b.bindings[posted.Name] = []*queue{b.queue("billing.posted")} })

	return func() {
		b.after(0, func() {
			for _, e := range detour.ready {
				b.enqueue(b.queue("billing.posted"), e)
			}
		})
	}
}

func (s *shift) pause() func() {
	set := func(paused bool) {
		must(private.Of(s.system.Letters).Inbox("billing").Change(s.ctx, billingQueue, inbox.Change{Paused: &paused}, note))
	}
	set(true)
	s.sleep(inbox.ReportEvery) // until all instances know

	return func() {
		const resumesWithin = 10 * time.Second // as the CLI says
		s.redFrom.Store(int64(s.elapsed() + resumesWithin))
		set(false)
	}
}
