//go:build long

package drill

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// withLanes is RabbitMQ for a stock that has key lanes. Billing has them if stock is inLanes.
func withLanes(stock stockTopic) func(*testing.T) server {
	return func(t *testing.T) server {
		s := onRabbitMQ(t)
		return server{url: s.url, reachable: true, lose: s.lose, stock: stock, lanes: true}
	}
}

func TestARestoredServiceKeepsTheOrderOfItsLanes(t *testing.T) {
	t.Parallel()
	for _, run := range []struct {
		name, restored, driver string
		stock                  stockTopic
	}{
		{"stock", "stock", postgres, numbered},
		{"mariadb-billing", "billing", mariadb, inLanes},
	} {
		t.Run(run.name, func(t *testing.T) {
			s := newShop(t, withLanes(run.stock), run.driver)
			s.restoreAfterBurst(run.restored)
			s.recover(run.restored)
			s.finish()
		})
	}
}

func TestTwoDatabasesWithLanesAreRecoveredTogether(t *testing.T) {
	newShop(t, withLanes(inLanes), postgres).recoverTogether("stock", "billing")
}

func TestALostBrokerIsRefilledWithoutTheWaitingRetries(t *testing.T) {
	s := newShop(t, withLanes(inLanes), postgres)
	billing := s.nodes["billing"].db
	testkit.Exec(t, billing, "INSERT INTO closed VALUES (1)")
	s.pass(closedAfter)
	s.pause()
	s.until("only the retries of billing are left", s.quiet())
	retries := s.count("billing", lateRetries)
	if retries == 0 {
		t.Fatal("no retry waits")
	}

	s.nodes["stock"].Kill()
	s.burst()
	s.until("the broker has all", func() bool { return s.count("orders", "sekali_outbox") == 0 })
	s.server.lose()
	testkit.Exec(t, billing, "DELETE FROM closed") // so a copy of a retry would take effect
	stock := s.start("stock")
	stock.until("being ready", stock.ready)
	s.until("only the lost messages are left", s.quiet())

	s.operator("recover", "--lost-broker", "--why", lostWhy, "--yes").exits(0)
	s.operator("reconcile").exits(0)
	s.until("the replay has had its effects", s.quiet())
	unshipped := s.count("stock", "effects WHERE what = 'closed'") - s.count("billing", "effects WHERE what = 'shipped'")
	if unshipped != retries {
		t.Errorf("%d closed orders are not shipped, want the %d whose retries are not due", unshipped, retries)
	}

	s.sekali("--in", "billing", "inbox", "retry-now", "stock_billing", "--why", "the office is open").exits(0)
	s.settle()
	s.resume()
	s.finish()
}
