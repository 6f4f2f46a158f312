package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	// The retry schedule is short enough for random failures, and gives a pending message pendingLimit.
	marketAttempts = 201
	marketDelay    = 3 * time.Second
	pendingLimit   = (marketAttempts - 1) * marketDelay

	// salesTime is the time in which the orders begin.
	salesTime = 30 * time.Second
)

// marketPlan is the configuration and the workload of one seed.
type marketPlan struct {
	orders                int
	replicas, concurrency int
	audit                 audit         // with an audit, the service has an Exchange, and runs on service.InProcess
	poll                  time.Duration // the delay of NotYet
	faults                phase
	breaksCards           bool
	partitions, prefetch  int
	offsets               bool // see laneLog
}

func newMarketPlan(seed uint64) marketPlan {
	r := seeded(seed, "market")

	p := marketPlan{
		orders:      pick(r, 12, 12, 30, 200),
		replicas:    pick(r, 1, 2, 2),
		concurrency: pick(r, 2, 4, 32),
		audit:       noAudit,
		poll:        pick(r, 5*time.Second, time.Minute, time.Hour, time.Hour),
		faults:      pick(r, noFaults, unknownOutcomes, allFaults, allFaults, allFaults),
		breaksCards: r.chance(0.15),
		partitions:  pick(r, 1, 3),
		prefetch:    pick(r, 32, 2048),
		offsets:     r.chance(0.5),
	}
	if seed == 1 { // the quick tests run it
		p.orders = 12
	}
	if seed%2 == 0 { // so that few seeds reach both transports
		p.audit = pick(r, auditFirst, auditLast)
	}

	return p
}

// market sends the events of each order in a drawn order, and compares the order's journal with a model.
type market struct {
	*world

	plan    marketPlan
	service *deployment
	log     *laneLog // nil on service.InProcess
	orders  []marketOrder
	sent    sync.Map // the elapsed time before each event was first sent, by its ID
}

// marketOrder has the events of one order as they arrive, and the results of modelJournal.
type marketOrder struct {
	name          string
	arrivals      []orderEvent
	prompt, final []string
}

func newMarket(w *world, p marketPlan, file *storage) *market {
	m := &market{world: w, plan: p}
	for i := range p.orders {
		m.orders = append(m.orders, m.drawOrder(i))
	}

	d := &deployment{db: newDatabase(w, "market", file), replicas: p.replicas, setUp: m.setUp}
	d.store.AllowLossOnPowerFailure = true
	d.store.Deadline = 8 * time.Second
	d.store.LockWait = 3 * time.Second
	d.config = service.Config{Name: "market", Keep: 14 * service.Day, Concurrency: p.concurrency}
	d.config.Router.Stack.Delays = []time.Duration{marketDelay}
	d.config.Router.Stack.MaxAttempts = marketAttempts
	if p.audit == noAudit {
		m.log = w.broker.addLaneLog(ordersTopic, p.partitions, p.prefetch, p.offsets)
	} else {
		d.config.Exchange = "events"
	}
	m.service = d
	w.deploy(d)

	return m
}

// drawOrder gives the first order a missing payment, and the second one a declined card, so that every seed has both.
func (m *market) drawOrder(i int) marketOrder {
	o := marketOrder{name: fmt.Sprint("o", i)}
	r := seeded(m.seed, o.name)

	payment := accepted
	isDrawn := func() bool { return i > 2 && r.chance(0.05) }
	switch {
	case i == 0 || isDrawn():
		payment = missing
	case i == 1 || isDrawn():
		payment = declined
	case i == 2 && m.plan.breaksCards:
		payment = broken
	}

	for _, kind := range eventKinds {
		e := orderEvent{Order: o.name, Kind: kind}
		if kind == orderPaid {
			e.Card = payment
		}
		if e.Card != missing {
			o.arrivals = slices.Insert(o.arrivals, r.intN(len(o.arrivals)+1), e)
		}
	}
	o.prompt, o.final = modelJournal(o.arrivals, m.plan.audit)

	return o
}

func (m *market) run() {
	m.sleep(5 * time.Second)
	operators := m.watchHealth()
	defer operators.stop()

	if m.log != nil { // the log assigns partitions only after a change, and this producer ends, also during an outage
		operators.repeat("assignments", time.Second, func() { m.log.change(func() {}) })
	}

	var senders sync.WaitGroup
	for _, o := range m.orders {
		senders.Go(func() { m.sendOrder(o) })
	}
	m.injectFaults(salesTime + 15*time.Second)
	senders.Wait()

	// Only the commits of their lanes can end the waits in this time. A broken card holds its lane for all its attempts.
	m.await("the events that need no time limit", 3*time.Minute, func() error {
		return m.compareJournals(func(o marketOrder) bool { return !o.hasBrokenCard() }, false)
	})
	if !m.plan.breaksCards {
		operators.greenFrom.Store(min(operators.greenFrom.Load(), int64(m.elapsed()+greenAfter)))
	}

	m.sleep(pendingLimit - m.elapsed())
	operators.greenFrom.Store(math.MaxInt64)
	m.injectFaults(salesTime + 15*time.Second)
	m.await("all events", pendingLimit, func() error {
		return errors.Join(m.compareJournals(func(marketOrder) bool { return true }, true), m.leftovers())
	})
}

func (o marketOrder) hasBrokenCard() bool {
	return slices.ContainsFunc(o.arrivals, func(e orderEvent) bool { return e.Card == broken })
}

// sendOrder sends the events in their drawn order, some of them at once, and some of them again later.
func (m *market) sendOrder(o marketOrder) {
	r := seeded(m.seed, o.name, "sender")
	m.sleep(r.upTo(salesTime))

	for i, e := range o.arrivals {
		m.sent.Store(e.id(), m.elapsed())
		m.send(e)
		for r.chance(0.2) {
			m.count("event: duplicate")
			m.send(o.arrivals[r.intN(i+1)])
		}
		m.sleep(r.upTo(time.Millisecond, 50*time.Millisecond, 3*time.Second))
	}
}

func (m *market) sentAt(e orderEvent) time.Duration {
	at, _ := m.sent.Load(e.id())
	return at.(time.Duration)
}

// send returns when the event has its place in the lane.
func (m *market) send(e orderEvent) {
	if m.log != nil {
		msg := message.NewMessage(e.id(), must(json.Marshal(e)))
		msg.Metadata["event_id"] = e.id()
		msg.Metadata[rabbit.MetadataType] = string(e.Kind)
		m.log.append(e.Order, msg)
		return
	}

	r := m.rand(e.id())
	publish := func(in *instance) error {
		return in.app.InTx(in.ctx, func(ctx context.Context) error { return m.topicOf(e.Kind).Publish(ctx, in.app, e) })
	}
	m.await("the publish of "+e.id(), drainLimit, func() error {
		if in := m.service.anyInstance(r); in != nil {
			return publish(in)
		}
		return errors.New("no instance runs")
	})

	// The outbox keeps only the order within a topic.
	m.await("the relay of "+e.id(), drainLimit, func() error {
		if countRows(m.service, "sekali_outbox WHERE payload = ?", must(json.Marshal(e))) > 0 {
			return errors.New("it is in the outbox")
		}
		return nil
	})
}

func (m *market) injectFaults(d time.Duration) {
	m.enter(m.plan.faults)
	defer m.enter(noFaults)

	r := m.rand("faults")
	for end := m.elapsed() + d; m.elapsed() < end && !m.failed() && m.sleep(r.upTo(4*time.Second)); {
		m.disruptCluster()
		if m.plan.faults == allFaults && m.log != nil && r.chance(0.1) {
			m.log.rebalance()
		}
	}
}

// await polls until nothing is left. It is a violation if that takes longer than limit.
func (m *market) await(what string, limit time.Duration, left func() error) {
	end := m.elapsed() + limit
	for pause := 5 * time.Millisecond; !m.failed(); pause = min(2*pause, 2*time.Second) {
		err := left()
		if err == nil {
			return
		}
		if m.elapsed() > end {
			m.failf("waited in vain for %s: %v", what, err)
		}
		m.sleep(m.rand(what).between(pause/2, pause))
	}
}

// compareJournals fails the seed if a journal has left the way of its model. It returns an error while one of the chosen
// orders is incomplete.
func (m *market) compareJournals(isChosen func(marketOrder) bool, wantsFinal bool) (incomplete error) {
	journals := map[string][]string{}
	for _, v := range m.service.db.direct("SELECT account, kind FROM effects ORDER BY seq") {
		journals[v[0].(string)] = append(journals[v[0].(string)], v[1].(string))
	}

	for _, o := range m.orders {
		got := journals[o.name]
		want := o.prompt
		if wantsFinal {
			want = o.final
		}

		switch {
		case len(got) > len(o.final) || !slices.Equal(got, o.final[:len(got)]):
			m.failf("wrong journal: %s has %q, want %q after %v", o.name, got, o.final, o.arrivals)
		case len(got) < len(want) && isChosen(o):
			incomplete = fmt.Errorf("%s has %q, want %q after %v", o.name, got, want, o.arrivals)
		}
	}
	for _, v := range m.service.db.direct("SELECT error_text FROM sekali_dead_letters") {
		m.failf("dead letter: %s", v[0])
	}

	return incomplete
}

func (m *market) leftovers() error {
	for _, table := range []string{"sekali_queued", "sekali_outbox"} {
		if n := countRows(m.service, table); n > 0 {
			return fmt.Errorf("%s has %d rows", table, n)
		}
	}

	return m.service.ready()
}

// marketOperators read the health with the oracle of a shift. No work is due for them, so it only finds false alarms.
type marketOperators struct {
	*shift

	stop func()
}

func (m *market) watchHealth() marketOperators {
	p := m.newProcess("operator")
	in := must(m.service.open(p))
	config := dlq.Config{Inboxes: map[string]*inbox.Inbox{"market": in.app.Inbox()}, AllowLossOnCrash: true, Logger: p.logger}

	s := &shift{world: m.world, system: system.New(must(dlq.Open(p.ctx, in.pool, config)), 10*time.Second)}
	s.system.AddDatabase(system.Stores{Name: "market", Inbox: in.app.Inbox(), Outbox: in.app.Outbox()})
	s.seesNoBroker = m.log == nil
	if !s.seesNoBroker {
		s.system.SetTransport(m.broker.connect(p, "market"))
	}
	if m.plan.faults != noFaults || m.plan.breaksCards {
		s.greenFrom.Store(math.MaxInt64)
	}

	memory := new(health.Memory)
	s.repeat("console", 40*time.Second, func() { s.look("the console", func() health.Health { return s.read(memory) }) })
	s.repeat("status", 2*time.Minute, func() { s.look("status", s.status) })

	return marketOperators{s, func() {
		m.cancel()
		in.app.Close()
	}}
}
