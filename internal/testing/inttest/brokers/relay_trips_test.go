package brokers

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// The relay shrinks its pages if one takes longer than a third of its lease, and smaller pages take more round trips.
func TestTimedEventsToTwoTopicsInTurnShareRoundTrips(t *testing.T) {
	testkit.FullOnly(t)
	for name, path := range map[string]relayPath{
		"RabbitMQ":         {broker: testkit.NewVirtualHost},
		"ActiveMQ":         {broker: testkit.ActiveMQURL},
		"Artemis":          {broker: testkit.ArtemisURL},
		"Kafka":            {broker: testkit.KafkaURL},
		"rabbit.Publisher": {broker: testkit.NewVirtualHost, publisher: rabbitPublisher},
	} {
		t.Run(name, func(t *testing.T) {
			const events, mostTrips = 2000, 200
			r := newRelayRig(t, path, path.broker(t))
			r.send(2) // creates the topics

			// A confirm that arrives while the relay still writes counts, too, although no one waits for it.
			latency := 25 * time.Millisecond
			if name == "ActiveMQ" { // it writes a transaction at once, and slow pages would shrink
				latency = 5 * time.Millisecond
			}
			r.proxy.Slow(latency)
			defer r.proxy.Heal()

			tripsBefore := r.proxy.RoundTrips()
			r.send(events)
			trips := r.proxy.RoundTrips() - tripsBefore
			sent := r.producer.Outbox().Sent() - 2

			t.Logf("%d round trips", trips)
			if sent < events || trips > mostTrips {
				t.Errorf("%d events took %d round trips, want %d in at most %d", sent, trips, events, mostTrips)
			}
		})
	}
}

// countingPublisher inherits PublishTopics, which would bypass its Publish.
type countingPublisher struct {
	*rabbit.Publisher

	events atomic.Int64
}

func (p *countingPublisher) Publish(topic string, msgs ...*message.Message) error {
	p.events.Add(int64(len(msgs)))
	return p.Publisher.Publish(topic, msgs...)
}

func TestADecoratorThatEmbedsTheRabbitPublisherSeesEachEvent(t *testing.T) {
	t.Parallel()
	decorator := new(countingPublisher)
	path := relayPath{publisher: func(t *testing.T, url string) message.Publisher {
		decorator.Publisher = newRabbitPublisher(t, url, nil)
		return decorator
	}}

	newRelayRig(t, path, testkit.NewVirtualHost(t)).send(6)
	if n := decorator.events.Load(); n < 6 {
		t.Errorf("the decorator saw %d of 6 events", n)
	}
}
