package activemq_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/service"
)

// health returns what "sekali status" shows.
func (s *shop) health() health.Health {
	b := connect(s.t, s.url+s.parameters, activemq.Config{})
	defer b.Close()

	all := system.New(s.Letters(), patience)
	all.SetTransport(b)
	all.AddDatabase(system.Stores{Name: "shop", Inbox: s.Inbox(), Outbox: s.Outbox(), Pool: s.db})

	return health.Read(s.t.Context(), all, nil)
}

// waitForProblem waits until status is red, with these words.
func (s *shop) waitForProblem(words string) {
	s.t.Helper()
	testkit.Until(s.t, "status says "+words, func() bool {
		return slices.ContainsFunc(s.health().Problems(), func(p problem.Problem) bool {
			return strings.Contains(p.Text.String(), words)
		})
	})
}

func (s *shop) publish(topic, item string) {
	s.t.Helper()
	testkit.Must(s.t, s.InTx(s.t.Context(), func(ctx context.Context) error {
		return service.Topic[order]{Name: topic}.Publish(ctx, s.App, order{Item: item})
	}))
}

// limited returns the server for the user who has only the documented rights, see scripts/activemq/activemq.xml.
func (on server) limited() server {
	return server{strings.Replace(on.url, "//sekali:", "//shop:", 1), on.openWire}
}

func TestTheDocumentedRightsAreEnough(t *testing.T) {
	onBothVersions(t, func(t *testing.T, on server) {
		s := shopOn(t, on.limited(), "?groups=true", service.Config{})
		in, out, virtual := "reads."+s.name, "writes."+s.name, "VirtualTopic.writes."+s.name
		var fixed atomic.Bool
		service.Handle(s.App, service.Topic[order]{Name: in}, func(ctx context.Context, o order) error {
			if !fixed.Load() {
				return inbox.RetryAfter(errors.New("broken"), time.Millisecond)
			}
			return service.Topic[order]{Name: virtual}.Publish(ctx, s.App, o)
		}, service.Options{MaxAttempts: 2, Selector: "JMSType IS NULL"})
		service.Handle(s.App, service.Topic[order]{Name: virtual}, func(ctx context.Context, o order) error {
			return service.Topic[order]{Name: out}.Publish(ctx, s.App, o)
		}, service.Options{})
		s.start()
		otherService := s.java.Subscribe("queue://Consumer.mail."+virtual, "")

		ids := s.java.SendAll("queue://"+in, []jms.Message{unreadable[0], {Kind: jms.Map, Body: map[string]any{"n": 1}}})
		s.waitFor("sekali_dead_letters", 1)
		fixed.Store(true)
		s.redrive()

		_, sent := s.java.Receive("queue://"+out, "", patience)
		_, shared := otherService(patience)
		s.log.Line(t, ids[0], "queue=ActiveMQ.DLQ")
		_, kept := s.java.Receive("queue://ActiveMQ.DLQ", "JMSMessageID = '"+ids[0]+"'", patience)
		if h := s.health(); !sent || !shared || !kept || len(h.Unknown) > 0 || h.Queues[0].Broker == nil {
			t.Errorf("sent %t, shared %t, kept %t, status %+v", sent, shared, kept, h)
		}
	})
}

func TestAMissingRightAndAFullQueueMakeStatusRed(t *testing.T) {
	onBothVersions(t, func(t *testing.T, on server) {
		s := shopOn(t, on, "", service.Config{})
		service.Handle(s.App, service.Topic[order]{Name: "forbidden.orders"}, s.record, service.Options{})
		if err := s.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "forbidden.orders: grant that") {
			t.Errorf("without the right to read: %v", err)
		}
		s.waitForProblem("forbidden.orders")

		s.open("", service.Config{})
		s.start()
		s.publish("forbidden.receipts", "lamp")
		s.log.Line(t, "forbidden.receipts: grant that")
		s.waitForProblem("the broker refused 1 message")

		s.java.Send("queue://full."+s.name, text("lamp"))
		s.publish("full."+s.name, "desk")
		testkit.Exec(t, s.db, "UPDATE sekali_outbox SET created_at = created_at - interval '2 minutes'")
		s.waitForProblem("a queue is full")
	})
}

func TestADeletedQueueIsReadAgainAndMakesStatusRed(t *testing.T) {
	onBothVersions(t, func(t *testing.T, on server) {
		for _, whileStopped := range []bool{false, true} {
			s := shopOn(t, on, "", service.Config{})
			topic := service.Topic[order]{Name: "VirtualTopic." + s.name}
			queue := "Consumer.shop." + topic.Name
			service.Handle(s.App, topic, s.record, service.Options{})
			if stop := s.start(); whileStopped {
				stop()
			}

			s.java.DeleteQueue("queue://" + queue)
			if whileStopped {
				testkit.Exec(t, s.db, "UPDATE sekali_consumers SET horizon = horizon - interval '1 hour'")
				s.open("", service.Config{})
				service.Handle(s.App, topic, s.record, service.Options{})
				s.start()
			}

			s.log.Line(t, "ERROR", "sekali reconcile", queue)
			s.waitForProblem("the queue was deleted")
			s.publish(topic.Name, "lamp")
			s.waitFor("effects", 1)
		}
	})
}
