package service_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// features is one way to write a service with two types on a queue.
type features struct{ kind, codec, key, middleware, typeFrom, routing string }

func drawFeatures(seed uint64) features {
	random := rand.New(rand.NewPCG(seed, 0))
	one := func(values ...string) string { return values[random.IntN(len(values))] }

	return features{
		kind: one("single", "batch", "ordered"), codec: one("json", "cloudevents", "envelope"), key: one("event_id", "rule", "func"),
		middleware: one("own", "watermill"), typeFrom: one("", "header:task", "json:/type"), routing: one("queues", "pubsub"),
	}
}

func TestFeaturesTogetherKeepEffectTypeAndTenant(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for seed := range testkit.Size[uint64](8, 150) {
		f := drawFeatures(seed)
		if f.codec == "json" && f.typeFrom == "json:/type" { // the body has no room for it
			f.typeFrom = ""
		}
		t.Run(fmt.Sprint(seed, f), f.play)
	}
}

// play publishes copies of each event. One fails once, and one until it is redriven.
func (f features) play(t *testing.T) {
	broker := testkit.NewVirtualHost(t)
	e := openEffects(t, broker, service.Config{PubSub: f.routing == "pubsub", Router: fewQueues(), Propagate: []string{"tenant"}})

	var repaired atomic.Bool
	flaky := failOnce(errors.New("flaky"))
	done := service.Topic[Order]{Name: "done"}
	service.Handle(e.App, done, func(ctx context.Context, o Order) error {
		return e.write(ctx, o.ID, o.Item, service.Header(ctx, "tenant"))
	}, service.Options{})

	topics := []service.Topic[Order]{f.topic("paid"), f.topic("cancelled")}
	for _, topic := range topics {
		f.handle(e.App, topic, func(ctx context.Context, o Order) error {
			err := done.Publish(ctx, e.App, Order{ID: o.ID, Item: topic.Type + " " + trail(ctx)})
			switch {
			case o.ID == "paid-1":
				return errors.Join(err, flaky())
			case o.ID == "cancelled-2" && !repaired.Load():
				return inbox.Permanent(errors.New("broken"))
			}
			return err
		})
	}
	start(t, e.App)

	publishAll := func(withBroken bool) (want []string) {
		for n := range 4 {
			for _, topic := range topics {
				o, tenant := Order{ID: fmt.Sprint(topic.Type, "-", n), Item: "lamp"}, fmt.Sprint("tenant-", n%2)
				if want = append(want, strings.Join([]string{o.ID, topic.Type, "w", tenant}, " ")); withBroken || o.ID != "cancelled-2" {
					e.inTx(func(ctx context.Context) error {
						return topic.Publish(service.WithHeader(ctx, "tenant", tenant), e.App, o)
					})
				}
			}
		}
		return want
	}

	publishAll(true)
	publishAll(false)
	e.settled(1, 1)

	repaired.Store(true)
	redrive(t, e.App, broker)
	e.ends(1, publishAll(true)...)
}

func (f features) topic(kind string) service.Topic[Order] {
	topic := service.Topic[Order]{Name: "orders", Type: kind, TypeFrom: f.typeFrom}
	topic.Codec = map[string]service.Codec[Order]{
		"cloudevents": service.CloudEvents[Order]{}, "envelope": service.JSONAt[Order]("/data"),
	}[f.codec]
	if f.key == "event_id" || f.codec == "cloudevents" && f.key == "rule" { // a new id in the body would be a conflict
		topic.EventID = func(o Order) string { return o.ID }
	}
	if f.kind == "ordered" {
		topic.Group = func(o Order) string { return o.ID[len(o.ID)-1:] }
	}

	return topic
}

func (f features) handle(app *service.App, topic service.Topic[Order], fn func(context.Context, Order) error) {
	o := service.Options{Middleware: mark("w")}
	if f.middleware == "watermill" {
		o.Middleware = service.FromWatermill(markFromWatermill)
	}

	switch {
	case f.key == "func":
		o.KeyFunc = topic.KeyBy("order", func(o Order) string { return o.ID })
		o.Fingerprint = topic.FingerprintBy(func(o Order) any { return o.Item })
	case f.key == "rule" && f.codec == "json":
		o.Key = "json:/id"
	case f.key == "rule":
		o.Key = "json:/data/id"
	}

	if f.kind == "ordered" {
		o.Order = &order.Config{}
	}
	if f.kind != "batch" {
		service.Handle(app, topic, fn, o)
		return
	}

	service.HandleBatch(app, topic, func(ctx context.Context, all []Order) error {
		failures := inbox.Failures{}
		for i, v := range all {
			failures[i] = fn(ctx, v)
		}
		return failures
	}, o)
}

func redrive(t *testing.T, app *service.App, broker string) { redriveFor(t, app, broker, "broken") }

// redriveFor redrives the one dead letter whose error has this text.
func redriveFor(t *testing.T, app *service.App, broker, cause string) {
	conn, err := rabbit.NewConnection(broker, rabbit.ConnectionConfig{Logger: new(testkit.Log).Logger()})
	testkit.Must(t, err)
	defer conn.Close()
	publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	defer publisher.Close()

	run, err := app.Letters().Redrive(t.Context(), publisher.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{Error: cause}})
	if err != nil || run.Sent != 1 {
		t.Fatalf("redrive: %+v, %v", run, err)
	}
}
