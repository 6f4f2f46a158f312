package middleware_test

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	wsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"
	stock "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// cutDatabase gives the shop's instances a pool with faults.
func (s *shop) cutDatabase() *faultdb.Pool {
	pool := faultdb.Open(s, "postgres", s.source)
	pool.SetMaxIdleConns(16)
	s.database = pginbox.Database(pool.DB, pginbox.Config{})

	return pool
}

func TestAnEventLeavesIfTheAnswerToItsCommitIsLost(t *testing.T) {
	s := newShop(t)
	s.declare("reserved")
	database := s.cutDatabase()
	in := s.asInTheREADME(service.Config{})
	in.handle("stock", "orders", func(msg *message.Message) error { return errors.Join(in.write(msg), in.emit("reserved", msg)) })
	in.start()

	lost := database.LoseCommit("INSERT INTO effects", true)
	s.send("orders", "1", "2")
	s.awaitDepth("reserved_test", 2)

	if !lost() {
		t.Error("no COMMIT has lost its answer")
	}
	s.wantBooks("stock 1, stock 2")
	s.wantNothingPoisoned()
}

func TestAnEventWithoutAReaderStopsNoHandlerAndLeavesLater(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{}, stock.Timeout(time.Minute))
	in.handle("stock", "orders", func(msg *message.Message) error { return errors.Join(in.write(msg), in.emit("reserved", msg)) })
	in.start()

	s.send("orders", "1", "1", "2", "3")
	s.awaitEffect("3")
	s.wantBooks("stock 1, stock 2, stock 3")

	s.declare("reserved")
	s.awaitDepth("reserved_test", 3)
	s.awaitRows("sekali_outbox", 0) // no body is kept
	s.wantNothingPoisoned()
}

func TestADuplicateRepeatsNoDelayedCommandAndNoRowOfWatermillSQL(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{})
	schema := wsql.DefaultPostgreSQLSchema{}
	tables, err := schema.SchemaInitializingQueries(wsql.SchemaInitializingQueriesParams{Topic: "audit"})
	s.must(err)
	for _, table := range tables {
		testkit.Exec(t, s.books, table.Query)
	}
	inDatabase, err := wsql.NewPublisher(wsql.BeginnerFromStdSQL(in.DB()), wsql.PublisherConfig{SchemaAdapter: schema}, nil)
	s.must(err)
	audit := in.Publisher("audit", inDatabase)

	in.handle("stock", "orders", func(msg *message.Message) error {
		command := message.NewMessageWithContext(delay.WithContext(msg.Context(), delay.For(time.Hour)), watermill.NewUUID(), nil)
		entry := message.NewMessageWithContext(msg.Context(), watermill.NewUUID(), []byte("{}"))
		return errors.Join(in.write(msg), in.events.Publish("expire", command), audit.Publish("audit", entry))
	})
	in.start()

	s.send("orders", "1", "1", "2")
	s.awaitEffect("2")
	s.awaitRows("sekali_outbox", 0)
	if timers, entries := s.rows("sekali_outbox_later"), s.rows("watermill_audit"); timers != 2 || entries != 2 {
		t.Errorf("%d timers and %d entries, want 2 of each", timers, entries)
	}
}

func TestACopyToTheHandlersOwnTopicHasAnEffectInEachRound(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{})
	in.handle("poll", "orders", func(msg *message.Message) error {
		again := msg.Copy()
		again.SetContext(msg.Context())
		again.Metadata.Set("round", msg.Metadata.Get("round")+"x")
		if again.Metadata.Get("round") == "xxx" {
			return in.write(msg)
		}
		return errors.Join(in.write(msg), in.events.Publish("orders", again))
	})
	in.start()

	s.send("orders", "1")
	s.awaitRows("effects", 3)
	s.awaitRows("sekali_outbox", 0)
	s.awaitDepth("orders_poll", 0)
	s.wantBooks("poll 1, poll 1, poll 1")
}

func TestOnlyTheEventsOfCommittedWorkLeave(t *testing.T) {
	s := newShop(t)
	s.declare("reserved", "returned")
	in := s.asInTheREADME(service.Config{}, stock.CorrelationID, stock.Recoverer)
	var tries atomic.Int64
	in.router.AddHandler("stock", "orders", in.subscriber("stock"), "returned", in.publisher,
		func(msg *message.Message) ([]*message.Message, error) {
			_ = inbox.Savepoint(msg.Context(), func(ctx context.Context) error {
				s.must(in.events.Publish("reserved", message.NewMessageWithContext(ctx, "undone", []byte("undone"))))
				return errBroken
			})
			err := errors.Join(in.write(msg), in.emit("reserved", msg))
			if tries.Add(1) == 1 {
				panic("not yet")
			}
			return []*message.Message{message.NewMessage(watermill.NewUUID(), msg.Payload)}, err
		})
	in.start()

	s.send("orders", "1", "broken", "2")
	s.awaitEffect("2")
	s.awaitRows("sekali_outbox", 0)

	s.wantBooks("stock 1, stock 2")
	for _, queue := range []string{"reserved_test", "returned_test"} {
		s.awaitDepth(queue, 2)
		if first := testkit.Take(t, s.raw, queue); string(first.Body) != "1" {
			t.Errorf("the first event of %s is %q", queue, first.Body)
		}
	}
}

func TestManyLargeEventsLeaveOnMariaDB(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.declare("reserved")
	s.database = mysqlinbox.Database(testinbox.Open(t, "mysql", testinbox.NewServiceSource(t, "mysql")), mysqlinbox.Config{})
	in := s.asInTheREADME(service.Config{})

	const events = 300 // of 13 MB together
	in.handle("stock", "orders", func(msg *message.Message) (err error) {
		msg.Payload = bytes.Repeat([]byte{0xff}, 45_000)
		for range events {
			err = errors.Join(err, in.emit("reserved", msg))
		}
		return err
	})
	in.start()

	s.send("orders", "1", "1")
	s.awaitDepth("reserved_test", events)
}

// storedEvents is a row of sekali_responses as the middleware of 44de440e has written it. Its bytes are in Base64.
const storedEvents = `[{"publisher":"events","topic":"reserved","uuid":"e-1","metadata":{"tenant":"YQ=="},"payload":"MQ=="},
	{"returned":true,"uuid":"e-2","metadata":{"event_id":"aWQtMg=="},"payload":"Mg=="}]`

func TestADuplicateMovesTheEventsThatAnOldInstanceHasStored(t *testing.T) {
	s := newShop(t)
	s.declare("reserved", "returned")
	in := s.asInTheREADME(service.Config{})
	old := inbox.Consumer{Name: "stock", Queue: "orders", KeyRule: inbox.DefaultKey.String()}
	s.must(in.Inbox().Register(t.Context(), old))
	_, err := in.Inbox().Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "1", Fingerprint: inbox.Fingerprint([]byte("1"))},
		func(ctx context.Context) error {
			_, err := in.DB().ExecContext(ctx, "INSERT INTO sekali_responses (message_key, consumer, fingerprint, status, header, "+
				"body, stored_at) VALUES ('1', 'stock', '', 0, '', $1, now())", []byte(storedEvents))
			return err
		})
	s.must(err)

	in.router.AddHandler("stock", "orders", in.subscriber("stock"), "returned", in.publisher,
		func(msg *message.Message) ([]*message.Message, error) { return nil, in.write(msg) })
	in.handle("idle", "refunds", in.write)
	in.start()
	s.send("orders", "1", "1", "2")
	s.awaitEffect("2")
	s.awaitRows("sekali_outbox", 0)

	s.wantBooks("stock 2")
	for queue, want := range map[string]client.Table{
		"reserved_test": {amqp.DefaultMessageUUIDHeaderKey: "e-1", "tenant": "a"},
		"returned_test": {amqp.DefaultMessageUUIDHeaderKey: "e-2", "event_id": "id-2"},
	} {
		s.awaitDepth(queue, 1)
		if got := testkit.Take(t, s.raw, queue).Headers; !maps.Equal(got, want) {
			t.Errorf("the event of %s has the headers %v, want %v", queue, got, want)
		}
	}
	if n := s.rows("sekali_consumers WHERE (name, queue) IN (('stock', 'orders'), ('idle', 'refunds'))"); n != 2 {
		t.Errorf("%d rows have the topic that an old instance demands, want 2", n)
	}
}
