package rabbit_test

import (
	"context"
	"fmt"
	"math"
	"strings"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestInstancesStartTogetherOnNewQueues(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	topology := &rabbit.Topology{}
	var subscribers []*rabbit.Subscriber
	for range 4 {
		subscribers = append(subscribers, newRigAt(t, url).subscriber(rabbit.SubscriberConfig{Topology: topology}))
	}

	for n := range 5 {
		var starting sync.WaitGroup
		for _, sub := range subscribers {
			starting.Go(func() {
				if _, err := sub.Subscribe(t.Context(), fmt.Sprint("orders", n)); err != nil {
					t.Error(err)
				}
			})
		}
		starting.Wait()
	}
}

// The broker gives this answer if another instance creates the queue during the request.
func TestAStartAsksOnceMoreForAQueueWhoseNodeSeemsDown(t *testing.T) {
	t.Parallel()
	for name, topology := range map[string]*rabbit.Topology{"declared": {}, "looked for": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tap := testkit.NewTap(t, testkit.NewVirtualHost(t))
			r := newRigAt(t, tap.URL)
			queue := r.queue(nil)
			sub := r.subscriber(rabbit.SubscriberConfig{Topology: topology})

			tap.NodeDown.Store(2)
			if _, err := sub.Subscribe(t.Context(), queue); err == nil || !strings.Contains(err.Error(), "home node") {
				t.Errorf("if the node stays down, the start returns %v", err)
			}

			tap.NodeDown.Store(1)
			msgs := r.subscribe(sub, queue)
			r.send(queue, amqp.Publishing{Body: []byte("order")})
			r.receive(msgs).Ack()
		})
	}
}

func TestAStartOutlastsABrokenConnection(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, method := range map[string]uint32{"declare": testkit.QueueDeclare, "consume": testkit.BasicConsume} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tap := testkit.NewTap(t, testkit.NewVirtualHost(t))
			r := newRigAt(t, tap.URL)
			tap.Fail(method, 2)

			msgs := r.subscribe(r.subscriber(rabbit.SubscriberConfig{Topology: &rabbit.Topology{}}), "orders")
			r.send("orders", amqp.Publishing{Body: []byte("order")})
			r.receive(msgs).Ack()
			if n := tap.Failed.Load(); n != 2 {
				t.Errorf("the connection broke %d times, want 2", n)
			}
		})
	}
}

func TestAStartEndsWithTheBrokersErrorIfThatLasts(t *testing.T) {
	t.Parallel()
	tap := testkit.NewTap(t, testkit.NewVirtualHost(t))
	r := newRigAt(t, tap.URL)
	queue := r.queue(nil)
	tap.Fail(testkit.BasicConsume, math.MaxInt64)

	sub := r.subscriber(rabbit.SubscriberConfig{})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() { _, err := sub.Subscribe(ctx, queue); ended <- err }()
	r.eventually("the start is repeated", func() bool { return tap.Failed.Load() >= 2 || len(ended) > 0 })
	if len(ended) > 0 {
		t.Fatalf("the start gave up: %v", <-ended)
	}
	cancel()

	err := <-ended
	if err == nil || !strings.Contains(err.Error(), "INTERNAL_ERROR") {
		t.Errorf("the error lacks the broker's answer: %v", err)
	}
}
