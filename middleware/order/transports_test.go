package order_test

import (
	"context"
	"path/filepath"
	"reflect"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTransports(t *testing.T) {
	t.Run("in process", func(t *testing.T) { serviceKeepsOrder(t, service.InProcess) })
	url := testkit.NewVirtualHost(t)
	t.Run("service", func(t *testing.T) { serviceKeepsOrder(t, url) })
	t.Run("plain AMQP", func(t *testing.T) { heldDeliveriesStayWhole(t, url) })
}

func serviceKeepsOrder(t *testing.T, broker string) {
	db := testinbox.Open(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "shop.db")))
	app, err := service.Open(t.Context(), sqliteinbox.Database(db, sqliteinbox.Config{}), broker,
		service.Config{Name: "shop", Migrate: true, Logger: quiet})
	testkit.Must(t, err)

	type change struct{ Version int }
	topic, got := service.Topic[change]{Name: "changes", Group: func(change) string { return "a" }}, make(chan int, 9)
	service.Handle(app, topic, func(_ context.Context, c change) error {
		got <- c.Version
		return nil
	}, service.Options{Order: &order.Config{Number: "json:/Version"}, Concurrency: 1})
	for _, version := range []int{5, 4, 2, 1} {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return topic.Publish(ctx, app, change{version}) }))
	}

	t.Cleanup(func() { app.Close() })
	testkit.Serve(t, app)

	says(t, []int{receive(t, got), receive(t, got)}, "[1 2]")
	testkit.Must(t, private.Of(app.Order()).Skip(t.Context(), "changes", "a", 3, note))
	says(t, []int{receive(t, got), receive(t, got)}, "[4 5]")
}

func publisher(t testing.TB, url string) *rabbit.Publisher {
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: quiet})
	testkit.Must(t, err)
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: topology()})
	testkit.Must(t, err)
	t.Cleanup(func() { pub.Close(); conn.Close() })
	return pub
}

func topology() *rabbit.Topology { return &rabbit.Topology{RetrySteps: []time.Duration{time.Second}} }

func heldDeliveriesStayWhole(t *testing.T, url string) {
	s, got := newShop(t, "sqlite"), make(chan amqp.Delivery, 9)
	handle, err := rabbit.Handle(t.Context(), s.box, rabbit.HandleConfig{
		Queue: "plain", Letters: publisher(t, url), Order: s.store.By(order.Config{}), Logger: quiet,
	}, func(_ context.Context, d amqp.Delivery) error {
		got <- d
		return nil
	})
	testkit.Must(t, err)

	conn, err := amqp.Dial(url)
	testkit.Must(t, err)
	defer conn.Close()
	ch, err := conn.Channel()
	testkit.Must(t, err)
	testkit.Must(t, ch.QueueBind("plain", "order.*", "amq.topic", false, nil))
	deliveries, err := ch.Consume("plain", "", false, false, false, false, nil)
	testkit.Must(t, err)

	typed := amqp.Table{"list": []any{nil, false, int16(0), 1.5, []byte{255}, "\xff", amqp.Decimal{Scale: 1, Value: 5}}}
	for _, n := range []int32{3, 2} {
		testkit.Must(t, ch.Publish("amq.topic", "order.paid", false, false, amqp.Publishing{
			Type: "paid", Body: []byte{0, 255},
			Headers: amqp.Table{"event_id": n, order.GroupHeader: "a", order.NumberHeader: n, "typed": typed, "at": time.Unix(7, 0)},
		}))
		handle(receive(t, deliveries))
	}

	var loop sync.WaitGroup
	t.Cleanup(loop.Wait)
	loop.Go(func() {
		for d := range deliveries {
			handle(d)
		}
	})

	testkit.Must(t, private.Of(s.store).Skip(t.Context(), "plain", "a", 1, note))
	for _, n := range []int32{2, 3} { // by the sweep, and by its predecessor
		d := receive(t, got)
		have := []any{d.Headers[order.NumberHeader], d.Headers["typed"], d.Headers["at"].(time.Time).Unix(), d.Type, d.RoutingKey, d.Body}
		if want := []any{n, typed, int64(7), "paid", "order.paid", []byte{0, 255}}; !reflect.DeepEqual(have, want) {
			t.Errorf("got %#v, want %#v", have, want)
		}
	}
}
