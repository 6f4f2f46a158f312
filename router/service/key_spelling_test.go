package service_test

import (
	"context"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAKeyRuleFindsAMemberAsTheCodecDoes(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	service.Handle(e.App, service.Topic[Order]{Name: "alone"}, e.writes("alone"), service.Options{Key: "json:/id"})
	service.Handle(e.App, service.Topic[Order]{Name: "fallback"}, e.writes("fallback"),
		service.Options{Key: "json:/id, message-id"})
	start(t, e.App)

	for range 2 {
		e.raw("alone", `{"Id":"o-1"}`)
		e.raw("fallback", `{"Id":"o-1"}`)
	}

	testkit.Says(t, e.ends(2, "alone o-1"), `the body has "Id" for "id"`)
}

// With a handler for messages without a type, earlier releases gave such a message to that handler, and to its KeyBy.
func TestTypeFromFindsAMemberAsTheCodecDoesUnlessThatChangesTheHandler(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	handle := func(name, kind string) {
		topic := service.Topic[Order]{Name: name, Type: kind, TypeFrom: "json:/type"}
		service.Handle(e.App, topic, func(ctx context.Context, _ Order) error { return e.write(ctx, name, kind) }, service.Options{})
	}
	handle("typed", "paid")
	handle("mixed", "paid")
	handle("mixed", "")
	handle("untyped", "")
	start(t, e.App)

	for _, topic := range []string{"typed", "mixed", "untyped"} {
		e.raw(topic, `{"Type":"paid","id":"o-1"}`)
	}

	testkit.Says(t, e.ends(1, "typed paid", "untyped "), `the body has "Type" for "type"`)
}

func TestALaneRuleFindsAMemberAsTheCodecDoes(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.start(byOrder)

	s.failing.Store(orderEvent{"a", 1}, nil)
	s.send(orderEvent{"a", 1})
	s.publish("", orderEvents.Name, amqp.Publishing{MessageId: "2", Body: []byte(`{"Order":"a","n":2}`)})
	s.publish("", orderEvents.Name, amqp.Publishing{MessageId: "3", Body: []byte(`{"_order":"a","n":3}`)})
	s.await(1, `sekali_dead_letters WHERE error_text LIKE '%no lane%"_order" for "order"%'`)
	s.await(2, "sekali_queued")

	s.repair()
	s.wantEffects("a1 a2")
}
