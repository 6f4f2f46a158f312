package health

import (
	"cmp"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/gauges"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

const (
	// maxStrayQueues limits the series of queues without a consumer: any publisher can invent their names.
	maxStrayQueues = 50
	otherQueues    = "(other queues)"
)

// Gauges returns the health as metrics. What was not read has no series, and no label has the text of an error.
func (h Health) Gauges() []gauges.Sample {
	m := metrics{health: h, services: h.Services(), counted: make(map[string]bool)}

	scope, healthy := "system", 0.0
	if h.embedded {
		scope = "service"
	}
	if h.Healthy() && !h.empty() {
		healthy = 1
	}
	m.Add(gauges.Healthy, healthy, scope)

	for _, s := range m.services {
		if s.Name != "" {
			m.addInstances(s)
		}
	}
	for _, q := range h.Queues {
		m.addQueue(q)
	}
	for _, e := range h.Endpoints {
		if e.History != nil {
			m.addRate(gauges.RequestRate, e.Rate, e.Inbox, e.Service, e.Consumer)
		}
	}
	for _, u := range h.Unread {
		m.Add(gauges.Unread, float64(u.Waiting), u.Database, cmp.Or(u.Service, m.service(u.Database, "")), m.queue("", u.Queue))
	}
	m.addDatabases()
	for _, p := range h.Problems() {
		service := cmp.Or(p.Service, m.service(p.Database, p.Consumer))
		m.Add(gauges.Problems, 1, p.Database, service, p.Consumer, m.queue(p.Consumer, p.Queue), string(p.Kind), p.Part)
	}

	return m.Samples
}

// Unanswered is the Health of a system whose reading has not ended.
func Unanswered(s *system.System, err error) Health {
	return Health{At: time.Now(), Unknown: []system.Unknown{{Kind: system.TheHealth, Err: err}}, embedded: s.Embedded}
}

type metrics struct {
	gauges.Set

	health   Health
	services []Service
	strays   []string        // queues without a consumer that have series
	counted  map[string]bool // dead letter queues, which consumers can share
}

// addInstances has no 0 for a service that only publishes: its instances are known only if they write history.
func (m *metrics) addInstances(s Service) {
	if len(s.Instances) > 0 || !slices.ContainsFunc(s.Queues, func(q queues.Queue) bool { return q.History == nil }) {
		m.Add(gauges.Instances, float64(len(s.Instances)), s.Database, s.Name)
	}
}

func (m *metrics) addQueue(q queues.Queue) {
	add := func(f *gauges.Family, value float64, more ...string) {
		m.Add(f, value, append([]string{q.Inbox, q.Service, q.Consumer, m.queue(q.Consumer, q.Label())}, more...)...)
	}

	if q.Consumer != "" {
		add(gauges.QueueInstances, float64(q.Processes))
	}
	mayBeEmpty := !q.Unacked().Partial && (q.Broker == nil || !q.Broker.Missing)
	if waiting, complete := q.Waiting(); complete && (waiting > 0 || mayBeEmpty) {
		add(gauges.Waiting, float64(waiting))
	}
	if q.Retries.Known {
		add(gauges.Retrying, float64(q.Retries.Count))
	}
	if q.History != nil {
		m.addRate(gauges.Rate, q.Rate, q.Inbox, q.Service, q.Consumer, m.queue(q.Consumer, q.Label()))
	}
	if q.Delay.Known && (q.Delay.Value > 0 || !q.Delay.Partial) {
		add(gauges.Delay, q.Delay.Value.Round(time.Second).Seconds())
	}

	if q.Letters > 0 || len((&system.System{Unknown: m.health.Unknown}).Unread()) == 0 {
		add(gauges.DeadLetters, float64(q.Letters), "collected")
	}
	if q.Letters > 0 {
		add(gauges.DeadLetterAge, m.age(q.DyingSince))
	}
	if q.Broker != nil && !q.Blind() {
		add(gauges.DeadLetters, m.countOnce(q.Broker.DeadIn)+m.countOnce(q.Broker.UnstorableIn), "uncollected")
	}
}

func (m *metrics) addRate(f *gauges.Family, r queues.Rate, labels ...string) {
	add := func(outcome string, perMinute float64) {
		m.Add(f, perMinute/60, append(slices.Clip(labels), outcome)...)
	}
	add("processed", r.Processed)
	add("duplicate", r.Duplicate)
	add("failed", r.Failed)
}

// countOnce adds up the depths of those dead letter queues that no other consumer's series has.
func (m *metrics) countOnce(depths map[string]int) (sum float64) {
	for name, n := range depths {
		if !m.counted[name] {
			sum, m.counted[name] = sum+float64(n), true
		}
	}

	return sum
}

func (m *metrics) addDatabases() {
	for _, o := range m.health.Outboxes {
		labels, age := []string{o.Database, m.service(o.Database, "")}, 0.0
		if o.Waiting > 0 {
			age = m.age(o.Oldest)
		}
		m.Add(gauges.OutboxWaiting, float64(o.Waiting), labels...)
		m.Add(gauges.OutboxAge, age, labels...)
		m.Add(gauges.OutboxAside, float64(o.Aside), labels...)
	}
	for _, u := range m.health.Uncertain {
		m.Add(gauges.Uncertain, float64(u.Count), u.Database, m.service(u.Database, u.Consumer), u.Consumer)
	}
	for _, w := range m.health.Order {
		labels := []string{w.Database, m.service(w.Database, w.Consumer), w.Consumer}
		m.Add(gauges.OrderGroups, float64(w.Groups), labels...)
		m.Add(gauges.OrderHeld, float64(w.Held), labels...)
		m.Add(gauges.OrderAge, m.age(w.Since), labels...)
	}
}

// service returns that of a consumer, or else the first of the database, or else the database's name. A service and the
// CLI may name a database differently, so alerts tell by the service that both report the same problem.
func (m *metrics) service(database, consumer string) (name string) {
	for _, s := range m.services {
		if s.Database != database {
			continue
		}
		if consumer != "" && slices.ContainsFunc(s.Queues, func(q queues.Queue) bool { return q.Consumer == consumer }) {
			return s.Name
		}
		name = cmp.Or(name, s.Name)
	}

	return cmp.Or(name, database)
}

// queue returns the label of a queue.
func (m *metrics) queue(consumer, name string) string {
	switch {
	case consumer != "", name == "", slices.Contains(m.strays, name):
	case len(m.strays) < maxStrayQueues:
		m.strays = append(m.strays, name)
	default:
		return otherQueues
	}

	return name
}

func (m *metrics) age(since time.Time) float64 {
	return max(0, m.health.At.Sub(since).Round(time.Second).Seconds())
}
