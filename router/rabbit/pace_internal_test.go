package rabbit

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
)

func TestOnlyADefaultPrefetchCanWiden(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		config SubscriberConfig
		want   int
	}{
		"default":       {SubscriberConfig{Concurrency: 32, Topology: &Topology{}}, 128},
		"small pool":    {SubscriberConfig{Concurrency: 4}, 16},
		"set":           {SubscriberConfig{Concurrency: 32, Prefetch: 40}, 0},
		"one at a time": {SubscriberConfig{}, 0},
		"lanes":         {SubscriberConfig{Concurrency: 32, OrderBy: func(*message.Message) string { return "" }}, 0},
		"batches":       {SubscriberConfig{Concurrency: 2 * settle.BatchMessages}, 0},
		"low limit":     {SubscriberConfig{Concurrency: 32, Topology: &Topology{DeliveryLimit: 2}}, 0},
	} {
		s, err := NewSubscriber(&Connection{}, c.config)
		if err != nil || s.widest != c.want {
			t.Errorf("%s: %+v, %v, want a widest prefetch of %d", name, s, err, c.want)
		}
	}
}

func TestPrefetchWidensOnlyForFastCommitsOfSmallNewMessages(t *testing.T) {
	t.Parallel()
	large := make([]byte, unsettledBytes/128+1)
	for name, c := range map[string]struct {
		apart time.Duration
		each  amqp.Delivery // every hundredth
		want  gear
	}{
		"fast":        {time.Millisecond, amqp.Delivery{}, wide},
		"slow":        {3 * time.Millisecond, amqp.Delivery{}, usual},
		"redelivered": {time.Millisecond, amqp.Delivery{Redelivered: true}, usual},
		"large":       {time.Millisecond, amqp.Delivery{Body: large}, usual},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := &pace{widest: 128}
			p.shift(usual)
			for range 20 {
				p.note(&c.each)
				for range 99 {
					time.Sleep(c.apart)
					p.commits.Add(1)
					p.note(&amqp.Delivery{})
				}
			}
			if p.gear != c.want {
				t.Errorf("%s: gear %d, want %d", name, p.gear, c.want)
			}
		})
	}
}
