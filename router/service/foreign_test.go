package service_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAProducersMistakesDoNotStopTheConsumer(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const mistakes, orders = 100, 5
	placed := service.Topic[Order]{Name: "orders", Type: "placed"}
	good := amqp.Publishing{Type: "placed", Body: []byte(`{"id":"7"}`)}
	foreign := amqp.Publishing{Type: "invoiced", Body: good.Body}
	undecodable := amqp.Publishing{Type: "placed", Body: []byte(`{"id":7}`)}

	for name, c := range map[string]struct {
		mistake amqp.Publishing
		options service.Options
		batches bool
	}{
		"foreign type":          {mistake: foreign},
		"no type":               {mistake: amqp.Publishing{Body: good.Body}},
		"undecodable":           {mistake: undecodable},
		"foreign type, ordered": {mistake: foreign, options: service.Options{Order: &order.Config{}}},
		"undecodable, batches":  {mistake: undecodable, batches: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var log testkit.Log
			var letters atomic.Int64
			hooks := inbox.Hooks{DeadLetter: func(context.Context, inbox.Event) { letters.Add(1) }}
			url, db := testkit.NewVirtualHost(t), sqlite(t)
			app := open(t, db, url, service.Config{Name: "shop", Router: hourlyRetries(), Hooks: hooks, Logger: log.Logger()})
			if c.batches {
				service.HandleBatch(app, placed, func(context.Context, []Order) error { return nil }, c.options)
			} else {
				service.Handle(app, placed, ignore, c.options)
			}
			start(t, app)

			ch, began := testkit.Channel(t, url), time.Now()
			for i := range mistakes + orders {
				p := c.mistake
				if i >= mistakes {
					p = good
				}
				p.MessageId = fmt.Sprint(i)
				p.Headers = amqp.Table{order.GroupHeader: p.MessageId, order.NumberHeader: "1"}
				testkit.Must(t, ch.PublishWithContext(t.Context(), "", "orders", false, false, p))
			}

			until(t, "each message is a letter or an effect", func() bool {
				if log.Count("consumer paused") > 0 {
					t.Fatalf("the consumer has stopped after %d letters", letters.Load())
				}
				return count(t, db.Pool, "sekali_dead_letters") == mistakes && count(t, db.Pool, "processed_messages") == orders
			})
			t.Logf("done after %s", time.Since(began))
			testkit.Must(t, app.Ready())
		})
	}
}
