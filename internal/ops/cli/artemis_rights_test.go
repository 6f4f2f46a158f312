package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// artemisShop is a service on Artemis, and the CLI with the same user.
type artemisShop struct {
	caller

	admin   string // the broker's URL with all rights
	app     *service.App
	log     *testkit.Log
	handled atomic.Int64
}

// artemisRights returns the rights of reference/permissions.md for a service that reads and publishes a topic.
func artemisRights(topic string) map[string][]string {
	return map[string][]string{
		topic: {"send", "consume"}, "DLQ": {"consume"},
		"activemq.management.#": {"manage", "send", "consume", "createAddress", "createNonDurableQueue"},
	}
}

func newArtemisShop(t *testing.T, rights map[string][]string, c service.Config) *artemisShop {
	t.Helper()
	s := &artemisShop{admin: testkit.ArtemisURL(t), log: new(testkit.Log)}
	user, dsn := testkit.ArtemisUser(t, s.admin, rights), testkit.NewPostgresDatabase(t)
	s.caller = caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + dsn, "SEKALI_BROKER_URL=" + user}}

	var err error
	c.Name, c.Migrate, c.Keep, c.Logger = "stock", true, 30*service.Day, s.log.Logger()
	s.app, err = service.Open(t.Context(), pginbox.Database(testkit.Pool(t, "pgx", dsn), pginbox.Config{}), user, c)
	testkit.Must(t, err)
	t.Cleanup(func() { s.app.Stop(context.Background()); s.app.Close() })

	return s
}

// start handles topics. Each message fails once.
func (s *artemisShop) start(topics ...string) error {
	for _, topic := range topics {
		service.Handle(s.app, service.Topic[string]{Name: topic}, func(ctx context.Context, _ string) error {
			if inbox.Attempt(ctx) == 1 {
				return errors.New("not yet")
			}
			s.handled.Add(1)
			return nil
		}, service.Options{})
	}

	return s.app.Start(s.t.Context())
}

func (s *artemisShop) publish(topic, body string) {
	s.t.Helper()
	testkit.Must(s.t, s.app.InTx(s.t.Context(), func(ctx context.Context) error {
		return service.Topic[string]{Name: topic}.Publish(ctx, s.app, body)
	}))
}

func (s *artemisShop) awaitHandled(n int64) {
	s.t.Helper()
	testkit.Until(s.t, "the messages are handled", func() bool { return s.handled.Load() == n })
}

func (s *artemisShop) awaitRed(words ...string) {
	s.t.Helper()
	testkit.Poll(2*time.Minute, func() bool {
		status := s.call("status")
		return status.exit == exitLeft && strings.Contains(strings.Join(strings.Fields(status.out), " "), words[0])
	})
	s.call("status").wants(exitLeft, words...)
}

func TestTheDocumentedRightsRunEverythingOnArtemis(t *testing.T) {
	t.Parallel()
	name := testkit.Name(t)[10:] // the consumer's name has it twice
	topic, queue := "topic://"+name+".t", name+".q"
	s := newArtemisShop(t, artemisRights(name+".#"), service.Config{})
	java := jms.New(t, s.admin)
	id := java.Send("queue://"+queue, jms.Message{Kind: jms.Text, Body: `"given up"`})
	testkit.ManageArtemis(t, s.admin, "queue."+queue, "sendMessagesToDeadLetterAddress", "")

	testkit.Must(t, s.start(topic, queue))
	s.publish(topic, "a")
	s.publish(queue, "b")
	s.awaitHandled(2)
	s.awaitRed("1 dead letter")
	s.call("dlq", "show", "1").wants(exitDone, queue, id, "Artemis moved it to DLQ", "max-delivery-attempts")
	s.call("dlq", "redrive", "--queue", queue, "--accept-unknown", "--why", "fixed").wants(exitDone, "1 sent")
	s.awaitHandled(3)
	testkit.Until(t, "its claim", func() bool { return s.call("inbox", "stats", queue, "--json").line()["claims"] == 2.0 })
	testkit.Until(t, "the depths", func() bool {
		return strings.Count(strings.Join(strings.Fields(s.call("status").out), " "), "running 0 0 0") == 2
	})

	java.Send("queue://"+queue, jms.Message{Kind: jms.Object, Body: jms.Order{ID: "o-1"}})
	s.awaitRed("1 dead letter")
	s.call("dlq", "show", "2").wants(exitDone, "application/x-java-serialized-object")
}

func TestAMissingRightToConsumeStopsTheStartOnArtemis(t *testing.T) {
	t.Parallel()
	queue := testkit.Name(t)
	for address, fix := range map[string]string{queue: "grant consume on", "DLQ": "dlq=none"} {
		rights := artemisRights(queue)
		rights[address] = nil
		s := newArtemisShop(t, rights, service.Config{})
		testkit.Says(t, fmt.Sprint(s.start(queue)), address, fix)
	}
}

func TestStatusShowsAMissingRightToSendOnArtemis(t *testing.T) {
	t.Parallel()
	s, queue := newArtemisShop(t, artemisRights(testkit.Name(t)), service.Config{}), testkit.Name(t)
	testkit.ManageArtemis(t, s.admin, "broker", "createQueue", queue, queue, true, "ANYCAST")
	testkit.Must(t, s.start())

	s.publish(queue, "a")
	s.awaitRed("refused by the broker")
	s.log.Line(t, "SEND", "grant that right")
}

func TestStatusShowsAFullAddressOfArtemis(t *testing.T) {
	t.Parallel()
	queue := "fail." + testkit.Name(t)
	s := newArtemisShop(t, artemisRights(queue), service.Config{})
	testkit.ManageArtemis(t, s.admin, "broker", "createQueue", queue, queue, true, "ANYCAST")
	testkit.Must(t, s.start())

	for range 4 {
		s.publish(queue, strings.Repeat("x", 15_000))
	}
	s.awaitRed("max-size-bytes", queue)
}

func TestStatusShowsADeletedQueueOfArtemis(t *testing.T) {
	t.Parallel()
	for _, noDeclare := range []bool{false, true} {
		topic := testkit.Name(t)[10:] // the consumer's name has it twice
		s := newArtemisShop(t, artemisRights(topic), service.Config{PubSub: true, NoDeclare: noDeclare})
		create := func() {
			testkit.ManageArtemis(t, s.admin, "broker", "createQueue", topic, "stock."+topic, true, "MULTICAST")
		}
		create()
		testkit.Must(t, s.start(topic))

		testkit.ManageArtemis(t, s.admin, "broker", "destroyQueue", "stock."+topic, true)
		s.log.Line(t, "queue was deleted", "sekali reconcile")
		s.awaitRed("was deleted", "sekali reconcile")
		if noDeclare {
			s.log.Line(t, "create it on the broker")
			create()
		}

		s.publish(topic, "a")
		s.awaitHandled(1)
	}
}
