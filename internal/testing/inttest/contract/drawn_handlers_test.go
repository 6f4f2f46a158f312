package contract

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

const soon = 20 * time.Millisecond

var (
	errFlaky  = errors.New("the first attempt fails")
	errBroken = errors.New("the price is missing")
)

// messagesKey is the context key of the messages that a run of a handler gets.
type messagesKey struct{}

// withMessages gives a handler the metadata and the context of each message, which a batch handler otherwise lacks.
func withMessages(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
	return next(context.WithValue(ctx, messagesKey{}, in.Messages))
}

func messagesOf(ctx context.Context) []*message.Message {
	return ctx.Value(messagesKey{}).([]*message.Message)
}

func (s *drawnService) onOrder(ctx context.Context, body []byte) error {
	return s.book(ctx, service.Metadata(ctx), body)
}

func (s *drawnService) onOrders(ctx context.Context, bodies [][]byte) error {
	for i, msg := range messagesOf(ctx) {
		if err := s.book(msg.Context(), msg.Metadata, bodies[i]); err != nil {
			return err
		}
	}
	return nil
}

// book handles an order. It fails last, so that there are writes, events and timers to roll back.
func (s *drawnService) book(ctx context.Context, headers message.Metadata, body []byte) error {
	order := headers["order"]
	s.checkTurn(order)

	exchange := headers["amqp-exchange"]
	routingKey := headers["amqp-routing-key"]
	if topic := s.topic("orders"); exchange != s.topics.Exchange(topic) || routingKey != s.topics.RoutingKey(topic) {
		s.note(fmt.Sprintf("%s: %s came from exchange %q with routing key %q", s.name, order, exchange, routingKey))
	}
	if digest(body) != headers["digest"] {
		s.note(fmt.Sprintf("%s: %s came with the body %q", s.name, order, body))
	}

	if err := s.write(ctx, s.name+": booked "+order); err != nil {
		return err
	}
	if err := s.setTimer(ctx, order); err != nil {
		return err
	}
	if err := s.ship(ctx, order, headers); err != nil {
		return err
	}
	return s.failure(ctx, order)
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

func (s *drawnService) ship(ctx context.Context, order string, headers message.Metadata) error {
	id := "ship-" + order
	if s.has("event-id=key") {
		id = order // inherited if the order has an event_id, and chosen if not
	}
	shipment := event(ctx, id, "shipped "+order)
	if s.has("event-id=forwarded") {
		shipment.Metadata = headers
	}
	if err := s.write(ctx, inFlight); err != nil {
		return err
	}

	if s.has("publish=context") {
		return s.out.Publish(s.topic("events"), shipment)
	}
	out, err := s.outboxTx(ctx)
	if err != nil {
		return err
	}
	return out.Publish(s.topic("events"), shipment)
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
func (s *drawnService) onEvent(ctx context.Context, effect []byte) error {
	if err := s.write(ctx, s.name+": "+string(effect)); err != nil {
		return err
	}

	msg := messagesOf(ctx)[0]
	if round := len(msg.Metadata["tally"]); s.has("timer=recurring") && round > 0 && round < reminders {
		return s.schedule(ctx, "again", msg.Copy())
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
