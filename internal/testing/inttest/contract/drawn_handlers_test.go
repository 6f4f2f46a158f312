package contract

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

const soon = 20 * time.Millisecond

var (
	errFlaky  = errors.New("the first attempt fails")
	errBroken = errors.New("the price is missing")
)

// arrival is what a handler sees of an order, on any transport.
type arrival struct {
	headers              map[string]string
	exchange, routingKey string
	body                 []byte
}

func (s *drawnService) onMessage(msg *message.Message) ([]*message.Message, error) {
	m := msg.Metadata
	return s.book(msg.Context(), arrival{m, m["amqp-exchange"], m["amqp-routing-key"], msg.Payload})
}

func (s *drawnService) onMessages(_ context.Context, msgs []*message.Message) error {
	for _, msg := range msgs {
		if _, err := s.onMessage(msg); err != nil {
			return err
		}
	}
	return nil
}

func (s *drawnService) onDelivery(ctx context.Context, d amqp.Delivery) error {
	headers := map[string]string{}
	for name, value := range d.Headers {
		headers[name] = fmt.Sprint(value)
	}
	_, err := s.book(ctx, arrival{headers, d.Exchange, d.RoutingKey, d.Body})
	return err
}

func (s *drawnService) onDeliveries(_ context.Context, ds []amqp.Delivery, each []context.Context) error {
	for i, d := range ds {
		if err := s.onDelivery(each[i], d); err != nil {
			return err
		}
	}
	return nil
}

// book handles an order. It fails last, so that there are writes, events and timers to roll back.
func (s *drawnService) book(ctx context.Context, a arrival) ([]*message.Message, error) {
	order := a.headers["order"]
	s.checkTurn(order)
	if topic := s.topic("orders"); a.exchange != s.topics.Exchange(topic) || a.routingKey != s.topics.RoutingKey(topic) {
		s.note(fmt.Sprintf("%s: %s came from exchange %q with routing key %q", s.name, order, a.exchange, a.routingKey))
	}
	if digest(a.body) != a.headers["digest"] {
		s.note(fmt.Sprintf("%s: %s came with the body %q", s.name, order, a.body))
	}

	if err := s.write(ctx, s.name+": booked "+order); err != nil {
		return nil, err
	}
	if err := s.setTimer(ctx, order); err != nil {
		return nil, err
	}
	returned, err := s.ship(ctx, order, a.headers)
	if err != nil {
		return nil, err
	}
	return returned, s.failure(ctx, order)
}

func (s *drawnService) failure(ctx context.Context, order string) error {
	switch {
	case order == broken && s.has("redrive=yes") && !s.repaired.Load():
		return inbox.Permanent(errBroken)
	case order != flaky || inbox.Attempt(ctx) > 1 || s.has("retry=none"):
		return nil
	case s.has("retry=in-place"):
		return inbox.RetryAfter(errFlaky, time.Millisecond)
	}
	return errFlaky
}

// event returns a message whose body is the effect that it asks for.
func event(ctx context.Context, id, effect string) *message.Message {
	msg := message.NewMessageWithContext(ctx, watermill.NewUUID(), []byte(effect))
	msg.Metadata.Set("event_id", id)
	return msg
}

func (s *drawnService) ship(ctx context.Context, order string, headers map[string]string) ([]*message.Message, error) {
	id := "ship-" + order
	if s.has("event-id=key") {
		id = order // inherited if the order has an event_id, and chosen if not
	}
	shipment := event(ctx, id, "shipped "+order)
	if s.has("event-id=forwarded") {
		shipment.Metadata = headers
	}
	if err := s.write(ctx, inFlight); err != nil {
		return nil, err
	}

	switch {
	case s.has("publish=return"):
		return []*message.Message{shipment}, nil
	case s.has("publish=context"):
		return nil, s.out.Publish(s.topic("events"), shipment)
	}
	out, err := s.outboxTx(ctx)
	if err != nil {
		return nil, err
	}
	return nil, out.Publish(s.topic("events"), shipment)
}

func (s *drawnService) outboxTx(ctx context.Context) (*outbox.Tx, error) {
	switch {
	case !s.has("publish=in"):
		return s.out.Tx(ctx)
	case s.has("store=pgx"):
		tx, err := pgxinbox.Tx(ctx)
		return s.out.InPgx(tx), err
	}
	tx, err := inbox.Tx(ctx)
	return s.out.In(tx), err
}

// timerName is the same in both services only if each owns its timers.
func (s *drawnService) timerName(order string) string {
	if s.has("neighbour=owner") {
		return order
	}
	return s.name + "-" + order
}

func (s *drawnService) setTimer(ctx context.Context, order string) error {
	if s.has("timer=none") {
		return nil
	}
	return s.schedule(ctx, s.timerName(order), event(ctx, "remind-"+order, "reminded "+order))
}

func (s *drawnService) schedule(ctx context.Context, name string, msg *message.Message) error {
	out, err := s.outboxTx(ctx)
	if err != nil {
		return err
	}
	if s.has("timer=cancelled") {
		return out.PublishAt(time.Now().Add(time.Hour), name, s.topic("events"), msg)
	}

	if err := s.write(ctx, inFlight); err != nil {
		return err
	}
	msg.Metadata["tally"] += "|"
	return out.PublishAt(time.Now().Add(soon), name, s.topic("events"), msg)
}

// onEvent is the next consumer. It enforces the default key, so a wrong event_id loses or doubles its effect.
func (s *drawnService) onEvent(msg *message.Message) error {
	if err := s.write(msg.Context(), s.name+": "+string(msg.Payload)); err != nil {
		return err
	}
	if round := len(msg.Metadata["tally"]); s.has("timer=recurring") && round > 0 && round < reminders {
		return s.schedule(msg.Context(), "again", msg.Copy())
	}
	return nil
}

// cancelTimers notes each timer that has not fired.
func (s *drawnService) cancelTimers() {
	if !s.has("timer=cancelled") {
		return
	}
	for _, order := range orders {
		removed, err := s.out.In(s.pool).Cancel(s.timerName(order))
		check(s.t, err)
		for range removed {
			s.note(s.name + ": cancelled " + order)
		}
	}
}
