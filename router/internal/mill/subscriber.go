package mill

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/internal/hosted"
	"github.com/sekali-mq/sekali/router/internal/intake"
)

// Subscriber implements broker.Broker. The application's subscribers stay open until [Host.Stop], because several
// handlers can share one.
func (b *Broker) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	source := func(starting context.Context, name string, feed *pump.Feed) (func(), error) {
		if c.Queues {
			return nil, errors.ErrUnsupported
		}

		handlers := b.host.Consumer(name).Handlers
		settings, laneOf := b.settingsOf(name, c)
		for _, h := range handlers {
			if err := h.subscribe(starting, b.host.life.values(), settings); err != nil {
				return nil, fmt.Errorf("topic %q: %w", h.Topic, err)
			}
		}
		b.own.add(name, handlers)
		b.soleReaders.Set(name, readsAlone(handlers))

		return func() {
			running, stop := context.WithCancel(feed.Stopping)
			defer stop()
			ended := make(chan struct{})
			defer close(ended)
			if hasOnlyOwnQueues(handlers) { // they stop first, because the feed must deliver what they move to the table
				feed.BeforeStop(func() {
					stop()
					for _, h := range handlers {
						h.stopQueues()
					}
					<-ended
				})
			}

			var reading sync.WaitGroup
			for _, h := range handlers {
				hasKeepers := h.call.HasConnection()
				var itemOf func(msg *message.Message) pump.Item
				itemOf = func(msg *message.Message) pump.Item {
					item := b.item(name, h, b.withLane(msg, laneOf), msg)
					if len(h.queues) > 0 { // a GoChannel can pass on the context of another delivery
						behind := inbound.Hosted(msg.Context())
						item.Origin = behind.AMQP
						item.Settlement = behind.Settlement
						letter.NoteProperties(item.Message, item.Origin)
						if behind.Lookahead != nil && laneOf == nil { // a preview calls no func of the user
							item.HeldBack = heldBack(behind.Lookahead, itemOf)
						}
					} else if hasKeepers {
						item.Origin = inbound.From(msg.Context()).AMQP
					}
					if settings.Turn != nil { // otherwise, another instance may get the next message of a lane
						item.Window = h.window(c.Concurrency)
					}
					return item
				}
				reader := intake.NewReader(feed, h.window(c.Concurrency), itemOf, b.host.logger)
				reader.StandInFor = func(msg *message.Message) pump.Item { return standIn(name, h, msg) }
				reading.Go(func() { b.read(feed.Stopping, running, h, reader) })
			}
			reading.Wait()
		}, nil
	}

	sub := pump.New(context.Background(), c, b.host.logger, source)
	sub.DelayStops(port.StoreGrace)

	return sub, nil
}

// heldBack returns the pump.Item.HeldBack of a message of package sekaliamqp.
func heldBack(queue inbound.Lookahead, itemOf func(*message.Message) pump.Item) func() (pump.Item, bool) {
	return func() (pump.Item, bool) {
		waiting, ok := queue.Waiting()
		if !ok {
			return pump.Item{}, false
		}

		return itemOf(letter.FromPreview(waiting)), true
	}
}

// hasOnlyOwnQueues reports whether all handlers use the subscriber of package sekaliamqp.
func hasOnlyOwnQueues(handlers []*Handler) bool {
	return !slices.ContainsFunc(handlers, func(h *Handler) bool { return len(h.queues) == 0 })
}

var errStockKeyLanes = driver.ConfigErrorf("subscribe", "Options.Lane needs the subscriber of package sekaliamqp: use "+
	"sekaliamqp.NewSubscriber, or on another Pub/Sub, replace Options.Lane by Config.Lane")

// subscribe returns when starting ends, even if the Pub/Sub does not. The subscription gets the values of a context.
func (h *Handler) subscribe(starting, values context.Context, settings hosted.Settings) error {
	if h.subscription != nil { // by an earlier try, which failed at another handler
		return nil
	}

	s := intake.NewSubscription(values)
	s.StockAMQP = watermillcheck.IsStockAMQP(h.subscriber)
	unreadable := make(chan *message.Message)
	s.Unreadable = unreadable
	settings.Unreadable = unreadable
	call := &hosted.Call{Context: s.Context, Settings: settings}
	result := make(chan error, 1)
	go func() {
		var err error
		s.Messages, err = h.subscriber.Subscribe(call, h.Topic)
		result <- err
	}()

	var err error
	select {
	case err = <-result:
	case <-starting.Done():
		err = fmt.Errorf("the Pub/Sub has not answered: %w", context.Cause(starting))
	}
	if err != nil {
		s.Cancel()
		return err
	}
	queues := call.End()
	if settings.Turn != nil && len(queues) == 0 {
		go s.Drain(nil)
		s.Cancel()
		return errStockKeyLanes
	}
	h.subscription = s
	h.queues = queues
	h.call = call
	stockIsLost := h.isLost
	h.isLost = func() bool { return call.IsLost() || stockIsLost() }

	return nil
}

func (b *Broker) item(consumer string, h *Handler, msg, received *message.Message) pump.Item {
	d := broker.Delivery{Broker: Name, Queue: consumer, Route: h.Topic, Lane: msg.Metadata[wire.HeaderLane]}
	from := &arrival{handler: h, values: valuesOf(received.Context())}

	return pump.Item{Message: msg, Delivery: d, AddValues: from.addTo}
}

// read returns when the service, the handler or its subscription has stopped, and all its messages are settled.
// running ends when the service is asked to stop, and stopping when its feed does.
func (b *Broker) read(stopping, running context.Context, h *Handler, reader *intake.Reader) {
	reading, stop := context.WithCancel(stopping)
	defer stop()
	defer context.AfterFunc(h.wanted, stop)()

	b.subscribers.add(fmt.Sprintf("the subscriber of handler %q", h.Name), func() bool { return reading.Err() == nil && h.isLost() })
	reader.Read(reading, h.subscription)
	if reading.Err() == nil && running.Err() == nil { // as watermill-redisstream does at a message that it cannot unmarshal
		h.channelEnded.Store(true)
		b.ended.Store(h)
		b.host.logger.Error("a subscriber has closed its channel, so its handler gets no more messages: "+
			"see the subscriber's log, and restart the service", "handler", h.Name, "topic", h.Topic)
	}
	h.stopQueues()
	h.call.Stop() // a handler that waits watches its item's Origin, and not the feed
	h.subscription.Settle()
	go h.subscription.Drain(nil)

	if running.Err() == nil { // the other handlers go on
		h.subscription.Cancel()
		h.end()
	}
}

// closeSubscribers closes one subscriber at a time, because handlers can share one.
func closeSubscribers(handlers []*Handler, logger *slog.Logger) {
	var subscribed []*Handler
	var subscriptions []*intake.Subscription
	for _, h := range handlers {
		if h.withoutClaim {
			subscribed = append(subscribed, h)
		}
		if h.subscription != nil {
			subscribed = append(subscribed, h)
			subscriptions = append(subscriptions, h.subscription)
			go h.subscription.Drain(nil)
		}
		if h.call != nil && h.call.HasConnection() { // Sekali's subscriber closes only after the nacks that Cancel releases
			h.subscription.Cancel()
		}
	}

	closeAll := func() {
		for _, h := range subscribed {
			if err := h.subscriber.Close(); err != nil {
				logger.Info("cannot close a subscriber, as when several share a client", "handler", h.Name, "err", err)
			}
		}
	}
	intake.Close(closeAll, logger, subscriptions...)
}
