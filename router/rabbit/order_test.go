package rabbit_test

import (
	"context"
	"errors"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// holding is an ordering that holds every message, and leaves the rest to the test.
type holding struct {
	consumer settle.Ordered
	last     settle.Holdable
}

func (h *holding) Bind(_ context.Context, c settle.Ordered) (settle.Sequencer, error) {
	h.consumer = c
	return h, nil
}

func (h *holding) Settle(_ context.Context, _ *inbound.Delivery, m settle.Holdable) { h.last = m }

// Package order deletes the row of a held message when the loop reports that it was released or processed.
func TestALoopReportsNoHeldMessageAsDoneThatItCouldNotPassOn(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, db := r.shop()
	q := r.queue(amqp.Table{"x-max-length": 1, "x-overflow": "reject-publish"})
	r.declare(rabbit.DeadLetterQueue(q), nil)

	ctx, shutDown := context.WithCancel(t.Context())
	defer shutDown()
	order := &holding{}
	config := rabbit.HandleConfig{Queue: q, Order: order, Letters: r.publisher(rabbit.PublisherConfig{}), Logger: r.log.Logger()}
	handle, err := rabbit.Handle(ctx, box, config, write)
	r.must(err)
	handle(amqp.Delivery{Acknowledger: &answerLog{}, MessageId: "early", Body: []byte("early")})
	held := order.last.Held()

	errs := order.consumer.Release(ctx, []letter.Held{held, held})
	if errs[0] != nil || !errors.Is(errs[1], rabbit.ErrRefused) {
		t.Errorf("a queue with room for one of two messages gave the results %v", errs)
	}

	revived, err := order.last.Revive(held)
	r.must(err)
	shutDown()
	if revived.SettleInTurn(nil) || effects(r, db) > 0 {
		t.Error("a held message counts as processed after a shutdown")
	}
}
