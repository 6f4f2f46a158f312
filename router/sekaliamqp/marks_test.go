package sekaliamqp_test

import (
	"context"
	"testing"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func TestWhichMessagesAreMarkedAfterAKill(t *testing.T) {
	for name, tt := range map[string]struct {
		stock, redelivered, renewed bool
		lane, crashed               bool
		marks                       int
	}{
		"a first delivery":               {marks: 0},
		"a first delivery in a lane":     {lane: true, marks: 0},
		"a first delivery after a crash": {crashed: true, marks: 1},
		"a redelivery":                   {redelivered: true, marks: 1},
		"a redelivery in a lane":         {redelivered: true, lane: true, marks: 1},
		"a copy that has lost its flag":  {renewed: true, marks: 1},
		"a subscriber that has no flags": {stock: true, marks: 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.declare("orders")
			queue := s.config.Queue.GenerateName("orders")

			headers := client.Table{amqp.DefaultMessageUUIDHeaderKey: "order-1", "customer": "ann"}
			if tt.renewed {
				headers[wire.HeaderQueue] = queue
			}
			s.must(s.raw.PublishWithContext(s.Context(), "", queue, true, false, client.Publishing{Headers: headers, Body: []byte("{}")}))
			s.awaitDepth("orders", 1)
			if tt.redelivered {
				d, _, err := s.raw.Get(queue, false)
				s.must(err)
				s.must(d.Nack(false, true))
			}

			config := service.Config{Lane: service.NoLane}
			if tt.lane {
				config.Handlers = map[string]service.HandlerConfig{"record": {Options: service.Options{Lane: "header:customer"}}}
			}
			app := s.service(config)
			instances := crashes.Subject(nil, "shop")
			_, err := s.db.ExecContext(s.Context(), "INSERT INTO sekali_crashes VALUES ($1, 'killed', false, now() - interval '10s')", instances)
			s.must(err)
			if tt.crashed {
				testkit.Exec(s, s.db, "INSERT INTO sekali_crashes VALUES ('a stored retry', 'killed', false, now())")
			}

			var subscriber message.Subscriber
			if tt.stock {
				s.config.Marshaler = rabbit.TextHeaders(s.config.Marshaler)
				subscriber = open(s, amqp.NewSubscriber)
			} else {
				subscriber = open(s, sekaliamqp.NewSubscriber)
			}
			marks := make(chan int, 1)
			s.router(app).AddConsumerHandler("record", "orders", subscriber, func(*message.Message) error {
				marks <- testkit.Count(s, s.db, "SELECT count(*) FROM sekali_crashes WHERE owner <> 'killed' AND subject <> '"+instances+"'")
				return nil
			})

			ctx, stop := context.WithCancel(s.Context())
			ended := make(chan error, 1)
			go func() { ended <- app.Run(ctx) }()
			if got := receive(s, marks); got != tt.marks {
				t.Errorf("the message runs with %d marks, want %d", got, tt.marks)
			}
			stop()
			s.must(receive(s, ended))
		})
	}
}
