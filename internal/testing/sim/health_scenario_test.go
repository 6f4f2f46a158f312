package sim

import (
	"cmp"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/router/service"
)

// shiftPlan is the configuration and the workload of one seed.
type shiftPlan struct {
	episode               string
	replicas, concurrency int
	keepSent              bool
	orderEvery            time.Duration // on average
}

// episodeOf takes the episodes in turn, so that few seeds reach all of them.
func episodeOf(seed uint64) episode { return episodes[(seed-1)%uint64(len(episodes))] }

func newShiftPlan(seed uint64) shiftPlan {
	r, e := seeded(seed, "shift"), episodeOf(seed)

	return shiftPlan{
		episode: e.name, replicas: cmp.Or(e.replicas, pick(r, 1, 1, 1, 1, 2)), concurrency: pick(r, 1, 4),
		keepSent: r.chance(0.3), orderEvery: pick(r, 15*time.Second, time.Minute, time.Minute, 4*time.Minute),
	}
}

// shift runs one episode under traffic, while operators read the health.
type shift struct {
	*world

	plan          shiftPlan
	shop, billing *deployment
	system        *system.System // as operators see it
	seesNoBroker  bool           // as on service.InProcess

	orders    atomic.Int64
	closed    atomic.Bool  // no customers come
	defects   sync.Map     // a defect by the kind of work
	due       sync.Map     // since when, by work
	greenFrom atomic.Int64 // the elapsed time from which health must be green
	redFrom   atomic.Int64 // the elapsed time from which stalled work must make health red
}

func newShift(w *world, p shiftPlan, files map[string]*storage) *shift {
	s := &shift{world: w, plan: p}
	w.broker.onPublish = func(string, *message.Message) {}

	deploy := func(name string, setUp func(*instance)) *deployment {
		d := &deployment{db: newDatabase(w, name, files[name]), replicas: p.replicas, setUp: setUp}
		d.store.AllowLossOnPowerFailure = true
		d.config = service.Config{Name: name, Keep: 14 * service.Day}
		// Attempts do not run out, because a dead letter would make any incident red.
		d.config.Router.Concurrency, d.config.Router.Stack.MaxAttempts = p.concurrency, 100
		d.config.Router.Stack.Delays = []time.Duration{10 * time.Second, time.Minute}
		if p.keepSent {
			d.config.KeepSent = 7 * service.Day
		}
		w.deploy(d)
		return d
	}
	s.shop, s.billing = deploy("shop", s.setUpShop), deploy("billing", s.setUpBilling)

	return s
}

func (s *shift) run() {
	s.sleep(5 * time.Second)
	defer s.openSystem()()

	s.startOrder(1)
	s.repeat("customers", s.plan.orderEvery, func() {
		if !s.closed.Load() {
			s.startOrder(1)
		}
	})
	memory := new(health.Memory)
	console := func() health.Health { return s.read(memory) }
	s.repeat("console", 20*time.Second, func() { s.look("the console", console) })
	s.repeat("status", time.Minute, func() { s.look("status", s.status) })
	s.sleep(s.rand("start").between(10*time.Second, 70*time.Second))

	e := episodeOf(s.seed)
	s.tracef("scenario", "BEGIN: %s", e.name)
	if e.routine != nil {
		e.routine(s)
	} else {
		s.runIncident(e, console)
	}

	s.look("status", s.status)
	if !s.failed() {
		s.count("completed: " + e.name)
	}
}

// repeat calls fn in the background, with random pauses of an average length.
func (s *shift) repeat(name string, average time.Duration, fn func()) {
	r := seeded(s.seed, name)
	s.tasks.Go(func() {
		for s.sleep(r.between(average/2, average*3/2)) {
			fn()
		}
	})
}

// await polls until done returns true. It is a violation if that takes longer than drainLimit.
func (s *shift) await(what string, every time.Duration, done func() bool) {
	for end := time.Now().Add(drainLimit); !s.failed() && !done(); s.sleep(every) {
		if time.Now().After(end) {
			s.failf("waited in vain until %s; status says: %s", what, describeHealth(s.status()))
		}
	}
}

// greenAfter is how long health may stay red after the work of an incident is done.
const greenAfter = 150 * time.Second

// drainsWithin is how long health may be green after a repair, while old work is being done. Its rule is about the wait
// of a new message.
const drainsWithin = 30 * time.Second

func (s *shift) runIncident(e episode, console func() health.Health) {
	s.greenFrom.Store(math.MaxInt64)
	repair := e.incident(s)
	s.startOrder(1)
	s.await("work stalls", time.Second, func() bool { return s.longestWait() > stallLimit })
	s.checkKind(e, "status", s.look("status", s.status))
	s.checkKind(e, "the console", s.look("the console", console))
	s.sleep(s.rand("repair").upTo(time.Second, 2*time.Minute))

	s.tracef("scenario", "REPAIR")
	s.redFrom.Store(int64(s.elapsed() + drainsWithin))
	repair()
	for w := range s.due.Range {
		if w.(work).kind == "placed" { // a request now waits for its customer's retry, not for the shop
			s.due.Store(w, time.Now())
		}
	}
	operator := &scenario{world: s.world, provider: newProvider(s.world, plan{})}
	s.tasks.Go(func() { operator.operate(s.billing) }) // crashes leave uncertain calls
	s.await("all work is done", time.Second, func() bool { return s.longestWait() == 0 && s.broker.backlog() == 0 })
	s.greenFrom.Store(int64(s.elapsed() + greenAfter))
	s.await("health is green", 20*time.Second, func() bool { return s.status().Healthy() })
	s.greenFrom.Store(int64(s.elapsed()))
	s.sleep(30 * time.Second)
}
