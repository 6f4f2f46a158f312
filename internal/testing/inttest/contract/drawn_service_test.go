package contract

import (
	"context"
	"database/sql"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// drawnService consumes orders as its combination says, and its own events with a second consumer.
type drawnService struct {
	*world
	combination
	name     string
	repaired atomic.Bool
	reached  atomic.Int64 // see checkTurn

	pool *sql.DB
	box  *inbox.Inbox
	out  *outbox.Outbox

	topics    rabbit.Topics
	topology  *rabbit.Topology
	conn      *rabbit.Connection
	publisher *rabbit.Publisher
	plain     *amqp.Connection
}

// open connects a service to the database and the broker.
func (w *world) open(name string, c combination) *drawnService {
	s := &drawnService{world: w, combination: c, name: name}
	s.topology = &rabbit.Topology{QueueType: c["queue"], RetrySteps: []time.Duration{soon}}
	s.topics = map[string]rabbit.Topics{
		"queues":   rabbit.Queues(),
		"pubsub":   rabbit.PubSub(name),
		"exchange": rabbit.TopicExchange(w.prefix, name),
	}[c["topics"]]

	var err error
	s.box, err = s.openStore()
	check(w.t, err)
	config := outbox.Config{Logger: w.log}
	if c.has("neighbour=owner") {
		config.Owner = name
	}
	s.out, err = outbox.Open(w.ctx, s.pool, config)
	check(w.t, err)

	s.conn, err = rabbit.NewConnection(w.broker, rabbit.ConnectionConfig{Logger: w.log})
	check(w.t, err)
	s.publisher, err = rabbit.NewPublisher(s.conn, rabbit.PublisherConfig{Topics: s.topics, Topology: s.topology})
	check(w.t, err)
	s.plain, err = amqp.Dial(w.broker)
	check(w.t, err)
	w.t.Cleanup(func() { s.plain.Close(); s.publisher.Close(); s.conn.Close() })
	return s
}

// start runs a service. When it returns, the queues exist and are bound.
func (w *world) start(name string, c combination) *drawnService {
	s := w.open(name, c)
	subscriber := s.subscriber(s.topics, s.topology)
	check(w.t, subscriber.SubscribeInitialize(s.topic("orders")))
	check(w.t, subscriber.SubscribeInitialize(s.topic("events")))

	mill, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	check(w.t, err)
	mill.AddConsumerHandler("events", s.topic("events"), subscriber, s.onEvent).
		AddMiddleware(s.stack(middleware.Config{}, nil).Middleware)

	switch {
	case s.has("transport=router"):
		s.runRouter()
	case s.has("transport=watermill"):
		s.addTo(mill, subscriber)
		w.background(s.relay)
	case s.has("transport=amqp"):
		s.runLoop()
		w.background(s.relay)
	}
	w.background(mill.Run)
	return s
}

func (s *drawnService) topic(what string) string { return s.prefix + "." + s.name + "." + what }

func (s *drawnService) queue() string { return s.topics.Queue(s.topic("orders")) }

func (s *drawnService) channel() *amqp.Channel {
	ch, err := s.plain.Channel()
	check(s.t, err)
	return ch
}

func (s *drawnService) subscriber(topics rabbit.Topics, topology *rabbit.Topology) *rabbit.Subscriber {
	sub, err := rabbit.NewSubscriber(s.conn, rabbit.SubscriberConfig{Topics: topics, Topology: topology, Concurrency: poolSize})
	check(s.t, err)
	s.t.Cleanup(func() { sub.Close() })
	return sub
}

// claims returns the key rule and the mode of the consumer of orders.
func (s *drawnService) claims() (c middleware.Config) {
	if s.has("mode=observe") {
		c.Mode = inbox.Observe
	}
	if s.has("key=json") {
		key, err := inbox.ParseKey("json:/order, message-id")
		check(s.t, err)
		c.Key = key
	}
	return c
}

func (s *drawnService) stack(c middleware.Config, order middleware.Ordering) *middleware.Stack {
	delayer, err := rabbit.NewDelayer(s.publisher, s.topology.RetrySteps)
	check(s.t, err)

	c.Outbox = s.out
	stack, err := middleware.NewStack(s.box, s.wrap(s.publisher.ToQueues()), middleware.StackConfig{
		Config: c, Order: order, Delayer: delayer, Delays: s.topology.RetrySteps, Logger: s.log,
	})
	check(s.t, err)
	return stack
}

func (s *drawnService) runRouter() {
	svc, err := router.New(s.broker, s.box, router.Config{
		Topics: s.topics, Topology: s.topology, Outbox: s.out, Concurrency: poolSize, Logger: s.log,
		Stack: middleware.StackConfig{Config: s.claims(), Order: s.ordering()},
	})
	check(s.t, err)

	if s.has("batch=yes") {
		check(s.t, svc.HandleBatch(s.topic("orders"), s.onMessages))
	} else {
		check(s.t, svc.HandleAndPublish(s.topic("orders"), s.topic("events"), s.onMessage))
	}
	s.background(svc.Run)

	if !s.has("wrapper=none") {
		s.background(s.relay) // the router's own publisher cannot be wrapped, but that of a second relay can
	}
}

func (s *drawnService) addTo(mill *message.Router, sub message.Subscriber) {
	stack := s.stack(s.claims(), s.ordering())
	check(s.t, stack.StartOrder(s.ctx, s.queue()))
	if s.has("batch=yes") {
		mill.AddConsumerHandler("orders", s.topic("orders"), sub, stack.Batch(s.onMessages))
		return
	}
	mill.AddHandler("orders", s.topic("orders"), sub, s.topic("events"), s.out, s.onMessage).AddMiddleware(stack.Middleware)
}

func (s *drawnService) runLoop() {
	claims, ch := s.claims(), s.channel()
	config := rabbit.HandleConfig{Queue: s.queue(), Letters: s.publisher, Key: claims.Key, Mode: claims.Mode, Logger: s.log}
	config.Order = s.ordering()
	if s.has("batch=yes") {
		consume, err := rabbit.HandleBatch(s.ctx, s.box, config, s.onDeliveries)
		check(s.t, err)
		s.background(func(context.Context) error { return consume(ch) })
		return
	}

	handle, err := rabbit.Handle(s.ctx, s.box, config, s.onDelivery)
	check(s.t, err)
	deliveries, err := ch.ConsumeWithContext(s.ctx, s.queue(), "", false, false, false, false, nil)
	check(s.t, err)
	for range poolSize {
		s.background(func(context.Context) error {
			for d := range deliveries {
				handle(d)
			}
			return nil
		})
	}
}

// decorated is a publisher as users wrap it for metrics.
type decorated struct{ middleware.Confirmed }

func (d decorated) Unwrap() middleware.Confirmed { return d.Confirmed }

func (s *drawnService) wrap(p *rabbit.Publisher) middleware.Confirmed {
	switch {
	case s.has("wrapper=trust"):
		return middleware.Trust(p)
	case s.has("wrapper=embedded"):
		return decorated{p}
	}
	return p
}

func (s *drawnService) relay(ctx context.Context) error { return s.out.Relay(ctx, s.wrap(s.publisher)) }

// expectRefusedNeighbour starts a relay that would misroute the rows of the running service.
func (w *world) expectRefusedNeighbour() {
	if err := w.open("mail", w.neighbour()).relay(w.ctx); err == nil || !strings.Contains(err.Error(), "Owner") {
		w.t.Fatalf("a second service with other routing: got %v, want a refusal that names the fix", err)
	}
}

// redrive collects dead letters up to that of the broken order, repairs the handler, and sends that letter again.
func (s *drawnService) redrive() {
	letters, err := dlq.Open(s.ctx, s.pool, dlq.Config{Inboxes: map[string]*inbox.Inbox{s.name: s.box}, Logger: s.log})
	check(s.t, err)
	sub := s.subscriber(rabbit.Queues(), nil)
	defer sub.Close()
	dead, err := sub.Subscribe(s.ctx, rabbit.DeadLetterQueue(s.queue()))
	check(s.t, err)

	collect := letters.Collector(dlq.CollectorConfig{})
	for msg := range dead {
		check(s.t, collect(msg))
		msg.Ack()
		if msg.Metadata["order"] == broken {
			break
		}
	}

	s.repaired.Store(true)
	run, err := letters.Redrive(s.ctx, s.wrap(s.publisher.ToQueues()), dlq.RedriveConfig{
		Filter: dlq.Filter{Queue: s.queue(), Error: errBroken.Error()},
	})
	if err != nil || run.Sent != 1 {
		s.t.Fatalf("redrive one letter: %+v, %v", run, err)
	}
	s.sent.Add(1)
}
