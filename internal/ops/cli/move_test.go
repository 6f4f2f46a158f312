package cli

import (
	"context"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheRelayTellsTwoOtherBrokersApart(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("outbox")
	box, err := outbox.Open(t.Context(), s.db, outbox.Config{Logger: silent.Logger})
	testkit.Must(t, err)

	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- box.Relay(ctx, port.Topics(&memory{name: "nats"}, nil)) }()
	defer func() { stop(); <-ended }()
	testkit.Until(t, "it leads", func() bool { target, _ := box.Target(ctx); return target != "" })

	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	err = box.Relay(limited, port.Topics(&memory{name: "kafka"}, nil))
	for _, want := range []string{`it sends to broker "nats", this one to broker "kafka"`, "Owner", "stop its old instances first"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestAServiceMovesFromRabbitMQToAnotherBroker(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	var log testkit.Log
	r := &branch{shop: newShop(t, places[0]), broker: &memory{name: "nats"}, service: "stock", logger: log.Logger()}
	r.topic.Name = "stock"
	r.fixed.Store(true)

	c := service.Config{Name: "stock", Migrate: true, Logger: silent.Logger}
	c.Outbox.Owner = "stock"
	db := sqliteinbox.Database(r.db, sqliteinbox.Config{})
	version := func(app *service.App, err error) *service.App {
		testkit.Must(t, err)
		t.Cleanup(func() { app.Close() })
		service.Handle(app, r.topic, func(context.Context, string) error { return nil }, service.Options{})
		return app
	}

	url := testkit.NewVirtualHost(t)
	old := version(service.Open(t.Context(), db, url, c))
	ctx, stopOld := context.WithCancel(t.Context())
	defer stopOld()
	ended := make(chan error, 1)
	go func() { ended <- old.Run(ctx) }()
	r.until("it relays", func() bool { target, _ := old.Outbox().Target(ctx); return target != "" })

	err := version(service.OpenOn(t.Context(), db, r.broker, c)).Run(t.Context())
	if err == nil || !strings.Contains(err.Error(), "sekali inbox accept-queue") || !strings.Contains(err.Error(), "/nats/stock") {
		t.Fatal(err)
	}
	r.call("inbox", "accept-queue", "stock", "/nats/stock", "--broker", url, "--why", "moving").wants(exitDone)

	r.start()
	r.until("its relay stands by", func() bool { return log.Count("stop those instances to finish the move") > 0 })
	stopOld()
	testkit.Must(t, <-ended)
	testkit.Must(t, r.app.InTx(t.Context(), func(ctx context.Context) error { return r.topic.Publish(ctx, r.app, "order-1") }))
	r.hasHandled(1)
	r.heard()
	r.call("status").wants(exitDone, "stock (nats) running")
}

// The steps are those of docs/operations/changing-consumers.md.
func TestAServiceMovesFromRabbitMQToKafka(t *testing.T) {
	t.Parallel()
	s, log := newKafkaShop(t, 1, 0), new(testkit.Log)
	rabbitMQ, kafka := testkit.NewVirtualHost(t), s.url+"?start=oldest"
	s.config.Logger = log.Logger()
	refused := func(url, want string) {
		t.Helper()
		app, err := service.Open(t.Context(), pginbox.Database(s.db, pginbox.Config{}), url, s.config)
		testkit.Must(t, err)
		defer app.Close()

		s.handle(app)
		if err := app.Start(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}

	s.url = rabbitMQ
	s.start()
	s.stop()
	s.call("pause", s.orders.Name, "--why", "x").wants(exitDone)
	s.call("inbox", "rename", s.orders.Name, s.consumer(), "--stopped", "--why", "x").wants(exitDone)
	refused(kafka, "the old broker's URL")

	accept := []string{"inbox", "accept-queue", s.consumer(), "/kafka/" + s.consumer(), "--why", "x"}
	s.call(accept...).wants(exitFailed, "was not counted", "--broker", "--leave-behind")
	s.call(append(accept, "--broker", rabbitMQ)...).wants(exitDone)
	refused(rabbitMQ, "was renamed")
	if log.Count("start without claims") > 0 {
		t.Errorf("the old version got the advice for a new queue: %s", log)
	}

	s.call("resume", s.consumer(), "--why", "x").wants(exitDone)
	s.url = kafka
	s.start()
	s.produce(s.orders.Name, 1, 3)
	s.awaitEffects(3)
}
