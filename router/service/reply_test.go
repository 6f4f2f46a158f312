package service_test

import (
	"context"
	"errors"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAReplyHasTheCorrelationIDOrElseTheMessageIDOfItsRequest(t *testing.T) {
	t.Parallel()
	delays := []time.Duration{time.Millisecond}

	t.Run("in process", func(t *testing.T) {
		db, b := sqlite(t), inprocess.New()
		t.Cleanup(func() { b.Close() })
		testkit.Exec(t, db.Pool, "CREATE TABLE effects (n INTEGER PRIMARY KEY, line TEXT)")
		c := service.Config{Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger()}
		c.Router.Stack.Delays = delays
		app, err := service.OpenOn(t.Context(), db, b, c)
		testkit.Must(t, err)
		t.Cleanup(func() { app.Close() })

		checkReplies(effects{App: app, t: t, db: db.Pool}, func() {
			_, err := app.Letters().Redrive(t.Context(), port.Queues(b), dlq.RedriveConfig{
				Filter: dlq.Filter{Queue: "flaky", VirtualHost: b.Name()},
			})
			testkit.Must(t, err)
		})
	})

	t.Run("RabbitMQ", func(t *testing.T) {
		testkit.FullOnly(t)
		url, c := testkit.NewVirtualHost(t), service.Config{Router: fewQueues()}
		c.Router.Topology.RetrySteps = delays
		e := openEffects(t, url, c)
		checkReplies(e, func() { redrive(t, e.App, url) })
	})
}

// handleRequests adds a handler for each way to reply, and one that writes the replies with their correlation IDs.
func handleRequests(e effects) {
	topic := func(name string) service.Topic[Order] { return service.Topic[Order]{Name: name} }
	reply := func(ctx context.Context, o Order) error { return replyTo(ctx, e.App, o) }
	answers, none := topic("answers"), service.Options{}

	service.Handle(e.App, answers, func(ctx context.Context, o Order) error {
		return e.write(ctx, o.ID, service.Header(ctx, wire.MetadataCorrelation))
	}, none)
	service.Handle(e.App, topic("ordered"), reply, service.Options{Order: &order.Config{}})
	service.Handle(e.App, topic("own"), func(ctx context.Context, o Order) error {
		return reply(service.WithHeader(ctx, wire.MetadataCorrelation, "mine"), o)
	}, none)

	var runs atomic.Int32
	service.Handle(e.App, topic("flaky"), func(ctx context.Context, o Order) error {
		if runs.Add(1) <= 2 {
			return errors.New("broken")
		}
		return reply(ctx, o)
	}, service.Options{MaxAttempts: 2})

	service.HandleBatch(e.App, topic("batch"), func(ctx context.Context, all []Order) (err error) {
		for _, o := range all {
			err = errors.Join(err, answers.Publish(ctx, e.App, o))
		}
		return err
	}, none)

	find := service.FindBy(topic("call"), answers, func(_ context.Context, o Order) (Order, bool, error) {
		return o, true, nil
	})
	service.HandleCall(e.App, topic("call"), answers, func(_ context.Context, o Order) (Order, error) {
		if o.ID == "found" {
			return o, errors.New("no response")
		}
		return o, nil
	}, service.CallConfig{FindBy: find, FindAfter: time.Millisecond, Timeout: 200 * time.Millisecond}, none)
}

func checkReplies(e effects, redrive func()) {
	handleRequests(e)
	start(e.t, e.App)

	var want []string
	request := func(ctx context.Context, topic, id, correlation string, headers ...string) {
		msg := message.NewMessageWithContext(ctx, "m-"+id, []byte(`{"id":"`+id+`"}`))
		msg.Metadata.Set(wire.MetadataReplyTo, "answers")
		for i := 0; i < len(headers); i += 2 {
			msg.Metadata.Set(headers[i], headers[i+1])
		}
		testkit.Must(e.t, e.Outbox().Publish(topic, msg))
		want = append(want, id+" "+correlation)
	}
	e.inTx(func(ctx context.Context) error {
		request(ctx, "ordered", "held", "m-held", order.GroupHeader, "g", order.NumberHeader, "2")
		request(ctx, "own", "own", "mine", wire.MetadataCorrelation, "c-7")
		request(ctx, "flaky", "redriven", "m-redriven")
		request(ctx, "call", "called", "c-7", wire.MetadataCorrelation, "c-7")
		request(ctx, "call", "found", "m-found")
		request(ctx, "call", "jms", "m-jms", wire.MetadataReplyTo, "/queue/answers")
		request(ctx, "call", "event", "", wire.MetadataReplyTo, "other-answers")
		for n := range 5 {
			request(ctx, "batch", strconv.Itoa(n), "m-"+strconv.Itoa(n))
		}
		return nil
	})

	e.settled(len(want)-2, 1)
	redrive()
	e.inTx(func(ctx context.Context) error {
		request(ctx, "ordered", "first", "m-first", order.GroupHeader, "g", order.NumberHeader, "1")
		return nil
	})

	until(e.t, "all replies have come", func() bool { return count(e.t, e.db, "effects") == len(want) })
	for _, line := range want {
		if testkit.Count(e.t, e.db, "SELECT count(*) FROM effects WHERE line = ?", line) != 1 {
			e.t.Errorf("no reply has the ID and correlation ID %q", line)
		}
	}
}
