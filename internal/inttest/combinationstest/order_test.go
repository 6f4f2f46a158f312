package combinationstest

import (
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/order"
)

// turns put all orders into one group. Two of them are sent early, and one waits for a retry of another.
var turns = map[string]int64{raced: 1, late: 2, flaky: 3, broken: 4}

func (s *service) ordering() middleware.Ordering {
	if s.has("ordered=no") {
		return nil
	}

	store, err := order.Open(s.ctx, s.pool)
	check(s.t, err)
	return store.By(order.Config{})
}

func (s *service) number(headers amqp.Table, name string) {
	if s.has("ordered=yes") {
		headers[order.GroupHeader], headers[order.NumberHeader] = "André", fmt.Sprint(turns[name])
	}
}

// checkTurn notes a handler run that neither repeats nor follows the one before it.
func (s *service) checkTurn(name string) {
	n := turns[name]
	if before := s.reached.Swap(n); s.has("ordered=yes") && n != before && n != before+1 {
		s.note(fmt.Sprintf("%s: number %d ran after %d", s.name, n, before))
	}
}
