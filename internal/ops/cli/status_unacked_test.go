package cli

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// blockedService has handlers that do not return until finish is called. It uses PostgreSQL, because on SQLite they would
// also block the heartbeat.
type blockedService struct {
	*service.App

	t        *testing.T
	operator caller
	finished <-chan struct{}
	finish   func()
}

func newBlockedService(t *testing.T, brokerURL string, c service.Config) *blockedService {
	dsn := testinbox.NewServiceSource(t, "postgres")
	c.Name = "stock"
	c.Migrate = true
	c.Keep = 30 * service.Day
	c.Logger = silent.Logger
	app, err := service.Open(t.Context(), pginbox.Database(testinbox.Open(t, "postgres", dsn), pginbox.Config{}), brokerURL, c)
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	blocked, finish := context.WithCancel(t.Context())

	return &blockedService{app, t, caller{t: t, env: []string{"SEKALI_INBOX=" + dsn}}, blocked.Done(), finish}
}

func (s *blockedService) block() error {
	<-s.finished
	return nil
}

// awaitBacklog waits for a count, which may be a lower bound. A blocked handler counts as stalled after some seconds.
func (s *blockedService) awaitBacklog(n int) {
	s.awaitStatus(fmt.Sprintf(`(running|stalled) %d\+? `, n))
}

// awaitStatus writes heartbeats until status matches a pattern.
func (s *blockedService) awaitStatus(pattern string) (r result) {
	testkit.Until(s.t, "status says "+pattern, func() bool {
		inboxlink.Of(s.Inbox()).Heartbeat()
		r = s.operator.call("status")
		return regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(r.out), " "))
	})

	return r
}

func publishOrdersOfOneCustomer(t *testing.T, url, exchange, key string, n int) {
	ch := testkit.Channel(t, url)
	for i := range n {
		id := fmt.Sprint("order-", i)
		order := amqp.Publishing{Headers: amqp.Table{"event_id": id, "_watermill_message_uuid": id, "customer": "ada"}}
		testkit.Must(t, ch.PublishWithContext(t.Context(), exchange, key, true, false, order))
	}
}

func TestStatusCountsTheMessagesThatAnInstanceHasPrefetched(t *testing.T) {
	t.Parallel()
	const orders = 40 // more than the prefetch of a plain queue, and fewer than the prefetch with lanes
	topic := service.Topic[[]byte]{Name: "orders"}
	single := func(o service.Options) func(*blockedService) {
		return func(s *blockedService) {
			service.Handle(s.App, topic, func(context.Context, []byte) error { return s.block() }, o)
		}
	}

	for name, handle := range map[string]func(*blockedService){
		"plain": single(service.Options{}),
		"lanes": single(service.Options{Lane: "header:customer"}),
		"batches": func(s *blockedService) {
			service.HandleBatch(s.App, topic, func(context.Context, [][]byte) error { return s.block() }, service.Options{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := testkit.NewVirtualHost(t)
			s := newBlockedService(t, url, service.Config{})
			s.operator.env = append(s.operator.env, "SEKALI_AMQP_URL="+url)
			handle(s)
			testkit.Serve(t, s)
			s.operator.call("status").wants(exitDone, "running 0 0", "Healthy")

			// Otherwise status would wait to see whether the consumer takes any messages.
			inboxlink.Of(s.Inbox()).History.Tally("orders").Count(history.Counts{Processed: 1})
			publishOrdersOfOneCustomer(t, url, "", "orders", orders)
			s.awaitBacklog(orders) // with a "+" while RabbitMQ counts a consumer that was replaced

			s.finish()
			s.awaitStatus("running 0 0 .*Healthy").wants(exitDone)
		})
	}
}

func TestStatusCountsTheMessagesThatAWatermillApplicationHasPrefetched(t *testing.T) {
	t.Parallel()
	config := pubSubConfig(t)
	s := newBlockedService(t, service.Watermill, service.Config{Lane: service.NoLane})
	router, err := s.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(t, err)
	router.AddConsumerHandler("mail", "orders", opened(t, sekaliamqp.NewSubscriber, config), func(*message.Message) error {
		return s.block()
	})
	testkit.Serve(t, s)

	publishOrdersOfOneCustomer(t, config.Connection.AmqpURI, "orders", "", 1)
	s.awaitBacklog(1) // with a "+" until the instance has counted its queue
}
