package service_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// longList has a header that RabbitMQ accepts and amqp091-go cannot read.
func longList() amqp.Table { return amqp.Table{"ids": slices.Repeat([]any{int32(7)}, 9000)} }

func TestAMessageWithUnreadableHeadersIsADeadLetterAndItsNeighboursRun(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, c := range map[string]struct{ otherTeam, lanes, tls bool }{
		"our queue":                   {},
		"our queue, lanes, TLS":       {lanes: true, tls: true},
		"another team's queue, TLS":   {otherTeam: true, tls: true},
		"another team's queue, lanes": {otherTeam: true, lanes: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStoredShop(t)
			owner := s.broker
			options := service.Options{Concurrency: 1}
			if c.lanes {
				options = byOrder
			}
			if c.otherTeam {
				testkit.Declare(t, s.raw, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 3}, orderEvents.Name)
				s.broker = testkit.NewUser(t, owner, "", "", "^orders$")
				s.config.NoDeclare = true
			}
			if c.tls {
				s.broker = testkit.BehindTLS(t, s.broker)
			}
			app, _ := s.start(options)

			s.send(orderEvent{"a", 1})
			s.publish("", orderEvents.Name, amqp.Publishing{MessageId: "a2", Body: []byte(`{"order":"a","n":2}`), Headers: longList()})
			s.send(orderEvent{"a", 3})
			const healthy = 20
			for n := range healthy {
				s.send(orderEvent{"b", n})
			}

			s.await(1, "sekali_dead_letters")
			s.await(healthy, "effects WHERE event LIKE 'b%'")
			s.log.Line(t, "dead letter", "key=a2", "ids", "turned into bytes")
			testkit.Must(t, app.Ready())

			want := "a1 a3 a2"
			if c.lanes {
				want = "a1 a2 a3"
			}
			redriveFor(t, app, owner, "turned into bytes")
			s.await(healthy+3, "effects")
			var got string
			testkit.Must(t, s.db.QueryRow("SELECT string_agg(event, ' ' ORDER BY seq) FROM effects WHERE event LIKE 'a%'").Scan(&got))
			if got != want || s.log.Count("not connected") > 0 {
				t.Errorf("the effects are %q, want %q; %d connections were lost", got, want, s.log.Count("not connected"))
			}
		})
	}
}

// A message that waits behind a retry comes to its handler from the table.
func TestAMessageWithUnreadableHeadersIsADeadLetterAfterItHasWaitedInItsLane(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.start(byOrder)

	s.failing.Store(orderEvent{"a", 1}, nil)
	s.send(orderEvent{"a", 1})
	s.publish("", orderEvents.Name, amqp.Publishing{MessageId: "a2", Body: []byte(`{"order":"a","n":2}`), Headers: longList()})
	s.await(2, "sekali_queued")

	s.repair()
	s.await(1, "sekali_dead_letters")
	s.wantEffects("a1")
}

func TestTheCollectorStoresLettersWithUnreadableHeaders(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.start(byOrder)

	// These headers fit into a frame only until the broker adds x-death.
	full := amqp.Table{"trace": strings.Repeat("x", 131_000)}
	testkit.Declare(t, s.raw, amqp.Table{"x-message-ttl": 0, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"}, "expires")
	for i, headers := range []amqp.Table{nil, longList(), full, nil} {
		s.publish("", "expires", amqp.Publishing{MessageId: fmt.Sprint(i), Headers: headers})
	}

	s.await(4, "sekali_dead_letters")
	if n := s.log.Count("not connected"); n > 0 {
		t.Errorf("%d connections were lost", n)
	}
}
