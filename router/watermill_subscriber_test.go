package router_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// away is a service whose broker is away, with many handlers of an event.
func (r *rig) away(startTimeout time.Duration) *router.Router {
	r.Helper()
	svc, err := router.New("amqp://"+testkit.ClosedAddress(r), r.box("test", 2, new(events)), router.Config{StartTimeout: startTimeout, Logger: r.log.Logger()})
	r.must(err)
	for i := range patience/(3*time.Second) + 2 {
		name := fmt.Sprintf("mail%d", i)
		sub, err := svc.Subscriber(rabbit.PubSub(name))
		r.must(err)
		svc.Watermill().AddConsumerHandler(name, "shipped", sub, effect)
	}
	return svc
}

// TestSubscriberWithoutBroker checks that Run ends soon: when its context ends, and after one
// StartTimeout, however many handlers there are.
func TestSubscriberWithoutBroker(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	svc := r.away(time.Hour)
	go func() { done <- svc.Run(ctx) }()
	r.logged("not connected to RabbitMQ")
	cancel()
	select {
	case err := <-done:
		r.must(err)
	case <-time.After(patience):
		t.Error("still waiting for the broker")
	}
	// One StartTimeout for each handler would be longer than refused waits.
	r.says(r.refused(r.away(3*time.Second)).Error(), "shipped", "refused")
}

// TestHandlerWithoutClaimIsRefused checks handlers to which the service could not give a claim.
func TestHandlerWithoutClaimIsRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	svc := r.service(r.box("test", 2, new(events)), router.Config{Topology: quick()}, effect)
	sub, err := svc.Subscriber(rabbit.PubSub("mail"))
	r.must(err)
	_, err = sub.Subscribe(t.Context(), "shipped") // as another router does
	if err == nil {
		t.Fatal("another router was accepted")
	}
	r.says(err.Error(), "Watermill()")

	sub, err = svc.Subscriber(rabbit.PubSub("bonus"))
	r.must(err)
	svc.Watermill().AddConsumerHandler("bonus", "shipped", sub, effect)
	r.run(svc)
	if _, err = svc.Subscriber(rabbit.PubSub("late")); err == nil {
		t.Fatal("a subscriber was made after the start")
	}
	r.says(err.Error(), "before")
}
