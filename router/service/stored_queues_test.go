package service_test

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAMessageWhoseTTLEndsDuringADeployBecomesADeadLetter(t *testing.T) {
	t.Parallel()
	for name, o := range map[string]service.Options{"with a lane": byOrder, "without": {}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStoredShop(t)
			_, stop := s.start(o)
			stop()

			s.publish("", "orders", amqp.Publishing{MessageId: "a1", Body: []byte(`{"order":"a","n":1}`), Expiration: "1"})
			until(t, "the message has expired", func() bool {
				q, err := s.raw.QueueDeclarePassive("orders", true, false, false, false, nil)
				testkit.Must(t, err)
				return q.Messages == 0
			})

			s.start(o)
			s.await(1, "sekali_dead_letters WHERE reason = 'expired' AND queue = 'orders'")
		})
	}
}

// Earlier releases created queues without a dead letter exchange, for users who had no permission on another queue.
func TestAQueueWithoutADeadLetterExchangeKeepsWorking(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		permitted string
		queues    []string
	}{
		"all permissions": {".*", []string{"orders", "orders.dlq"}},
		"only its queue":  {"^orders$", []string{"orders"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStoredShop(t)
			args := amqp.Table{"x-queue-type": "quorum", "x-overflow": "reject-publish", "x-single-active-consumer": true}
			if version, _ := testkit.Dial(t, s.broker).Properties["version"].(string); version >= "4" {
				args["x-delivery-limit"] = -1
			}
			testkit.Declare(t, s.raw, args, "orders")
			owner := s.broker
			s.broker = testkit.NewUser(t, owner, c.permitted, "", c.permitted)

			app, _ := s.start(byOrder)
			s.send(orderEvent{"a", 1})
			s.wantEffects("a1")

			testkit.Must(t, app.Ready())
			if s.log.Count("level=WARN")+s.log.Count("level=ERROR") > 0 {
				t.Error("the start warns")
			}
			s.broker = owner
			s.wantQueues(c.queues...)
		})
	}
}

func TestTheWholeQueueWaitsBehindARetryAndPassesADeadLetter(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	options := service.Options{Lane: service.WholeQueue}
	s.start(options)
	s.start(options)

	s.failing.Store(orderEvent{"a", 1}, nil)
	s.publish("", "orders", amqp.Publishing{MessageId: "damaged", Body: []byte("{")})
	s.send(orderEvent{"z", 1}, orderEvent{"a", 1}, orderEvent{"b", 1}, orderEvent{"c", 1})
	s.await(1, "sekali_dead_letters")
	s.await(2, "sekali_queued WHERE behind = 1")
	s.wantEffects("z1")

	s.repair()
	s.wantEffects("z1 a1 b1 c1")
}
