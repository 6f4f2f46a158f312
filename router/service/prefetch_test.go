package service_test

import (
	"context"
	"strconv"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// These are the prefetches that the RabbitMQ guide names. A program may rely on those of 1 to keep its order.
func TestThePrefetchOfAHandlerThatRunsOneMessageAtATime(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const backlog = 30
	alone := service.Options{Concurrency: 1}

	for name, c := range map[string]struct {
		config   service.Config
		options  service.Options
		prefetch int
	}{
		"nothing":                {prefetch: 20},
		"Config":                 {config: service.Config{Concurrency: 1}, prefetch: 20},
		"Options":                {options: alone, prefetch: 1},
		"Options with ReadAhead": {config: service.Config{Router: router.Config{Prefetch: rabbit.ReadAhead}}, options: alone, prefetch: 20},
		"Router":                 {config: service.Config{Router: router.Config{Concurrency: 1}}, prefetch: 1},
	} {
		t.Run(name, func(t *testing.T) {
			url := testkit.NewVirtualHost(t)
			pool := testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres"))
			c.config.Name = "shop"
			c.config.Logger = new(testkit.Log).Logger()
			app := open(t, pginbox.Database(pool, pginbox.Config{}), url, c.config)

			release := make(chan struct{})
			defer close(release)
			topic := service.Topic[bool]{Name: "work"}
			service.Handle(app, topic, func(context.Context, bool) error {
				<-release
				return nil
			}, c.options)
			start(t, app)

			ch := testkit.Channel(t, url)
			for i := range backlog {
				p := amqp.Publishing{MessageId: strconv.Itoa(i), Body: []byte("true")}
				testkit.Must(t, ch.PublishWithContext(t.Context(), "", topic.Name, false, false, p))
			}
			until(t, "the queue has all but the prefetched messages", func() bool {
				return testkit.Depth(t, ch, topic.Name) == backlog-c.prefetch
			})
		})
	}
}
