package faults

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	header "github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Event is a message that a service has published.
type Event struct {
	Topic   string
	Message *message.Message
	// Name and At are those of a timer that is not due yet.
	Name string
	At   time.Time

	id int64 // of the timer
}

// Published returns what the service has sent, in order.
func (a *App) Published() []Event { return a.published }

// collector is the target of a relay.
type collector struct {
	mu     sync.Mutex
	events []Event
}

// PublishEach implements broker.Publisher.
func (c *collector) PublishEach(_ context.Context, topic string, msgs ...*message.Message) []error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, msg := range msgs {
		sent := msg.Copy()
		delete(sent.Metadata, header.HeaderSendPublisher) // the test stands in for all publishers
		c.events = append(c.events, Event{Topic: topic, Message: sent})
	}

	return make([]error, len(msgs))
}

// relay runs the service's own relay until nothing is left to send.
func (a *App) relay(ctx context.Context) ([]Event, error) {
	db, err := a.outbox(ctx)
	if err != nil {
		return nil, err
	}
	empty := func() (bool, error) {
		var n int
		err := db.Read(ctx, func(q *sqldb.Tx) {
			q.One([]any{&n}, "SELECT (SELECT count(*) FROM "+outboxTable+") + (SELECT count(*) FROM "+timersTable+" WHERE send_at <= now())")
		})
		return n == 0, err
	}
	if done, err := empty(); done || err != nil {
		return nil, err
	}

	var sent collector
	var failed error
	relaying, stop := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		failed = a.first.service.Relay(relaying, &sent)
	}()

	err = poll(ended, waits, empty)
	stop()
	if <-ended; err != nil {
		return nil, fmt.Errorf("relay the outbox: %w", cmp.Or(failed, err))
	}

	return sent.events, nil
}

func (a *App) outbox(ctx context.Context) (_ *sqldb.DB, err error) {
	if a.tables == nil {
		a.tables, err = sqldb.Open(ctx, a.database.direct, outboxTable)
	}

	return a.tables, err
}

// Timers returns the messages that wait for their time, the earliest first.
func (a *App) Timers(ctx context.Context) (timers []Event, err error) {
	db, err := a.outbox(ctx)
	if err != nil {
		return nil, err
	}

	err = db.Read(ctx, func(q *sqldb.Tx) {
		timers = nil
		q.Each(func(scan func(into ...any)) {
			var e Event
			var topic, event, metadata string
			var payload []byte
			scan(&e.id, sqldb.Micros{Into: &e.At}, &e.Name, &topic, &event, &metadata, &payload)

			e.Topic, e.Message = unescaped(topic), storedMessage(metadata, payload)
			e.Message.Metadata.Set("event_id", unescaped(event))
			timers = append(timers, e)
		}, "SELECT id, "+q.Time("send_at")+", name, topic, event_id, metadata, payload FROM "+timersTable+" ORDER BY send_at, id")
	})

	return timers, err
}

// storedMessage returns the message of an outbox row, without Sekali's own headers.
func storedMessage(metadata string, payload []byte) *message.Message {
	msg := message.NewMessage("", payload)
	headers, _ := url.ParseQuery(metadata) // the outbox wrote it
	for name := range headers {
		if !header.Ours(name) {
			msg.Metadata.Set(name, headers.Get(name))
		}
	}

	return msg
}

func unescaped(text string) string {
	plain, _ := url.QueryUnescape(text) // the outbox wrote it
	return plain
}

// elapse makes the timers due that would be so after d.
func (a *App) elapse(ctx context.Context, d time.Duration) error {
	timers, err := a.Timers(ctx)
	if err != nil {
		return err
	}

	for _, e := range timers {
		if a.waited[e.id] += d; time.Until(e.At) > a.waited[e.id] {
			continue
		}

		// The relay sends them by their times, so these keep their order.
		err := a.tables.Write(ctx, func(q *sqldb.Tx) error {
			q.Exec("UPDATE "+timersTable+" SET send_at = ? WHERE id = ?", time.Until(e.At)-a.waited[e.id]-time.Second, e.id)
			return nil
		})
		if err != nil {
			return err
		}
	}

	return nil
}
