package contract

import (
	"fmt"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

// turns put all orders into one group. Two of them are sent early, and one waits for a retry of another.
var turns = map[string]int64{raced: 1, late: 2, flaky: 3, broken: 4}

func (s *drawnService) ordering() *order.Config {
	if s.has("ordered=no") {
		return nil
	}

	return &order.Config{FromZero: s.has("first-number=0")}
}

func (s *drawnService) number(headers amqp.Table, name string) {
	if s.has("ordered=yes") {
		n := turns[name]
		if s.has("first-number=0") {
			n--
		}
		headers[order.GroupHeader], headers[order.NumberHeader] = "André", fmt.Sprint(n)
		headers[order.CounterHeader] = "checkout"
	}
}

// checkTurn notes a handler run that neither repeats nor follows the one before it.
func (s *drawnService) checkTurn(name string) {
	n := turns[name]
	if before := s.reached.Swap(n); s.has("ordered=yes") && n != before && n != before+1 {
		s.note(fmt.Sprintf("%s: number %d ran after %d", s.name, n, before))
	}
}

// fromHolding reports whether an event is not the end of a sent message: that is held, or on a slow machine both a
// worker and the sweep have taken it.
func (w *world) fromHolding(e inbox.Event) bool {
	if e.Outcome != inbox.Duplicate || !strings.Contains(e.Claim.Consumer, ".orders") {
		return e.Outcome == inbox.Unclaimed
	}
	if !w.allCopied.Load() && !strings.Contains(e.Claim.Key, raced) {
		return true
	}

	_, counted := w.copies.LoadOrStore([2]string{e.Claim.Consumer, e.Claim.Key}, true)
	return counted
}
