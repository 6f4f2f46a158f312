package outbox_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func (r *rig) countAside() int64 {
	n, err := r.outbox.CountAside(r.Context())
	testkit.Must(r, err)
	return n
}

func TestEachUnroutableMessageWaitsBeforeItIsSetAside(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const wait = time.Second
	everywhere(t, func(shared *rig) {
		r, _ := shared.configured(outbox.Config{UnroutableWait: wait})
		r.write("nowhere", "early")

		began := time.Now()
		r.relay(r.target)
		r.eventually("the topic has waited for a while", func() bool { return time.Since(began) > wait*3/4 })
		r.write("nowhere", "late")
		r.empty()

		aside, err := r.outbox.Aside(r.Context(), 0, 10)
		testkit.Must(r, err)
		if len(aside) != 2 {
			r.Fatalf("set aside: %+v", aside)
		}
		for _, a := range aside {
			if waited := a.RefusedAt.Sub(a.WrittenAt); waited < wait {
				r.Errorf("%q was set aside after %s", a.Message.UUID, waited)
			}
		}
	})
}

func TestAnOldMessageWaitsForItsQueueToo(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r, log := newRig(t, "pgx").configured(outbox.Config{})
	r.write("orders", "before an outage")
	_, err := r.db.Exec("UPDATE sekali_outbox SET created_at = now() - interval '1 day'")
	testkit.Must(t, err)

	stop := r.relay(r.target)
	operator, _ := r.configured(outbox.Config{})
	unrouted := func(want ...string) func() bool {
		return func() bool {
			topics, err := outboxlink.Of(operator.outbox).Unrouted(t.Context())
			testkit.Must(t, err)
			return slices.Equal(topics, want)
		}
	}
	r.eventually("another process sees the topic", unrouted("orders"))

	r.queue("orders")
	r.receive("orders", 1)
	r.eventually("it waits no more", unrouted())
	stop()
	if n := r.countAside(); n != 0 || strings.Contains(log.String(), "level=ERROR") {
		t.Errorf("%d messages are set aside:\n%s", n, log)
	}
}

func TestAQueueThatComesDuringAnAttemptGetsEachMessageOnce(t *testing.T) {
	t.Parallel()
	r, _ := newRig(t, "sqlite").configured(outbox.Config{})
	r.write("orders", strings.Split("abcdefghijklmnopqrst", "")...)

	var queue []string
	refusals := 3
	stop := r.relay(middleware.Trust(publishFunc(func(msg *message.Message) error {
		if refusals--; refusals >= 0 {
			return broker.ErrNoRoute
		}
		queue = append(queue, msg.UUID)
		return nil
	})))
	r.empty()
	stop()

	if got, want := strings.Join(queue, ""), "abcdefghijklmnopqrst"; got != want || r.countAside() != 0 {
		t.Errorf("the queue has %q, want %q; %d are set aside", got, want, r.countAside())
	}
}

func TestAMessageWithoutARouteOfItsOwnDoesNotHoldUpItsTopic(t *testing.T) {
	t.Parallel()
	r, _ := newRig(t, "sqlite").configured(outbox.Config{})
	r.queue("europe")
	testkit.Must(t, r.broker.ExchangeDeclare("orders", "headers", true, false, false, false, nil))
	testkit.Must(t, r.broker.QueueBind("europe", "", "orders", false, amqp.Table{"region": "eu"}))
	r.relay(r.publisher(rabbit.PublisherConfig{Topics: rabbit.PubSub("shop")}))

	for _, region := range []string{"mars", "eu"} {
		msg := message.NewMessage(region, []byte(region))
		msg.Metadata.Set("region", region)
		tx, err := r.db.BeginTx(t.Context(), nil)
		testkit.Must(t, err)
		testkit.Must(t, r.outbox.In(tx).Publish("orders", msg))
		testkit.Must(t, tx.Commit())
	}

	same(t, "bodies", bodies(r.receive("europe", 1)), []string{"eu"})
	r.empty()
	if n := r.countAside(); n != 1 {
		t.Errorf("%d messages are set aside, want 1", n)
	}
}
