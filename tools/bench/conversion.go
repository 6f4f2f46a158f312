package main

import (
	"context"
	"encoding/json"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// The rows are added here, because -against leaves this file out for a commit without package sekaliamqp.
func init() {
	tuned := system{
		name: "conversion tuned", store: onPgx, needs: "router/sekaliamqp", run: unconverted(tunedConfig),
		events: true, slow: true, oneLoop: true, trip: time.Millisecond, far: true,
	}

	usual := tuned
	usual.name = "conversion unconverted"
	usual.run = unconverted(usualConfig)

	after := tuned
	after.name = "conversion"
	after.peer = tuned.name
	after.floor = usual.name
	after.run = runConverted
	after.slow = false
	after.oneLoop = false
	after.workers = 8

	systems = append(systems, after, tuned, usual)
}

// usualConfig is the preset of watermill-amqp, which has no confirms.
func usualConfig(w work) wamqp.Config {
	config := wamqp.NewDurableQueueConfig(w.Broker)
	config.Queue.Arguments = amqp.Table{"x-queue-type": "quorum"}

	return config
}

// tunedConfig has confirms. It saves the preset's round trip for each delivery, and its new channel for each event.
func tunedConfig(w work) wamqp.Config {
	config := usualConfig(w)
	config.Consume.Qos.PrefetchCount = prefetch
	config.Publish.ConfirmDelivery = true
	config.Publish.ChannelPoolSize = 1

	return config
}

// updateAndAnswer is the application's handler.
func updateAndAnswer(write repository) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		e, err := decode(msg.Payload)
		if err != nil {
			return nil, err
		}
		body, _ := json.Marshal(e.result()) // cannot fail

		return []*message.Message{message.NewMessage(watermill.NewUUID(), body)}, write(msg.Context(), update, e.N)
	}
}

func runConverted(ctx context.Context, w work) error {
	hosted := w
	hosted.Broker = service.Watermill
	svc, write, closeAll, err := app{event: true, adjust: asPlainWatermill}.open(ctx, hosted)
	if err != nil {
		return err
	}
	defer closeAll()

	publisher, err := sekaliamqp.NewPublisher(usualConfig(w), nil)
	if err != nil {
		return err
	}
	subscriber, err := sekaliamqp.NewSubscriber(usualConfig(w), nil)
	if err != nil {
		return err
	}
	r, err := svc.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}
	r.AddHandler("effects", w.Queue, subscriber, returned(w.Queue), publisher, updateAndAnswer(write))

	return svc.Run(ctx)
}

func unconverted(configOf func(work) wamqp.Config) func(context.Context, work) error {
	return func(ctx context.Context, w work) error { return runUnconverted(ctx, w, configOf(w)) }
}

// runUnconverted has no claim, transaction or outbox.
func runUnconverted(ctx context.Context, w work, config wamqp.Config) error {
	pool, err := openPgx(ctx, w.Database, workers)
	if err != nil {
		return err
	}
	defer pool.Close()
	write := func(ctx context.Context, query string, args ...any) error {
		_, err := pool.Exec(ctx, query, args...)
		return err
	}

	publisher, err := wamqp.NewPublisher(config, watermill.NopLogger{})
	if err != nil {
		return err
	}
	subscriber, err := wamqp.NewSubscriber(config, watermill.NopLogger{})
	if err != nil {
		return err
	}
	r, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}
	r.AddHandler("effects", w.Queue, subscriber, returned(w.Queue), settlingPublisher{publisher, w}, updateAndAnswer(write))

	return r.Run(ctx)
}

// settlingPublisher counts a message as finished when its event is published.
type settlingPublisher struct {
	message.Publisher

	work work
}

// Publish implements message.Publisher.
func (p settlingPublisher) Publish(topic string, msgs ...*message.Message) error {
	if err := p.Publisher.Publish(topic, msgs...); err != nil {
		return err
	}
	p.work.gate.noteRelayed(len(msgs))
	p.work.settle()

	return nil
}
