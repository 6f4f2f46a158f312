package main

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	wsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/components/forwarder"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func init() {
	commands["outbox"] = command{"measure the relay of the outbox beside a plain publisher and Watermill's forwarder", measureOutbox}
}

// relays is what the measurements of the outbox share.
type relays struct {
	*tool

	broker, database, queue string
	conn                    *amqp.Connection
	ch                      *amqp.Channel
	db                      *sql.DB
	outbox                  *outbox.Outbox
	target                  *counted
	body                    []byte
}

// newRelays connects to a new virtual host.
func newRelays(t *tool) *relays {
	r := &relays{tool: t, broker: testkit.NewVirtualHost(t), queue: "bench"}
	r.body = []byte(`{"text":"` + strings.Repeat("x", 189) + `"}`)
	var err error
	r.conn, err = amqp.Dial(r.broker)
	t.must(err)
	t.Cleanup(func() { r.conn.Close() })
	r.ch, err = r.conn.Channel()
	t.must(err)
	_, err = r.ch.QueueDeclare(r.queue, true, false, false, false, nil)
	t.must(err)
	conn, err := rabbit.NewConnection(r.broker, rabbit.ConnectionConfig{})
	t.must(err)
	t.Cleanup(func() { _ = conn.Close() })
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Window: 1000}) // as in a service
	t.must(err)
	r.target = &counted{Publisher: pub}

	return r
}

// open makes a database with an outbox.
func (r *relays) open(ctx context.Context, keepSent time.Duration) {
	var err error
	r.database = testkit.NewPostgresDatabase(r.tool)
	r.db, err = sql.Open("pgx", r.database)
	r.must(err)
	r.Cleanup(func() { r.db.Close() })
	r.must(outbox.Migrate(ctx, r.db))
	if keepSent > 0 {
		r.must(recovery.Tables.Migrate(ctx, r.db))
	}
	r.outbox, err = outbox.Open(ctx, r.db, outbox.Config{KeepSent: keepSent, Logger: errorsOnly})
	r.must(err)
}

func measureOutbox(ctx context.Context, t *tool) {
	rounds := t.flags.Int("rounds", 5, "rounds; medians count")
	messages := t.flags.Int("messages", 20_000, "messages of each measurement")
	forwarded := t.flags.Int("forwarded", 2_000, "messages for Watermill's forwarder, which takes long")
	t.parse()

	r := newRelays(t)
	r.open(ctx, 0)

	systems := []struct {
		name     string
		messages int
		run      func(ctx context.Context, n int) time.Duration
	}{
		{"publisher alone, 1000 messages on their way", *messages, r.alone},
		{"relay", *messages, r.relay},
		{"relay while an old snapshot is open", *messages, r.relayWithSnapshot},
		{"Watermill's forwarder", *forwarded, r.forwarder},
	}
	for round := range *rounds {
		for _, i := range rand.Perm(len(systems)) {
			s := systems[i]
			fmt.Fprintf(os.Stderr, "round %d of %d: %s\n", round+1, *rounds, s.name)
			_, err := r.ch.QueuePurge(r.queue, false)
			t.must(err)
			_, err = r.db.ExecContext(ctx, "CHECKPOINT")
			t.must(err)
			t.add(s.name, float64(s.messages)/s.run(ctx, s.messages).Seconds(), "messages/s")
			if n := r.arrived(s.messages); n != s.messages {
				t.faultf("%s: %d messages in the queue, want %d", s.name, n, s.messages)
			}
		}
	}
	for _, s := range systems[1:] {
		for round := range *rounds {
			t.add("ratio, "+s.name+" to the publisher", t.figure(s.name).Rounds[round]/t.figure(systems[0].name).Rounds[round], "")
		}
	}
	r.latency(ctx, "same process", r.outbox)
	elsewhere, err := outbox.Open(ctx, r.db, outbox.Config{Logger: errorsOnly}) // it wakes no relay, as in another process
	t.must(err)
	r.latency(ctx, "another process", elsewhere)
}

// alone publishes as fast as the client can, and waits for all confirms.
func (r *relays) alone(ctx context.Context, n int) time.Duration {
	ch, err := r.conn.Channel()
	r.must(err)
	defer ch.Close()
	r.must(ch.Confirm(false))
	ids := make([]string, n)
	for i := range ids {
		ids[i] = watermill.NewUUID()
	}
	began := time.Now()
	flying := make(chan *amqp.DeferredConfirmation, 1000)
	failed := make(chan error, 1)
	go func() {
		defer close(failed)
		for c := range flying {
			if ok, err := c.WaitContext(ctx); err != nil || !ok {
				failed <- fmt.Errorf("not confirmed: %w", err)
				return
			}
		}
	}()
	for i := range ids {
		c, err := ch.PublishWithDeferredConfirmWithContext(ctx, "", r.queue, true, false, amqp.Publishing{
			MessageId: ids[i], Headers: amqp.Table{"event_id": ids[i]}, DeliveryMode: amqp.Persistent, Body: r.body, // as the relay sends it
		})
		r.must(err)
		flying <- c
	}
	close(flying)
	r.must(<-failed)
	return time.Since(began)
}

// counted is a target that counts what the broker has confirmed.
type counted struct {
	*rabbit.Publisher

	confirmed atomic.Int64
}

// PublishTopics is that of the publisher.
func (c *counted) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	errs := c.Publisher.PublishTopics(ctx, topics, msgs)
	for _, err := range errs {
		if err == nil {
			c.confirmed.Add(1)
		}
	}
	return errs
}

// relay sends rows that were written before, and deletes them.
func (r *relays) relay(ctx context.Context, n int) time.Duration {
	tx, err := r.db.BeginTx(ctx, nil)
	r.must(err)
	msgs := make([]*message.Message, n)
	for i := range msgs {
		msgs[i] = message.NewMessage(watermill.NewUUID(), r.body)
	}
	r.must(r.outbox.In(tx).Publish(r.queue, msgs...))
	r.must(tx.Commit())
	_, err = r.db.ExecContext(ctx, "ANALYZE sekali_outbox")
	r.must(err)

	r.target.confirmed.Store(0)
	stop := r.start(ctx)
	defer stop()
	began := time.Now()
	r.drain(ctx, n)
	return time.Since(began)
}

// drain waits until n messages are confirmed, and the outbox is empty.
func (r *relays) drain(ctx context.Context, n int) {
	if !wait(ctx, time.Minute, func() bool {
		if r.target.confirmed.Load() < int64(n) {
			return false
		}
		left, _, err := r.outbox.Waiting(ctx)
		r.must(err)
		return left == 0
	}) {
		r.Fatal("the relay has not sent all messages in a minute")
	}
}

func (r *relays) start(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- r.outbox.Relay(ctx, r.target) }()
	return func() {
		cancel()
		r.must(<-ended)
	}
}

// relayWithSnapshot has a transaction as a report has it: no row that is deleted can be vacuumed.
func (r *relays) relayWithSnapshot(ctx context.Context, n int) time.Duration {
	tx, err := r.db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	r.must(err)
	defer func() { _ = tx.Rollback() }()
	_, err = tx.ExecContext(ctx, "SELECT count(*) FROM sekali_outbox")
	r.must(err)
	r.relay(ctx, n) // its rows stay
	_, err = r.ch.QueuePurge(r.queue, false)
	r.must(err)
	return r.relay(ctx, n)
}

// forwarder is Watermill's own outbox, with its defaults.
func (r *relays) forwarder(ctx context.Context, n int) time.Duration {
	_, err := r.db.ExecContext(ctx, "DROP TABLE IF EXISTS watermill_forwarded, watermill_offsets_forwarded")
	r.must(err)
	db, log := wsql.BeginnerFromStdSQL(r.db), watermill.NopLogger{}
	rows, err := wsql.NewPublisher(db, wsql.PublisherConfig{SchemaAdapter: wsql.DefaultPostgreSQLSchema{}, AutoInitializeSchema: true}, log)
	r.must(err)
	pub := forwarder.NewPublisher(rows, forwarder.PublisherConfig{ForwarderTopic: "forwarded"})
	msgs := make([]*message.Message, n)
	for i := range msgs {
		msgs[i] = message.NewMessage(watermill.NewUUID(), r.body)
	}
	r.must(pub.Publish(r.queue, msgs...))
	sub, err := wsql.NewSubscriber(db, wsql.SubscriberConfig{SchemaAdapter: wsql.DefaultPostgreSQLSchema{}, OffsetsAdapter: wsql.DefaultPostgreSQLOffsetsAdapter{}, InitializeSchema: true}, log)
	r.must(err)
	c := wamqp.NewDurableQueueConfig(r.broker)
	c.Publish.ConfirmDelivery = true
	target, err := wamqp.NewPublisher(c, log)
	r.must(err)
	defer func() { _ = target.Close() }()
	f, err := forwarder.NewForwarder(sub, target, log, forwarder.Config{ForwarderTopic: "forwarded"})
	r.must(err)
	began := time.Now()
	go func() { _ = f.Run(ctx) }()
	defer func() { _ = f.Close() }()
	wait(ctx, 2*time.Minute, func() bool { return r.arrived(n) >= n })
	return time.Since(began)
}

// arrived returns the number of messages in the queue. The broker counts them a moment later.
func (r *relays) arrived(want int) (n int) {
	wait(context.Background(), time.Second, func() bool {
		q, err := r.ch.QueueDeclarePassive(r.queue, true, false, false, false, nil)
		r.must(err)
		n = q.Messages
		return n >= want
	})
	return n
}

// latency measures the time from a commit until a consumer has the message, while nothing else happens.
func (r *relays) latency(ctx context.Context, where string, writer *outbox.Outbox) {
	_, err := r.ch.QueuePurge(r.queue, false)
	r.must(err)
	deliveries, err := r.ch.Consume(r.queue, "latency", true, false, false, false, nil)
	r.must(err)
	defer func() { r.must(r.ch.Cancel("latency", false)) }()
	defer r.start(ctx)()
	var took []time.Duration
	for i := range 300 {
		tx, err := r.db.BeginTx(ctx, nil)
		r.must(err)
		r.must(writer.In(tx).Publish(r.queue, message.NewMessage(watermill.NewUUID(), r.body)))
		r.must(tx.Commit())
		began := time.Now()
		writer.Wake()
		<-deliveries
		if i >= 20 {
			took = append(took, time.Since(began))
		}
		time.Sleep(time.Duration(rand.IntN(int(20 * time.Millisecond)))) // at any moment between two looks of the relay
	}
	slices.Sort(took)
	for _, p := range []int{50, 99} {
		r.add(fmt.Sprintf("from the commit to a consumer, relay in %s, p%d", where, p), float64(took[len(took)*p/100])/1e6, "ms")
	}
}
