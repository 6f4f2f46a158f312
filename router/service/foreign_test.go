package service_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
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
			url, db := testkit.NewVirtualHost(t), sqlite(t)
			app := open(t, db, url, service.Config{Name: "shop", Router: hourlyRetries(), Logger: log.Logger()})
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

			awaitLettersAndEffects(t, db.Pool, &log, mistakes, orders)
			t.Logf("done after %s", time.Since(began))
			testkit.Must(t, app.Ready())
		})
	}
}

// jsonOnly is an application's marshaler that cannot read other bodies.
type jsonOnly struct{ wamqp.DefaultMarshaler }

func (jsonOnly) Unmarshal(d amqp.Delivery) (*message.Message, error) {
	if !json.Valid(d.Body) {
		return nil, errors.New("unknown format")
	}

	msg := message.NewMessage(d.MessageId, d.Body)
	msg.Metadata.Set("name", cqrs.JSONMarshaler{}.Name(Order{}))
	return msg, nil
}

func TestAProducersMistakesDoNotStopAWatermillHandler(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const mistakes, orders = 100, 5
	for name, mistake := range map[string]string{"unreadable": "<order/>", "not the declared type": `{"id":7}`} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := testkit.NewVirtualHost(t)
			config := wamqp.NewDurableQueueConfig(url)
			config.Marshaler = jsonOnly{}
			subscriber, err := sekaliamqp.NewSubscriber(config, watermill.NopLogger{})
			testkit.Must(t, err)
			t.Cleanup(func() { _ = subscriber.Close() })

			var log testkit.Log
			handlers := map[string]service.HandlerConfig{"ship": {Options: service.Options{MaxAttempts: 1}}}
			a := newApplication(t, sqlite(t), service.Config{Lane: service.NoLane, Handlers: handlers, Logger: log.Logger()})
			a.router.AddConsumerHandler("ship", "orders", subscriber, func(msg *message.Message) error {
				return cqrs.JSONMarshaler{}.Unmarshal(msg, new(Order))
			})
			service.DeclareTypes(a.App, "ship", cqrs.JSONMarshaler{}, Order{})
			start(t, a.App)

			ch := testkit.Channel(t, url)
			for range mistakes {
				publishTo(t, ch, "", "orders", mistake)
			}
			for range orders {
				publishTo(t, ch, "", "orders", `{"id":"7"}`)
			}
			awaitLettersAndEffects(t, a.pool, &log, mistakes, orders)
			testkit.Must(t, a.Ready())
		})
	}
}

func awaitLettersAndEffects(t *testing.T, db *sql.DB, log *testkit.Log, letters, effects int) {
	t.Helper()
	until(t, "each message is a letter or an effect", func() bool {
		if log.Count("consumer paused") > 0 {
			t.Fatalf("the consumer has stopped after %d letters", log.Count("became a dead letter"))
		}
		return count(t, db, "sekali_dead_letters") == letters && count(t, db, "processed_messages") == effects
	})
}
