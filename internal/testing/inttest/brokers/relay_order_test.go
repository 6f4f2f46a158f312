package brokers

import (
	"context"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	_ "github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/service"
)

func TestEventsFirstArriveInOrderWhenTheRelaysConnectionBreaks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		broker          func(testing.TB) string
		events, cutEach int
		full            bool
	}{
		"RabbitMQ": {testkit.NewVirtualHost, 750, 380, false}, // the fourth page exceeds the publisher's window
		"ActiveMQ": {testkit.ActiveMQURL, 60, 15, true},
		"Artemis":  {testkit.ArtemisURL, 60, 15, true},
	} {
		t.Run(name, func(t *testing.T) {
			if c.full {
				testkit.FullOnly(t)
			}
			t.Parallel()
			checkFirstArrivals(t, c.broker(t), c.events, c.cutEach)
		})
	}
}

// checkFirstArrivals sends events to two topics in turn. A consumer's claims drop the copies.
func checkFirstArrivals(t *testing.T, broker string, events, cutEach int) {
	body := func(n int) string { return fmt.Sprintf("event-%04d", n) }
	topics := []service.Topic[string]{{Name: testkit.Name(t) + "a"}, {Name: testkit.Name(t) + "b"}}
	handled := []chan string{make(chan string, events), make(chan string, events)}

	consumer := newStartRig(t, broker, false).open()
	for i, topic := range topics {
		service.Handle(consumer, topic, func(_ context.Context, v string) error {
			handled[i] <- v
			return nil
		}, service.Options{})
	}
	testkit.Must(t, consumer.Start(t.Context()))

	rig := newStartRig(t, broker, false)
	producer := rig.open()
	var cuts []*faultproxy.Fault
	for n := cutEach; n < events; n += cutEach {
		cuts = append(cuts, rig.proxy.LoseRequest(body(n), 1))
	}
	testkit.Must(t, producer.Start(t.Context()))
	testkit.Must(t, producer.InTx(t.Context(), func(ctx context.Context) error {
		for n := range events {
			testkit.Must(t, topics[n%2].Publish(ctx, producer, body(n)))
		}
		return nil
	}))
	testkit.Until(t, "all events are handled", func() bool { return len(handled[0])+len(handled[1]) >= events })

	select {
	case <-cuts[0].Struck():
	default:
		t.Error("the connection was not cut")
	}
	for n := range events {
		if got := <-handled[n%2]; got != body(n) {
			t.Fatalf("%s has overtaken %s", got, body(n))
		}
	}
}
