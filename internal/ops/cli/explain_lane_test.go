package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// wantsEvents compares "WHAT TYPE" of the history of a lane.
func (c caller) wantsEvents(lane string, want ...string) {
	c.t.Helper()
	var got []string
	for _, line := range c.call("explain", lane, "--json").wants(exitDone).lines() {
		if entry, ok := line["history"].(map[string]any); ok {
			got = append(got, fmt.Sprint(entry["what"], " ", entry["type"]))
		}
	}

	if !slices.Equal(got, want) {
		c.t.Errorf("the history of %s is %q, want %q", lane, got, want)
	}
}

// wantLogLine wants one line to have all parts.
func wantLogLine(t *testing.T, log *testkit.Log, parts ...string) {
	t.Helper()
	testkit.Until(t, fmt.Sprintf("a line of the log has %q", parts), func() bool {
		return slices.ContainsFunc(strings.Split(log.String(), "\n"), func(line string) bool {
			return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) })
		})
	})
}

// startOnExchange starts a service with the default key rule, one queue for all events, and the order as its lane.
func (l *laneShop) startOnExchange(log *testkit.Log) (publish func(id, order, step string)) {
	l.config.Exchange = "events"
	l.config.Logger = log.Logger()
	app, err := service.Open(l.t.Context(), l.database(l.db), l.broker, l.config)
	testkit.Must(l.t, err)
	service.Handle(app, service.Topic[orderStep]{Name: "order.*"}, l.handle, l.options)
	l.app = app
	testkit.Serve(l.t, app)

	return func(id, order, step string) {
		body, err := json.Marshal(orderStep{order, step})
		testkit.Must(l.t, err)
		testkit.Must(l.t, l.raw.Publish("events", "order."+step, false, false, amqp.Publishing{MessageId: id, Body: body}))
	}
}

func TestAnOrderIsFoundByItsLaneWithTheDefaultKey(t *testing.T) {
	t.Parallel()
	l := newLaneShop(newShop(t, places[1]), testkit.NewVirtualHost(t))
	var log testkit.Log
	publish := l.startOnExchange(&log)

	l.failing.Store("1234-paid", errNoItem)
	publish("id-a", "1234", "placed")
	publish("id-b", "12345", "placed")
	publish("id-c", "1234", "paid")
	publish("id-d", "1234", "shipped")
	l.awaitRows("processed_messages", 2)
	l.awaitRows("sekali_queued WHERE behind = 1", 1)
	l.awaitRows("sekali_dead_letters", 1)

	wantLogLine(t, &log, "became a dead letter", "id-c", "lane=1234", "type=order.paid")
	l.wantsEvents("1234", "processed order.placed", "letter order.paid", "retry order.shipped")
	l.wantsEvents("12345", "processed order.placed")
	l.call("explain", "1234").wants(exitDone, "History of 1234", "id-a").lacks("id-b", "Partial", "No claim under")
	l.call("dlq", "list").wants(exitDone, "Routing key: order.paid", "Lane: 1234")
	l.call("retries", "list").wants(exitDone, "Type: order.shipped", "Lane: 1234")
	for _, v := range l.consoles(l.caller) {
		v.sees("key?key=1234", http.StatusOK, "History of 1234", "order.placed", "id-a", "order.paid", "order.shipped", "!id-b")
		v.sees("letters", http.StatusOK, "Routing key: order.paid", "key?key=1234")
		v.sees("retries", http.StatusOK, "order.shipped", "lane 1234")
		v.sees("metrics", http.StatusOK, `!"1234"`)
	}

	l.failing.Store("1234-paid", errNoAnswer)
	l.failing.Store("12345-paid", errNoAnswer)
	publish("id-e", "12345", "paid")
	wantLogLine(t, &log, "id-e", "lane=12345", "type=order.paid", errNoAnswer.Error())
	l.awaitRows("sekali_queued WHERE lane_name = '12345'", 1)
	l.wantsEvents("12345", "processed order.placed", "retry order.paid")

	// A redrive runs in a lane of its own, but belongs to the order.
	l.failing.Delete("1234-paid")
	l.call("dlq", "redrive", "1", "--why", "fixed").wants(exitDone)
	l.awaitRows("processed_messages", 4)
	l.awaitRows("sekali_queued", 1)
	l.wantsEvents("1234", "processed order.placed", "processed order.paid", "processed order.shipped")
}

func TestEraseLeavesNoLaneBehind(t *testing.T) {
	everywhere(t, func(_ *testing.T, s *shop) {
		s.create("dlq")
		s.processByRule("orders", "header:event_id")
		for key, lane := range map[string]string{"a": "ada@example.com", "b": "ada@example.com", "c": "ada@example.com", "d": "bob"} {
			claim := inbox.Claim{Consumer: "orders", Key: key, Lane: lane, Type: "order.paid"}
			_, err := s.box.Do(s.t.Context(), claim, func(context.Context) error { return nil })
			testkit.Must(s.t, err)
		}
		wantLanes := func(want int) {
			s.t.Helper()
			const labelled = "SELECT count(*) FROM processed_messages WHERE sekali_lane IS NOT NULL OR sekali_type IS NOT NULL"
			if got := testkit.Count(s.t, s.db, labelled); got != want {
				s.t.Errorf("%d claims have a lane, want %d", got, want)
			}
		}

		s.call("erase", "a", "--why", "ticket 1", "--yes").wants(exitDone, "the lane of 1 claim")
		wantLanes(3)
		s.call("erase", "ada@example.com", "--why", "ticket 1", "--yes").wants(exitDone, "the lane of 2 claims", "claims stay")
		wantLanes(1)

		s.call("explain", "ada@example.com", "--full").wants(exitFailed, "nothing is known")
		s.call("explain", "b").wants(exitDone, "processed")
		s.call("actions").wants(exitDone).lacks("ada@example.com")
		s.wantsEvents("bob", "processed order.paid")
	})
}

func TestAWatermillHandlersClaimsHaveLanesButItsEventsDoNot(t *testing.T) {
	t.Parallel()
	const lane = "order-1234"
	config := service.Config{Name: "stock", Lane: func(*message.Message) string { return lane }}
	a := newMillApp(t, testinbox.NewServiceFile(t), config)
	pubSub := newGoChannel()
	events := a.Publisher("events", pubSub)
	shipped, err := pubSub.Subscribe(t.Context(), "shipped")
	testkit.Must(t, err)

	a.handle("stock", "orders", pubSub, func(msg *message.Message) error {
		if string(msg.Payload) == "b" {
			return inbox.Permanent(errors.New("no such item"))
		}
		event := message.NewMessageWithContext(msg.Context(), "shipped-a", nil)
		event.Metadata = msg.Metadata
		return events.Publish("shipped", event)
	})
	a.start()

	testkit.Must(t, pubSub.Publish("orders", message.NewMessage("a", []byte("a"))))
	select {
	case event := <-shipped:
		event.Ack()
		if metadata := fmt.Sprint(event.Metadata); strings.Contains(metadata, lane) {
			t.Errorf("the event has the lane: %s", metadata)
		}
	case <-time.After(testkit.Patience):
		t.Fatal("no event came")
	}
	a.send(events, "orders", "b")
	a.awaitRows("sekali_dead_letters", 1)

	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn}}
	c.call("explain", lane).wants(exitDone, "History of "+lane, "orders  a", "processed", "dead letter 1")
}

func TestTheWholeQueueIsNoLaneOfAClaim(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock", Lane: service.OneLane})
	pubSub := newGoChannel()
	events := a.Publisher("events", pubSub)
	a.handle("stock", "orders", pubSub, a.write)
	a.start()

	a.send(events, "orders", "a")
	a.awaitRows("processed_messages WHERE sekali_lane IS NULL AND sekali_type IS NULL", 1)
}

func TestAKafkaKeyIsFoundWithItsClaimsAndLetters(t *testing.T) {
	t.Parallel()
	fake, err := kfake.NewCluster(kfake.NumBrokers(1))
	testkit.Must(t, err)
	t.Cleanup(fake.Close)

	s := newKafkaShopAt(t, "kafka://"+fake.ListenAddrs()[0], 1, 0)
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			if n == 2+kafkaKeys {
				return errNoItem
			}
			return s.store(ctx, n)
		}, service.Options{})
	}
	s.start()
	for _, n := range []int{2, 2 + kafkaKeys} {
		record := numbered(s.orders.Name, n)
		record.Key = []byte("order-1234")
		testkit.Must(t, s.client.ProduceSync(t.Context(), record).FirstErr())
	}
	s.awaitCount(1, "SELECT count(*) FROM sekali_dead_letters")

	if got, want := s.call("explain", "order-1234", "--json").wants(exitDone).history(), []string{"processed 2", "letter 7"}; !slices.Equal(got, want) {
		t.Errorf("the history is %q, want %q", got, want)
	}
	s.call("dlq", "list").wants(exitDone, "Lane: order-1234")
}
