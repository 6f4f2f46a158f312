package contract

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// parts are what a program without package service opens itself.
type parts struct {
	*program

	box    *inbox.Inbox
	joined *sql.DB
	out    *outbox.Outbox
	groups *order.Store
	config router.Config
}

// consumers run until their context ends. started is closed when they read their queues.
type consumers struct {
	run     func(context.Context) error
	started <-chan struct{}
}

// fromParts makes an entry of a func that adds the bank's routes.
func fromParts(assemble func(context.Context, *parts) (consumers, error)) entry {
	return func(ctx context.Context, program *program) (application, error) {
		p := &parts{program: program, config: program.routerConfig()}
		if err := p.open(ctx); err != nil {
			return application{}, err
		}
		fmt.Println("no collector")
		c, err := assemble(ctx, p)

		return application{
			db: p.joined, inTx: p.box.InTx, emit: p.toOutbox, run: c.run, during: c.during, web: c.readiness(ctx),
		}, err
	}
}

func (p *parts) open(ctx context.Context) error {
	config := pginbox.Config{Config: inbox.Config{Service: p.Service, Hooks: p.hooks()}}
	err := errors.Join(pginbox.Migrate(ctx, p.pool, config), outbox.Migrate(ctx, p.pool), dlq.Migrate(ctx, p.pool))
	if err != nil {
		return err
	}

	if p.box, err = pginbox.Open(ctx, p.pool, config); err != nil {
		return err
	}
	if p.joined, err = p.box.DB(inbox.DBConfig{Strict: true}); err != nil {
		return err
	}
	if p.out, err = outbox.Open(ctx, p.pool, p.outboxConfig()); err != nil || !p.Numbered {
		return err
	}

	if err := order.Migrate(ctx, p.pool); err != nil {
		return err
	}
	p.groups, err = order.Open(ctx, p.pool)

	return err
}

func (p *parts) toOutbox(ctx context.Context, topic service.Topic[job], j job) error {
	body, err := json.Marshal(j)
	if err != nil {
		return err
	}

	return p.out.Publish(p.Prefix+topic.Name, message.NewMessageWithContext(ctx, watermill.NewUUID(), body))
}

func (p *parts) ordering(r route) middleware.Ordering {
	if !r.numbered {
		return nil
	}

	return p.groups.By(order.Config{})
}

func (c consumers) during(ctx context.Context, task func() error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- c.run(ctx) }()

	select {
	case err := <-ended:
		return errors.Join(errors.New("the consumers have not started"), err)
	case <-c.started:
	}
	err := task()
	stop()

	return errors.Join(err, <-ended)
}

func (c consumers) readiness(ctx context.Context) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		select {
		case <-c.started:
			if ctx.Err() == nil {
				return
			}
		default:
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

func newRouter(_ context.Context, p *parts) (consumers, error) {
	p.config.Concurrency = p.Concurrency
	p.config.Outbox = p.out
	svc, err := router.New(p.Address, p.box, p.config)
	if err != nil {
		return consumers{}, err
	}

	for _, r := range p.routes() {
		err = errors.Join(err,
			svc.Handle(r.topic, r.handleMessage), svc.Configure(r.topic, router.HandlerConfig{Order: p.ordering(r)}))
	}

	return consumers{svc.Run, svc.Watermill().Running()}, err
}

func ownRouter(ctx context.Context, p *parts) (consumers, error) {
	conn, publisher, err := p.connect()
	if err != nil {
		return consumers{}, err
	}
	subscriber, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: p.config.Topology, Concurrency: p.Concurrency})
	if err != nil {
		return consumers{}, err
	}
	p.closers = append(p.closers, subscriber)

	config := p.config.Stack
	config.Outbox = p.out
	if config.Delayer, err = rabbit.NewDelayer(publisher, config.Delays); err != nil {
		return consumers{}, err
	}

	mill := message.NewDefaultRouter(watermill.NopLogger{})
	for _, r := range p.routes() {
		config.Order = p.ordering(r)
		stack, err := middleware.NewStack(p.box, publisher.ToQueues(), config)
		if err != nil {
			return consumers{}, err
		}
		if err := errors.Join(subscriber.SubscribeInitialize(r.topic), stack.StartOrder(ctx, r.topic)); err != nil {
			return consumers{}, err
		}
		mill.AddConsumerHandler(r.topic, r.topic, subscriber, r.handleMessage).AddMiddleware(stack.Middleware)
	}

	return consumers{p.withRelay(publisher, mill.Run), mill.Running()}, nil
}

func ownLoop(_ context.Context, p *parts) (consumers, error) {
	_, publisher, err := p.connect()
	if err != nil {
		return consumers{}, err
	}
	conn, err := amqp.Dial(p.Address)
	if err != nil {
		return consumers{}, err
	}
	ch, err := conn.Channel()
	if err != nil {
		return consumers{}, err
	}
	p.closers = append(p.closers, conn, ch)

	started := make(chan struct{})
	run := func(ctx context.Context) error {
		var loops sync.WaitGroup
		for _, r := range p.routes() {
			loop, err := p.consume(ctx, ch, publisher, r)
			if err != nil {
				return err
			}
			for range p.Concurrency {
				loops.Go(loop)
			}
		}
		close(started)
		loops.Wait()

		return nil
	}

	return consumers{p.withRelay(publisher, run), started}, ch.Qos(4*p.Concurrency, 0, false)
}

func (p *parts) consume(ctx context.Context, ch *amqp.Channel, letters *rabbit.Publisher, r route) (loop func(), err error) {
	config := rabbit.HandleConfig{Queue: r.topic, Letters: letters, MaxAttempts: p.MaxAttempts, Order: p.ordering(r)}
	handle, err := rabbit.Handle(ctx, p.box, config, func(ctx context.Context, d amqp.Delivery) error {
		return r.handleBody(ctx, d.Body)
	})
	if err != nil {
		return nil, err
	}
	deliveries, err := ch.ConsumeWithContext(ctx, r.topic, "", false, false, false, false, nil)

	return func() {
		for d := range deliveries {
			handle(d)
		}
	}, err
}

func (p *parts) connect() (*rabbit.Connection, *rabbit.Publisher, error) {
	conn, err := rabbit.NewConnection(p.Address, rabbit.ConnectionConfig{})
	if err != nil {
		return nil, nil, err
	}
	publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: p.config.Topology})
	if err != nil {
		return nil, nil, err
	}
	p.closers = append(p.closers, conn, publisher)

	return conn, publisher, nil
}

// withRelay runs the relay until the handlers have ended, so that it sees their last events.
func (p *parts) withRelay(publisher *rabbit.Publisher, run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		relaying, stop := context.WithCancel(context.WithoutCancel(ctx))
		ended := make(chan error, 1)
		go func() { ended <- p.out.Relay(relaying, publisher) }()

		err := run(ctx)
		stop()

		return errors.Join(err, <-ended)
	}
}
