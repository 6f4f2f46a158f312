package sim

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/router/service"
)

// plan is the configuration and the workload of one seed.
type plan struct {
	shops, billings       int
	concurrency, attempts int
	keepSent              bool
	viaQueue              bool

	contract      contract
	onlyTransport bool
	slowCalls     float64 // the share of calls that almost time out

	orders, accounts int
	load             time.Duration // in which the orders arrive

	faultFree bool
	downtime  bool  // there are two rounds of orders, and the claims of the first expire in between
	disaster  fault // in the last round
}

func newPlan(seed uint64) plan {
	r := seeded(seed, "plan")
	p := plan{
		shops: pick(r, 1, 1, 2), billings: pick(r, 1, 2, 2), concurrency: pick(r, 1, 4, 32), attempts: pick(r, 1, 2, 4, 12),
		keepSent: r.chance(0.4), viaQueue: r.chance(0.5),
		contract: pick(r, contracts...), onlyTransport: r.chance(0.5), slowCalls: pick(r, 0.1, 0.5),
		orders: pick(r, 8, 12, 20), accounts: pick(r, 1, 2, 4), load: pick(r, 200*time.Millisecond, 2*time.Second, 6*time.Second),
		faultFree: r.chance(0.04), downtime: r.chance(0.08),
	}
	if p.keepSent && !p.faultFree {
		p.disaster = pick(r, noFault, brokerDataLost, databaseRestored)
	}

	return p
}

// scenario runs a plan in a world.
type scenario struct {
	*world

	plan          plan
	shop, billing *deployment
	provider      *provider

	orders     []string
	clients    atomic.Int64 // that have not succeeded yet
	recovering atomic.Bool
	published  sync.Map // see checkPublish
}

func newScenario(w *world, p plan, files map[string]*storage) *scenario {
	s := &scenario{world: w, plan: p}
	s.provider = newProvider(w, p)
	w.broker.onPublish = s.checkPublish

	deploy := func(name string, replicas int, setUp func(*instance)) *deployment {
		d := &deployment{db: newDatabase(w, name, files[name]), replicas: replicas, setUp: setUp}
		d.store.AllowLossOnPowerFailure, d.store.LockWait, d.store.Deadline = true, 3*time.Second, 8*time.Second
		d.config = service.Config{Name: name, Keep: service.Day}
		d.config.Router.Concurrency, d.config.Router.Stack.MaxAttempts = p.concurrency, p.attempts
		d.config.Router.Stack.Delays = []time.Duration{time.Second, 3 * time.Second}
		if p.keepSent {
			d.config.KeepSent = 7 * service.Day
		}

		w.deploy(d)
		w.tasks.Go(func() { s.operate(d) })
		return d
	}
	s.shop, s.billing = deploy("shop", p.shops, s.setUpShop), deploy("billing", p.billings, s.setUpBilling)

	return s
}

func (s *scenario) run() {
	if s.plan.downtime {
		if !s.round("early", noFault) {
			return
		}
		s.stopFor(2 * service.Day)
	}
	if s.round("o", s.plan.disaster) && s.plan.keepSent {
		s.checkReconcile()
	}
}

// round places orders under faults, turns the faults off, and waits for the rest of the work. It reports whether all
// invariants have held.
func (s *scenario) round(prefix string, disaster fault) bool {
	if !s.drain() {
		return false
	}

	for i := range s.plan.orders {
		s.startClients(fmt.Sprint(prefix, i))
	}
	var recovery sync.WaitGroup
	if disaster != noFault {
		s.recovering.Store(true)
		recovery.Go(func() {
			defer s.recovering.Store(false)
			s.runRecover(s.loseData(disaster))
		})
	}

	if !s.plan.faultFree {
		s.inject(allFaults, s.plan.load+s.rand("round").between(2*time.Second, 12*time.Second))
		s.inject(unknownOutcomes, 25*time.Second)
	}
	recovery.Wait()

	return s.drain()
}

// inject runs a phase until no work is left, or at most for about limit.
func (s *scenario) inject(p phase, limit time.Duration) {
	s.enter(p)
	defer s.enter(noFaults)

	r, end := s.rand("phase"), time.Now().Add(limit)
	for s.sleep(r.upTo(3*time.Second)) && time.Now().Before(end) && (s.unfinished() != nil || s.recovering.Load()) {
		s.disruptCluster()
	}
}

// drainLimit is the simulated time in which the services must finish their work after the last fault.
const drainLimit = 10 * time.Minute

// drain waits until no work is left, and reports whether all invariants have held.
func (s *scenario) drain() bool {
	end := time.Now().Add(drainLimit)
	for !s.failed() && s.sleep(s.rand("drain").between(time.Second/2, time.Second)) {
		err := s.unfinished()
		if err == nil {
			break
		}
		if time.Now().After(end) {
			s.failf("never finishes: %v", err)
		}
	}

	return !s.failed()
}

// stopFor stops all instances for a while. Without pollers, simulated days cost nothing.
func (s *scenario) stopFor(downtime time.Duration) {
	s.scheduled(longDowntime)
	for _, d := range s.deployments {
		resume := d.suspend((*process).terminate)
		defer resume()
	}
	s.sleep(downtime)
}

// loseData causes the disaster at a random time, and returns what the operator tells "sekali recover".
func (s *scenario) loseData(disaster fault) replay.Recovery {
	r := seeded(s.seed, "disaster")
	s.sleep(r.upTo(s.plan.load + time.Second))
	if disaster == brokerDataLost {
		s.broker.loseData()
		s.scheduled(disaster)
		return replay.Recovery{LostBroker: true}
	}

	backupAt, backup := time.Now(), s.billing.db.backup()
	s.tracef("scenario", "BACKUP")
	s.sleep(r.upTo(s.plan.load + 3*time.Second))
	resume := s.billing.suspend(func(p *process) { p.kill() })
	s.billing.db.restartFrom(backup)
	s.scheduled(disaster)

	recovery := replay.Recovery{
		Restored: []string{s.billing.config.Name}, At: time.Now(),
		Start: func(context.Context) error { resume(); return nil },
	}
	if s.plan.downtime {
		recovery.BackupAt = backupAt.Add(-time.Hour) // the first round was complete by then
	}

	return recovery
}
