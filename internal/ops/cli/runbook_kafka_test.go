package cli

import (
	"context"
	"crypto/rand"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/router/service"
)

const kafkaSessionsFile = "testdata/sessions_kafka.md"

// This is TestTheRunbookIsTrue for the sessions that need Kafka.
func TestTheRunbookIsTrueOnKafka(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	runSessions(t, kafkaSessionsFile, func(t *testing.T, heading string) session {
		setup, ok := kafkaSituations[heading]
		if !ok {
			t.Fatalf("no situation for %q", heading)
		}
		s := &kafkaSession{kafkaShop: newKafkaShop(t, 1, service.Day), topics: map[string]string{}}
		s.orders = s.topic("orders")
		setup(s)
		s.terminal = true

		return session{call: s.callWithPageNames}
	})
}

var kafkaSituations = map[string]func(s *kafkaSession){
	"A Kafka partition is stopped": func(s *kafkaSession) {
		s.config.KeepSent = 0
		s.start()
		s.produce(s.orders.Name, 1, 10)
		s.awaitEffects(10)
		s.stop()

		s.produce(s.orders.Name, 11, 70)
		s.deleteBefore(60)
		s.start()
		s.awaitStatus(exitLeft, "offsets accept")
	},
	"Move a service to another broker": func(s *kafkaSession) {
		s.url, s.orders.Name, s.topics = testkit.NewVirtualHost(s.t), "orders", nil
		s.env[1] = "SEKALI_BROKER_URL=" + s.url
		s.start()
		s.stop()
	},
	"A consumer of Kafka": func(s *kafkaSession) {
		s.config.KeepSent = 0
		s.loseHalf()
		s.start()
		s.awaitStatus(exitLeft, "sekali recover stock")
	},
	"Repeated events": func(s *kafkaSession) {
		reserved := s.topic("reserved")
		billing := s.neighbour("billing")
		billing.orders = reserved
		billing.start()

		s.handle = func(app *service.App) { s.forward(app, reserved) }
		s.lose(func() {
			s.produce(s.orders.Name, 1, 3)
			billing.awaitEffects(3)
		})
		reserved.EventID = func(n int) string { return "reserved-" + strconv.Itoa(n) }
		s.startHeld()
	},
	"Calls after a restore": func(s *kafkaSession) {
		// Kafka would deliver the original charges again, and FindBy would settle their calls without an operator.
		s.url = testkit.NewVirtualHost(s.t)
		s.env[1] = "SEKALI_BROKER_URL=" + s.url
		shop := s.neighbour("shop")
		shop.start()

		charges, receipts := service.Topic[int]{Name: "charges"}, service.Topic[int]{Name: "receipts"}
		charge := func(_ context.Context, n int) (int, error) { return n, nil }
		find := service.FindBy(charges, receipts, func(_ context.Context, n int) (int, bool, error) { return n, true, nil })
		s.handle = func(app *service.App) {
			s.forward(app, charges)
			service.HandleCall(app, charges, receipts, charge,
				service.CallConfig{FindBy: find, FindAfter: time.Millisecond, Timeout: 2 * time.Second}, service.Options{})
			service.Handle(app, receipts, s.store, service.Options{})
		}
		s.lose(func() {
			shop.publish(s.orders, 1, 3)
			s.awaitEffects(3)
		})
		s.startHeld()
	},
}

// kafkaSession lets a page use plain topic names, although tests share Kafka.
type kafkaSession struct {
	*kafkaShop

	topics map[string]string // the real names, by the names on the page
}

// topic creates a topic whose random name is as long as the page's name, so that lines wrap alike.
func (s *kafkaSession) topic(name string) service.Topic[int] {
	s.topics[name] = name[:1] + rand.Text()[:len(name)-1]
	kafkakit.CreateTopic(s.t, s.client, s.topics[name], 1)

	return service.Topic[int]{Name: s.topics[name]}
}

func (s *kafkaSession) callWithPageNames(args ...string) result {
	args = slices.Clone(args)
	for name, topic := range s.topics {
		for i := range args {
			args[i] = strings.ReplaceAll(args[i], name, topic)
		}
	}

	r := s.call(args...)
	for name, topic := range s.topics {
		r.both = strings.ReplaceAll(r.both, topic, name)
	}

	return r
}

// forward publishes each order to a topic.
func (s *kafkaSession) forward(app *service.App, to service.Topic[int]) {
	service.Handle(app, s.orders, func(ctx context.Context, n int) error { return to.Publish(ctx, app, n) }, service.Options{})
}

// neighbour prepares another service on the same broker, and gives its database to the CLI.
func (s *kafkaSession) neighbour(name string) *kafkaShop {
	other := newKafkaShop(s.t, 1, service.Day)
	other.config.Name, other.url = name, s.url
	s.env = append(s.env, strings.Replace(other.env[0], "STOCK", strings.ToUpper(name), 1))

	return other
}

// lose lets the service work, and then restores a backup from before that.
func (s *kafkaSession) lose(work func()) {
	s.start()
	s.backUp()
	s.start()
	work()
	s.restore()
}

// startHeld declares the restore, and starts the service.
func (s *kafkaSession) startHeld() {
	s.call("recover", "stock", "--why", "restored", "--yes", "--wait", "1ms").wants(exitLeft, "Start the service")
	s.start()
}
