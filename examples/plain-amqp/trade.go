package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
)

// payment is what the producer sends.
type payment struct {
	ID    int `json:"id"`
	Cents int `json:"cents"`
}

func read(body []byte) (p payment, err error) {
	if err := json.Unmarshal(body, &p); err != nil {
		return p, fmt.Errorf("payment cannot be read: %w", err)
	}
	return p, nil
}

// send publishes the payments, a third of them twice, and one that cannot be read. It returns the number of
// messages.
func (s *shop) send(ctx context.Context, payments int) (sent int, err error) {
	err = s.onChannel(func(ch *amqp.Channel) error {
		if err := ch.Confirm(false); err != nil {
			return err
		}
		publish := func(id string, body []byte) error {
			confirm, err := ch.PublishWithDeferredConfirmWithContext(ctx, "", s.queue, true, false, amqp.Publishing{
				MessageId: id, // the key: the same for every copy
				Body:      body, DeliveryMode: amqp.Persistent, ContentType: "application/json",
			})
			if err != nil {
				return err
			}
			if ok, err := confirm.WaitContext(ctx); err != nil || !ok {
				return errors.Join(errors.New("not confirmed"), err)
			}
			sent++
			return nil
		}
		for id := range payments {
			body, err := json.Marshal(payment{ID: id, Cents: 100 + id})
			if err != nil {
				return err
			}
			for range 1 + (id+1)%3/2 {
				if err := publish(fmt.Sprintf("payment-%d", id), body); err != nil {
					return err
				}
			}
		}
		return publish("payment-broken", []byte("{no payment"))
	})
	return sent, err
}

// diesEvery is the number of writes after which the channel dies.
const diesEvery = 25

// serve runs the service until it has made a dead letter of the last message, and the queue is empty.
func (s *shop) serve(ctx context.Context) error {
	network, err := openLink(ctx, s.brokerURL)
	if err != nil {
		return err
	}
	defer network.close()

	var handled atomic.Int64
	app, err := s.serviceAfter(ctx, network.url, func() {
		if handled.Add(1)%diesEvery == 0 {
			network.cut()
		}
	})
	if err != nil {
		return err
	}
	defer app.Close()
	if err := app.Start(ctx); err != nil {
		return err
	}

	for {
		letters, err := app.Letters().Count(ctx, dlq.Filter{All: true})
		if err != nil {
			return err
		}
		left, err := s.depth(s.queue)
		if err != nil {
			return err
		}
		if letters > 0 && left == 0 {
			s.storedLetters = int(letters)
			return app.Stop(ctx)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// consume runs the loop until the queue is empty. If the channel dies, it continues on a new one.
func (s *shop) consume(ctx context.Context) error {
	handled := 0
	for {
		ch, err := s.broker.Channel()
		if err != nil {
			return err
		}
		var calling sync.Mutex // a channel that dies allows one call at a time
		die := func() {
			calling.Lock()
			defer calling.Unlock()
			if handled++; handled%diesEvery == 0 {
				_ = ch.Close()
			}
		}
		deliveries, err := ch.Consume(s.queue, "loop", false, false, false, false, nil)
		if err != nil {
			return err
		}
		stopWatching := s.watch(ctx, ch, &calling)
		s.loopBefore(ctx, deliveries, die)
		// Messages of a channel that died are in the queue again.
		done := stopWatching() && !ch.IsClosed()
		_ = ch.Close()
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if done {
			return nil
		}
	}
}

// watch ends the loop when the queue is empty. Then it cancels the consumer, which closes the channel of
// deliveries after the last one. The returned func reports whether that happened.
func (s *shop) watch(ctx context.Context, ch *amqp.Channel, calling *sync.Mutex) (stop func() (empty bool)) {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan bool, 1)
	go func() {
		empty := false
		defer func() { ended <- empty }()
		tick := time.NewTicker(100 * time.Millisecond)
		defer tick.Stop()
		for interrupted := false; !empty && !interrupted && !ch.IsClosed(); {
			select {
			case <-tick.C:
			case <-ctx.Done():
				interrupted = true
			}
			calling.Lock()
			q, err := ch.QueueDeclarePassive(s.queue, true, false, false, false, nil)
			empty = err == nil && q.Messages == 0
			if empty || interrupted {
				_ = ch.Cancel("loop", false)
			}
			calling.Unlock()
		}
	}()
	return func() bool { cancel(); return <-ended }
}
