package order_test

import (
	"context"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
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
	t.Run("typed headers", func(t *testing.T) { heldDeliveriesStayWhole(t, url) })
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
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}})
	testkit.Must(t, err)
	t.Cleanup(func() { pub.Close(); conn.Close() })
	return pub
}

func heldDeliveriesStayWhole(t *testing.T, url string) {
	db := testinbox.Open(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "shop.db")))
	app, err := service.Open(t.Context(), sqliteinbox.Database(db, sqliteinbox.Config{}), url,
		service.Config{Name: "shop", Migrate: true, Logger: quiet})
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	got := make(chan []any, 9)
	service.Handle(app, service.Topic[[]byte]{Name: "plain"}, func(ctx context.Context, body []byte) error {
		d, _ := inbound.AMQPOf(ctx)
		at, _ := d.Headers["at"].(time.Time)
		metadata := service.Metadata(ctx)
		got <- []any{
			d.Headers[order.NumberHeader], d.Headers["typed"], at.Unix(),
			metadata[rabbit.MetadataType], metadata[rabbit.MetadataRoutingKey], body,
		}
		return nil
	}, service.Options{Order: &order.Config{}})
	testkit.Serve(t, app)

	ch := testkit.Channel(t, url)
	testkit.Must(t, ch.QueueBind("plain", "order.*", "amq.topic", false, nil))
	typed := amqp.Table{"list": []any{nil, false, int16(0), 1.5, []byte{255}, "\xff", amqp.Decimal{Scale: 1, Value: 5}}}
	for _, n := range []int32{3, 2} {
		testkit.Must(t, ch.Publish("amq.topic", "order.paid", false, false, amqp.Publishing{
			Type: "paid", Body: []byte{0, 255},
			Headers: amqp.Table{"event_id": n, order.GroupHeader: "a", order.NumberHeader: n, "typed": typed, "at": time.Unix(7, 0)},
		}))
	}
	testkit.Until(t, "both are held", func() bool { return testkit.Count(t, db, "SELECT count(*) FROM sekali_order_held") == 2 })

	testkit.Must(t, private.Of(app.Order()).Skip(t.Context(), "plain", "a", 1, note))
	read := map[string]any{"list": []any{nil, false, int16(0), 1.5, []byte{255}, "\xff", inbound.Decimal{Scale: 1, Value: 5}}}
	for _, n := range []int32{2, 3} { // by the sweep, and by its predecessor
		have := receive(t, got)
		if want := []any{n, read, int64(7), "paid", "order.paid", []byte{0, 255}}; !reflect.DeepEqual(have, want) {
			t.Errorf("got %#v, want %#v", have, want)
		}
	}
}
