package activemq_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	ordering "github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/service"
)

func typed(kind string) jms.Message {
	m := text(kind)
	m.Type = kind

	return m
}

func (s *shop) redrive() {
	s.t.Helper()
	b := connect(s.t, s.url, activemq.Config{})
	all := dlq.RedriveConfig{Filter: dlq.Filter{All: true, VirtualHost: b.Name()}}
	_, err := s.Letters().Redrive(s.t.Context(), b.ToQueues(), all)
	testkit.Must(s.t, err)
}

func TestEachKindOfHandlerLeavesTheMessagesOfANeighbour(t *testing.T) {
	onBothVersions(t, func(t *testing.T, on server) {
		s := shopOn(t, on, "", service.Config{})
		o := service.Options{Selector: "JMSType = 'paid'", IgnoreOtherTypes: true}
		topic := func(n int) service.Topic[order] {
			return service.Topic[order]{Name: fmt.Sprint(s.name, n), Type: "paid"}
		}

		var handled atomic.Int64
		handle := func(context.Context, order) error { handled.Add(1); return nil }
		service.Handle(s.App, topic(0), handle, o)
		service.HandleBatch(s.App, topic(1), func(ctx context.Context, all []order) error { return handle(ctx, all[0]) }, o)
		service.HandleCall(s.App, topic(2), service.Topic[int]{}, func(ctx context.Context, v order) (int, error) {
			return 0, handle(ctx, v)
		}, calls.Config{}, o)
		s.start()

		for n := range 3 {
			queue := "queue://" + topic(n).Name
			s.java.SendAll(queue, []jms.Message{typed("refund"), typed("paid")})
			testkit.Until(t, "the payment is handled", func() bool { return handled.Load() > int64(n) })
			if _, ok := s.java.Receive(queue, "JMSType = 'refund'", patience); !ok {
				t.Errorf("handler %d has taken the refund", n)
			}
		}
	})
}

// Only the neighbour's selector matches a copy, because a copy has no JMSXGroupSeq.
func TestRetriesRedrivesAndHeldMessagesReachNoNeighbour(t *testing.T) {
	onBothVersions(t, func(t *testing.T, on server) {
		s := shopOn(t, on, "", service.Config{})
		var fixed atomic.Bool
		service.Handle(s.App, service.Topic[order]{Name: s.name}, func(ctx context.Context, o order) error {
			if !fixed.Load() {
				return inbox.RetryAfter(errors.New("broken"), time.Millisecond)
			}
			return s.record(ctx, o)
		}, service.Options{
			Selector: "JMSXGroupSeq > 0", MaxAttempts: 3,
			Order: &ordering.Config{Group: "json:/item", Number: "json:/n", ViaQueue: true},
		})
		s.start()

		neighbour := shopOn(t, on, "", service.Config{Name: "neighbour"})
		service.Handle(neighbour.App, service.Topic[order]{Name: s.name}, neighbour.record,
			service.Options{Selector: "JMSXGroupSeq = 0"})
		neighbour.start()

		send := func(item string, n int) {
			body := fmt.Sprintf(`{"item": %q, "n": %d}`, item, n)
			s.java.Send("queue://"+s.name, jms.Message{Kind: jms.Text, Body: body, Properties: map[string]any{"JMSXGroupSeq": n}})
		}
		send("lamp", 2)
		s.waitFor("sekali_order_held", 1)
		send("lamp", 1)
		send("desk", 1)
		s.waitFor("sekali_dead_letters", 2)

		fixed.Store(true)
		s.redrive()
		s.waitFor("effects", 3)
		if n := neighbour.count("effects") + neighbour.count("sekali_dead_letters"); n > 0 {
			t.Errorf("the neighbour has taken %d messages", n)
		}
	})
}

func TestANeighboursBacklogAndLettersAreNoProblemOfOurs(t *testing.T) {
	onBothVersions(t, func(t *testing.T, on server) {
		s := shopOn(t, on, "?dlq=DLQ.*", service.Config{})
		queue := "individual." + s.name
		expired := []jms.Message{typed("refund"), typed("paid")}
		expired[0].TimeToLive, expired[1].TimeToLive = time.Millisecond, time.Millisecond
		s.java.SendAll("queue://"+queue, append(expired, typed("refund")))
		testkit.Until(t, "both have expired", func() bool {
			s.java.Browse("queue://"+queue, "", 0)
			return len(s.java.Browse("queue://DLQ."+queue, "", 0)) == 2
		})

		service.Handle(s.App, service.Topic[order]{Name: queue}, s.record, service.Options{Selector: "JMSType = 'paid'"})
		stop := s.start()
		s.waitFor("sekali_dead_letters", 1)
		_, err := s.Letters().Discard(t.Context(), dlq.Filter{All: true}, dlq.Note{Who: "ada", Why: "expired"})
		testkit.Must(t, err)

		testkit.Until(t, "status is green, and allows the backlog", func() bool {
			h := s.health()
			return len(h.Problems()) == 0 && h.Queues[0].Delay.Limit < 0
		})
		if left := s.java.Browse("queue://DLQ."+queue, "JMSType = 'refund'", 0); len(left) != 1 {
			t.Error("the neighbour's dead letter was taken")
		}

		s.java.Subscribe("queue://"+queue, "JMSType = 'refund'") // it does not count as our consumer
		stop()
		s.waitForProblem("absent")
	})
}

func TestASelectorThatCannotWorkFailsTheStart(t *testing.T) {
	onBothVersions(t, func(t *testing.T, on server) {
		for _, c := range []struct{ service, topic, selector, says string }{
			{"shop", testkit.Name(t), "JMSType == 'paid'", "is not valid"},
			{"shop", "VirtualTopic.orders", "JMSType = 'paid'", "IgnoreOtherTypes"},
			{"", "orders", "JMSType = 'paid'", "Config.Service"},
		} {
			b := connect(t, on.url, activemq.Config{Service: c.service})
			_, err := trySubscribe(t, b, c.topic, broker.SubscriberConfig{Selector: c.selector, StartTimeout: time.Hour})
			if err == nil || !strings.Contains(err.Error(), c.says) {
				t.Errorf("%+v: %v", c, err)
			}
		}
	})
}
