package contract

import (
	"context"
	"database/sql"
	"strings"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// drawnService is one program of a service. One program consumes orders as the combination says, and another consumes
// the events of the first. They are separate because the drawn mode applies to all handlers of a program.
type drawnService struct {
	*world
	combination
	name     string
	repaired atomic.Bool
	reached  atomic.Int64 // see checkTurn

	pool *sql.DB
	app  *service.App
	out  *outbox.Outbox

	topics    rabbit.Topics
	publisher *rabbit.Publisher // for a relay and a redrive outside the service
	plain     *amqp.Connection
}

// open connects a program to the database and the broker.
func (w *world) open(name string, c combination, mode inbox.Mode) *drawnService {
	s := &drawnService{world: w, combination: c, name: name}
	s.topics = map[string]rabbit.Topics{
		"queues":   rabbit.Queues(),
		"pubsub":   rabbit.PubSub(name),
		"exchange": rabbit.TopicExchange(w.prefix, name),
	}[c["topics"]]
	topology := &rabbit.Topology{QueueType: c["queue"]}

	config := service.Config{
		Name: name, Concurrency: poolSize, Hooks: w.hooks(name), Logger: w.log,
		Alongside:  []string{s.queue(), s.topics.Queue(s.topic("events"))},
		Middleware: []service.Middleware{service.MiddlewareFunc(withMessages)},
	}
	config.Router.Topics = s.topics
	config.Router.Topology = topology
	config.Router.Stack.Mode = mode
	config.Router.Stack.Delays = []time.Duration{soon}
	if c.has("neighbour=owner") {
		config.Outbox.Owner = name
	}

	var err error
	s.app, err = service.Open(w.ctx, s.openStore(), w.broker, config)
	check(w.t, err)
	w.t.Cleanup(func() { s.app.Close() })
	s.out = s.app.Outbox()

	conn, err := rabbit.NewConnection(w.broker, rabbit.ConnectionConfig{Logger: w.log})
	check(w.t, err)
	s.publisher, err = rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topics: s.topics, Topology: topology})
	check(w.t, err)
	w.t.Cleanup(func() { s.publisher.Close(); conn.Close() })
	s.plain = testkit.Dial(w.t, w.broker)
	return s
}

// start runs both programs of a service, and returns the one that consumes orders. The queues then exist and are bound.
func (w *world) start(name string, c combination) *drawnService {
	reader := w.open(name, c, inbox.Enforce)
	service.Handle(reader.app, service.Topic[[]byte]{Name: reader.topic("events")}, reader.onEvent, service.Options{})
	testkit.Serve(w.t, reader.app)

	mode := inbox.Enforce
	if c.has("mode=observe") {
		mode = inbox.Observe
	}
	s := w.open(name, c, mode)
	s.handleOrders()
	testkit.Serve(w.t, s.app)

	if !s.has("wrapper=none") {
		s.startWrappedRelay()
	}
	return s
}

func (s *drawnService) handleOrders() {
	options := service.Options{Order: s.ordering()}
	if s.has("key=json") {
		options.Key = "json:/order, message-id"
	}

	topic := service.Topic[[]byte]{Name: s.topic("orders")}
	if s.has("batch=yes") {
		service.HandleBatch(s.app, topic, s.onOrders, options)
	} else {
		service.Handle(s.app, topic, s.onOrder, options)
	}
}

// startWrappedRelay adds a relay of its own, because the publisher of a service cannot be wrapped.
func (s *drawnService) startWrappedRelay() {
	config := outbox.Config{Logger: s.log}
	if s.has("neighbour=owner") {
		config.Owner = s.name
	}
	out, err := outbox.Open(s.ctx, s.pool, config)
	check(s.t, err)

	s.background(func(ctx context.Context) error { return out.Relay(ctx, s.wrap(s.publisher)) })
}

func (s *drawnService) topic(what string) string { return s.prefix + "." + s.name + "." + what }

func (s *drawnService) queue() string { return s.topics.Queue(s.topic("orders")) }

func (s *drawnService) channel() *amqp.Channel {
	ch, err := s.plain.Channel()
	check(s.t, err)
	return ch
}

// decorated is a publisher as users wrap it for metrics.
type decorated struct{ broker.Publisher }

func (d decorated) Unwrap() broker.Publisher { return d.Publisher }

func (s *drawnService) wrap(p *rabbit.Publisher) broker.Publisher {
	switch {
	case s.has("wrapper=trust"):
		return middleware.Trust(p)
	case s.has("wrapper=embedded"):
		return decorated{p}
	}
	return p
}

// expectRefusedNeighbour starts a service whose relay would misroute the rows of the running service.
func (w *world) expectRefusedNeighbour() {
	mail := w.open("mail", w.neighbour(), inbox.Enforce)
	if err := mail.app.Run(w.ctx); err == nil || !strings.Contains(err.Error(), "Owner") {
		w.t.Fatalf("a second service with other routing: got %v, want a refusal that names the fix", err)
	}
}

// redrive repairs the handler, and sends the letter of the broken order again.
func (s *drawnService) redrive() {
	letters := s.app.Letters()
	filter := dlq.Filter{Queue: s.queue(), Error: errBroken.Error()}
	testkit.Until(s.t, "the letter is stored", func() bool {
		n, err := letters.Count(s.ctx, filter)
		check(s.t, err)
		return n > 0
	})

	s.repaired.Store(true)
	run, err := letters.Redrive(s.ctx, s.wrap(s.publisher.ToQueues()), dlq.RedriveConfig{Filter: filter})
	if err != nil || run.Sent != 1 {
		s.t.Fatalf("redrive one letter: %+v, %v", run, err)
	}
	s.sent.Add(1)
}
