package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/ThreeDotsLabs/watermill"
	amqp "github.com/rabbitmq/amqp091-go"

	ordering "github.com/sekali-mq/sekali/middleware/order"
)

// event is the body of a message. It asks for one UPDATE of the row N.
type event struct {
	ID    string `json:"id"`
	N     int    `json:"n"`
	Text  string `json:"text"`
	Items []item `json:"items,omitempty"`

	Customer string `json:"customer,omitempty"`
}

type item struct {
	SKU      string  `json:"sku"`
	Name     string  `json:"name"`
	Quantity int     `json:"quantity"`
	Price    float64 `json:"price"`
	Gift     bool    `json:"gift"`
}

func decode(body []byte) (e event, err error) { return e, json.Unmarshal(body, &e) }

// result is what a handler publishes: 200 bytes.
type result struct {
	Order string `json:"order"`
	Text  string `json:"text"`
}

func (e event) result() result { return result{Order: e.ID, Text: e.Text} }

// returned is the queue of the results.
func returned(queue string) string { return queue + ".returned" }

// orders are events of 1 kB. With apart, they are in groups of three, whose events have this distance. They belong
// to so many customers in turn, or with 0 to none.
func orders(n, apart, customers int) []amqp.Publishing {
	messages := events(n)
	for i, m := range messages {
		e, _ := decode(m.Body) // cannot fail
		for line := range 8 {
			e.Items = append(e.Items, item{fmt.Sprint("SKU-", 10_000+rand.IntN(90_000)), "Green tea, loose leaves, 500 g", 1 + line%3, 64.95, line == 0})
		}
		if customers > 0 {
			e.Customer = fmt.Sprint("c-", i%customers)
		}
		messages[i].Body, _ = json.Marshal(e)

		if apart > 0 {
			m.Headers[ordering.GroupHeader] = fmt.Sprint(i/(3*apart), "-", i%apart)
			m.Headers[ordering.NumberHeader] = int64(i/apart%3 + 1)
		}
	}
	return messages
}

// events are the messages from 0 to n-1 in random order, with random keys. Each has 200 bytes.
func events(n int) []amqp.Publishing {
	messages := make([]amqp.Publishing, n)
	for i, n := range rand.Perm(n) {
		messages[i] = publishing(n, watermill.NewUUID())
	}
	return messages
}

// publishing is the message number n, as any producer would send it.
func publishing(n int, id string) amqp.Publishing {
	body, _ := json.Marshal(event{ID: id, N: n, Text: strings.Repeat("x", 120)}) // cannot fail
	return amqp.Publishing{DeliveryMode: amqp.Persistent, ContentType: "application/json", MessageId: id, Headers: amqp.Table{"event_id": id}, Body: body}
}

// publish declares the queue and sends the messages. All are confirmed when it returns.
func publish(ctx context.Context, conn *amqp.Connection, queue string, messages ...amqp.Publishing) error {
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	defer ch.Close()
	source := strings.TrimSuffix(queue, ".dlq") // the collector declares those of a dead letter queue
	for _, name := range []string{source, source + ".dlq", returned(source)} {
		if _, err := ch.QueueDeclare(name, true, false, false, false, amqp.Table{"x-queue-type": "quorum"}); err != nil {
			return err
		}
	}
	if err := ch.Confirm(false); err != nil {
		return err
	}
	sent := make([]*amqp.DeferredConfirmation, len(messages))
	for i, m := range messages {
		if sent[i], err = ch.PublishWithDeferredConfirmWithContext(ctx, "", queue, true, false, m); err != nil {
			return err
		}
	}
	for _, c := range sent {
		if ok, err := c.WaitContext(ctx); !ok || err != nil {
			return fmt.Errorf("the broker did not confirm a message: %w", err)
		}
	}
	return nil
}
