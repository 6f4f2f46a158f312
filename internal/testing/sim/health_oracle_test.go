package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// stallLimit is five minutes, and the time that a message needs from the shop to billing.
const stallLimit = 5*time.Minute + 3*time.Second

// work is a row that a customer expects in the table effects of a service.
type work struct{ kind, id string }

// longestWait returns for how long the oldest work has been due. It reads none of Sekali's tables.
func (s *shift) longestWait() (longest time.Duration) {
	for _, d := range s.deployments {
		for _, row := range d.db.direct("SELECT kind, id FROM effects") {
			s.due.Delete(work{row[0].(string), row[1].(string)})
		}
	}
	for _, since := range s.due.Range {
		longest = max(longest, time.Since(since.(time.Time)))
	}

	return longest
}

// openSystem connects the operators to the broker and to all databases.
func (s *shift) openSystem() (closeAll func()) {
	p := s.newProcess("operator")
	shop, billing := must(s.shop.open(p)), must(s.billing.open(p))
	inboxes := map[string]*inbox.Inbox{"shop": shop.app.Inbox(), "billing": billing.app.Inbox()}
	config := dlq.Config{Inboxes: inboxes, AllowLossOnCrash: true, Logger: p.logger}

	s.system = system.New(must(dlq.Open(p.ctx, billing.pool, config)), 10*time.Second)
	s.system.SetTransport(s.broker.connect(p, "operator"))
	add := func(name string, app *service.App) {
		s.system.AddDatabase(system.Stores{
			Name: name, Inbox: app.Inbox(), Outbox: app.Outbox(), Calls: app.Calls(), Order: app.Order(),
		})
	}
	add("shop", shop.app)
	add("billing", billing.app)

	return func() {
		s.cancel()
		shop.app.Close()
		billing.app.Close()
	}
}

func (s *shift) read(memory *health.Memory) health.Health {
	return health.Read(s.ctx, s.system.Reachable(s.ctx), memory)
}

// status reads as one run of "sekali status" does, with longer pauses.
func (s *shift) status() health.Health {
	memory := &health.Memory{Patient: true}
	h := s.read(memory)
	end := h.At.Add(health.UntouchedAfter)
	for h.Undecided && len(h.Problems()) == 0 && h.At.Before(end) && s.sleep(3*time.Second) {
		h = s.read(memory)
	}

	return h
}

// look reads the health, and compares it with what was true both before and after the read.
func (s *shift) look(reader string, read func() health.Health) health.Health {
	began, waited := s.elapsed(), s.longestWait()
	h := read()
	if s.ctx.Err() != nil {
		return h
	}
	waited = min(waited, s.longestWait())
	s.tracef("operator", "HEALTH in %s, work has waited for %s: %s", reader, waited, describeHealth(h))

	switch {
	case int64(s.elapsed()) < s.redFrom.Load():
	case waited > stallLimit:
		if s.count("look: must be red"); len(h.Problems()) == 0 {
			s.failf("false green at %s: work is %s old, and %s says: %s", began, waited, reader, describeHealth(h))
		}
	case int64(began) >= s.greenFrom.Load():
		if s.count("look: must be green"); !s.isGreen(h) {
			s.failf("false alarm at %s: %s says: %s", began, reader, describeHealth(h))
		}
	}

	return h
}

func (s *shift) isGreen(h health.Health) bool {
	if s.seesNoBroker {
		return h.Headline() == "No known problems" && len(h.Caveats) == 0
	}

	// The simulated transport does not say what it has prefetched, so its backlogs are lower bounds.
	if slices.ContainsFunc(h.Queues, func(q queues.Queue) bool { return q.Unacked().Partial }) {
		return h.Headline() == "No known problems" && h.Healthy()
	}

	return h.Headline() == "Healthy"
}

// checkKind requires a problem that names the incident, in the database of the service that has it.
func (s *shift) checkKind(e episode, reader string, h health.Health) {
	named := false
	for _, p := range h.Problems() {
		s.count(fmt.Sprintf("problem: %s: %s", e.name, p.Kind))
		named = named || p.Database == e.in && slices.Contains(e.kinds, p.Kind)
	}
	if !named {
		s.failf("wrong cause: want one of %s in %s, but %s says: %s", e.kinds, e.in, reader, describeHealth(h))
	}
}

func describeHealth(h health.Health) string {
	parts := []string{h.Headline()}
	for _, p := range h.Problems() {
		parts = append(parts, fmt.Sprintf("[%s] %s", p.Kind, p.Text.String()))
	}
	for _, c := range h.Caveats {
		parts = append(parts, fmt.Sprintf("[caveat] %s", c.Text.String()))
	}

	return strings.Join(parts, "; ")
}

func TestOracleRejectsWrongHealth(t *testing.T) {
	for want, waited := range map[string]time.Duration{"false green": 6 * time.Minute, "false alarm": 0} {
		r := inWorld(t, 1, nil, func(w *world) {
			s := &shift{world: w}
			s.due.Store(work{"billed", "o1"}, time.Now().Add(-waited))
			s.look("status", func() health.Health { return health.Health{Caveats: make([]health.Caveat, 1)} })
		})
		if len(r.violations) != 1 || !strings.HasPrefix(r.violations[0], want) {
			t.Errorf("a caveat after a wait of %s gives %q, want a %s", waited, r.violations, want)
		}
	}
}
