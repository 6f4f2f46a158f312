package sim

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// effect is a committed row of the table effects.
type effect struct {
	kind, id string
	token    int64
	account  string
	n        int64
}

// effects returns the shop's effects and then billing's, each in the order of their commits.
func (s *scenario) effects() (all []effect) {
	for _, d := range s.deployments {
		for _, v := range d.db.direct("SELECT kind, id, token, account, n FROM effects ORDER BY seq") {
			all = append(all, effect{v[0].(string), v[1].(string), v[2].(int64), v[3].(string), v[4].(int64)})
		}
	}

	return all
}

// committedToken returns the token of the attempt that has placed an order, or 0.
func (s *scenario) committedToken(id string) int64 {
	return s.shop.db.direct("SELECT coalesce(max(token), 0) FROM effects WHERE kind = 'placed' AND id = ?", id)[0][0].(int64)
}

// checkSafety returns the first violation of what must hold at every moment.
func checkSafety(all []effect, charged func(id string) bool) error {
	seen, tokens, positions := map[[2]string]bool{}, map[string]int64{}, map[string]int64{}
	for _, e := range all {
		if seen[[2]string{e.kind, e.id}] {
			return fmt.Errorf("duplicate effect: %s %s", e.kind, e.id)
		}
		seen[[2]string{e.kind, e.id}] = true

		switch {
		case e.kind == "placed":
			tokens[e.id] = e.token
		case tokens[e.id] == 0, e.token != 0 && e.token != tokens[e.id]:
			return fmt.Errorf("effect of an uncommitted transaction: %s %s", e.kind, e.id)
		case e.kind == "paid" && !charged(e.id):
			return fmt.Errorf("paid without a charge: %s", e.id)
		case seen[[2]string{"cancelled", e.id}] && seen[[2]string{"overdue", e.id}]:
			return fmt.Errorf("cancelled timer fired: %s", e.id)
		case e.kind == "posted" && e.n != positions[e.account]+1:
			return fmt.Errorf("out of order: account %s got %d after %d", e.account, e.n, positions[e.account])
		case e.kind == "posted":
			positions[e.account] = e.n
		}
	}

	return nil
}

// checkComplete returns the first effect that an order lacks.
func checkComplete(all []effect, orders []string) error {
	for _, kinds := range [][]string{{"placed"}, {"indexed"}, {"billed"}, {"posted"}, {"paid"}, {"overdue", "cancelled"}} {
		for _, id := range orders {
			if !slices.ContainsFunc(all, func(e effect) bool { return e.id == id && slices.Contains(kinds, e.kind) }) {
				return fmt.Errorf("missing effect: %s %s", kinds[0], id)
			}
		}
	}

	return nil
}

const openLetters = "sekali_dead_letters WHERE state IN ('waiting', 'sending', 'parked')"

// pendingWork are the rows that must be gone in the end.
var pendingWork = []string{
	"sekali_outbox", "sekali_outbox_later", "sekali_outbox_aside", "sekali_order_held", "sekali_calls WHERE state <> 'done'",
	"sekali_queued",
	openLetters,
}

func countRows(d *deployment, from string, args ...driver.Value) int64 {
	return d.db.direct("SELECT count(*) FROM "+from, args...)[0][0].(int64)
}

// unfinished checks safety, and returns the work that is left, or nil.
func (s *scenario) unfinished() error {
	all := s.effects()
	if err := checkSafety(all, func(id string) bool { return s.provider.charged(id, 0) }); err != nil {
		s.failf("%v", err)
	}

	left := []error{checkComplete(all, s.orders)}
	if n := s.clients.Load(); n > 0 {
		left = append(left, fmt.Errorf("%d clients have not succeeded", n))
	}
	if n := s.broker.backlog(); n > 0 {
		left = append(left, fmt.Errorf("the broker has %d messages", n))
	}
	for _, d := range s.deployments {
		left = append(left, d.ready())
		for _, from := range pendingWork {
			if n := countRows(d, from); n > 0 {
				left = append(left, fmt.Errorf("%s has %d rows in %s", d.config.Name, n, from))
			}
		}
	}

	return errors.Join(left...)
}

// checkReconcile checks that "sekali reconcile" misses nothing when all effects exist.
func (s *scenario) checkReconcile() {
	err := s.cli(func(ctx context.Context, c replay.Config, all []replay.Service) error {
		_, err := replay.Reconcile(ctx, c, func(m replay.Missing) error {
			return fmt.Errorf("%s lacks a message of %s", m.Consumer, m.Topic)
		}, all...)
		return err
	})
	if err != nil {
		s.failf("reconcile disagrees with the effects: %v", err)
	}
}

// checkPublish checks that only faults cause duplicate messages.
func (s *scenario) checkPublish(topic string, msg *message.Message) {
	if _, again := s.published.LoadOrStore(topic+string(msg.Payload), true); again && s.plan.faultFree {
		s.failf("published twice without a fault: %s %s", topic, msg.Payload)
	}
}

func TestCheckerRejectsWrongEffects(t *testing.T) {
	for want, effects := range map[string][]effect{
		"duplicate effect":        {{kind: "billed", id: "o"}, {kind: "billed", id: "o"}},
		"transaction: billed o":   {{kind: "billed", id: "o", token: 2}},
		"transaction: billed x":   {{kind: "billed", id: "x"}},
		"paid without a charge":   {{kind: "paid", id: "o"}},
		"cancelled timer fired":   {{kind: "cancelled", id: "o"}, {kind: "overdue", id: "o"}},
		"out of order":            {{kind: "posted", id: "o", n: 2}},
		"missing effect: indexed": nil,
	} {
		all := append([]effect{{kind: "placed", id: "o", token: 1}}, effects...)
		err := errors.Join(checkSafety(all, func(string) bool { return false }), checkComplete(all, []string{"o"}))
		testkit.Says(t, fmt.Sprint(err), want)
	}
}
