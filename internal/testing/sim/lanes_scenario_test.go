package sim

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

// setback is something that puts lanes into the table.
type setback struct {
	name  string
	every time.Duration // between two messages, on average
	limit time.Duration // from its end until the consumer has caught up
	cause func(*bank)   // returns at its end
	// shortDelays replaces the default backoff, under which a few random failures in a row would take hours.
	shortDelays bool
}

var setbacks = []setback{
	{name: "a failed run", every: 25 * time.Millisecond, limit: 30 * time.Second, cause: (*bank).failOneRun},
	{name: "bad messages", every: 500 * time.Millisecond, limit: 2 * time.Minute, cause: (*bank).sendBadMessages},
	{name: "an outage", every: 700 * time.Millisecond, limit: 90 * time.Second, cause: (*bank).stopDependency},
	{name: "all faults", every: 200 * time.Millisecond, limit: 3 * time.Minute, cause: (*bank).injectFaults, shortDelays: true},
}

// setbackOf takes the setbacks in turn, so that few seeds reach all of them.
func setbackOf(seed uint64) setback { return setbacks[(seed-1)%uint64(len(setbacks))] }

// handover moves the lanes to another process while they are in the table.
type handover string

const (
	noHandover  handover = "none"
	byRebalance handover = "rebalance"
	byDeploy    handover = "deploy"
	byKill      handover = "kill"
)

// bankPlan is the configuration and the workload of one seed.
type bankPlan struct {
	setback               string
	replicas, concurrency int
	batches               bool
	accounts, partitions  int
	prefetch              int
	offsets               bool // see laneLog
	handover              handover
}

func newBankPlan(seed uint64) bankPlan {
	r := seeded(seed, "bank")

	p := bankPlan{
		setback: setbackOf(seed).name, replicas: pick(r, 1, 1, 2), concurrency: pick(r, 1, 4, 32), batches: r.chance(0.2),
		accounts: pick(r, 1, 3, 3, 20), partitions: pick(r, 1, 3), prefetch: pick(r, 32, 2048), offsets: r.chance(0.5),
		handover: pick(r, noHandover, noHandover, byRebalance, byDeploy, byKill),
	}
	if p.handover == byRebalance {
		p.replicas = 2
	}

	return p
}

// bank runs one setback under a producer that never stops.
type bank struct {
	*world

	plan    bankPlan
	service *deployment
	log     *laneLog

	dependencyDown atomic.Bool
	failUntil      atomic.Int64 // in the world's elapsed time
	skips          sync.Map     // the transfers that the handler has skipped

	modelMu   sync.Mutex
	byAccount map[string][]transfer
	bankModel
}

func newBank(w *world, p bankPlan, file *storage) *bank {
	b := &bank{world: w, plan: p, byAccount: map[string][]transfer{}, bankModel: bankModel{balances: map[string]int64{}}}
	b.log = w.broker.addLaneLog(transfers.Name, p.partitions, p.prefetch, p.offsets)

	d := &deployment{db: newDatabase(w, "bank", file), replicas: p.replicas, setUp: b.setUp}
	d.store.AllowLossOnPowerFailure = true
	d.store.Deadline = 8 * time.Second
	d.store.LockWait = 3 * time.Second
	d.config = service.Config{Name: "bank", Keep: 14 * service.Day, Concurrency: p.concurrency}
	if setbackOf(w.seed).shortDelays {
		d.config.Router.Stack.Delays = []time.Duration{time.Second, 3 * time.Second}
		d.config.Router.Stack.MaxAttempts = 100
	}
	b.service = d
	w.deploy(d)

	return b
}

func account(i int) string { return fmt.Sprint("a", i) }

func (b *bank) run() {
	s := setbackOf(b.seed)
	b.produce(s.every)
	b.awaitLevel("the start", time.Minute, 0)
	if b.plan.concurrency == 1 && b.plan.replicas == 1 && !b.plan.batches {
		b.checkLoopOrder()
	}
	if b.failed() {
		return
	}

	if b.plan.replicas > 1 { // each process then remembers a table without lanes
		b.shuffleOwners()
	}
	b.tracef("scenario", "BEGIN: %s", s.name)
	s.cause(b)
	b.tracef("scenario", "END: %s", s.name)
	b.awaitLevel(s.name, s.limit+b.handOver(), 3*time.Second)
}

// produce begins with a backlog, and sends until the world ends. The first account gets at least half of the messages.
func (b *bank) produce(every time.Duration) {
	r := seeded(b.seed, "producer")
	sendNext := func() {
		kind := valid
		if r.chance(0.02) {
			kind = skipped
		}
		b.send(account(pick(r, 0, r.intN(b.plan.accounts))), kind)
	}

	for range 12 {
		sendNext()
	}
	b.tasks.Go(func() {
		for b.sleep(r.between(1, 2*every)) {
			sendNext()
		}
	})
}

// handOver schedules the plan's handover, and returns the time that it may cost.
func (b *bank) handOver() time.Duration {
	if b.plan.handover == noHandover {
		return 0
	}

	r := seeded(b.seed, "handover")
	b.tasks.Go(func() {
		b.awaitDraining()
		b.sleep(r.upTo(200 * time.Millisecond))
		b.tracef("scenario", "HANDOVER: %s", b.plan.handover)
		switch in := b.service.anyInstance(r); {
		case in == nil, b.plan.handover == byRebalance:
			b.shuffleOwners()
		case b.plan.handover == byDeploy:
			in.terminate()
		default:
			in.kill()
		}
	})

	return 30 * time.Second // a restart, the leases of a killed process, and the messages that come meanwhile
}

// shuffleOwners rebalances several times, because a partition may return to its owner.
func (b *bank) shuffleOwners() {
	for range 4 {
		b.log.rebalance()
		b.sleep(b.rand("shuffle").upTo(time.Second))
	}
}

// awaitDraining waits until the oldest unfinished transfer has committed.
func (b *bank) awaitDraining() {
	oldest := b.audit()
	for b.sleep(100 * time.Millisecond) {
		if b.audit() != oldest {
			return
		}
	}
}

func (b *bank) failOneRun() {
	b.failUntil.Store(int64(b.elapsed() + 2*time.Second))
	b.sleep(2 * time.Second)
	b.requireStoredLanes()
}

// sendBadMessages sends enough of them in a row to open the circuit breaker, unless they are undecodable.
func (b *bank) sendBadMessages() {
	kind := pick(seeded(b.seed, "bad"), invalid, undecodable)
	for i := range 30 {
		b.send(account(i%min(3, b.plan.accounts)), kind)
	}
	for i := range min(3, b.plan.accounts) {
		b.send(account(i), valid)
	}
}

// stopDependency ends the outage when the first retries have just begun to wait for 2 or for 10 minutes.
func (b *bank) stopDependency() {
	r := seeded(b.seed, "outage")
	b.dependencyDown.Store(true)
	b.sleep(pick(r, 75*time.Second, 75*time.Second, 75*time.Second, 320*time.Second) + r.upTo(10*time.Second))
	b.dependencyDown.Store(false)
	b.requireStoredLanes()
}

func (b *bank) injectFaults() {
	b.enter(allFaults)
	defer b.enter(noFaults)

	r := seeded(b.seed, "faults")
	for range 15 {
		b.sleep(r.upTo(3 * time.Second))
		b.disruptCluster()
		switch r.intN(6) {
		case 0:
			b.log.rebalance()
		case 1:
			b.send(account(r.intN(b.plan.accounts)), pick(r, invalid, undecodable))
		case 2:
			b.failUntil.Store(int64(b.elapsed() + time.Second))
		}
	}
}
