package middleware_test

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"path/filepath"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	mill "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// publisherFunc is a publisher that takes one message at a time.
type publisherFunc func(msg *message.Message) error

func (f publisherFunc) Publish(_ string, msgs ...*message.Message) error { return f(msgs[0]) }
func (publisherFunc) Close() error                                       { return nil }

func sqliteOfShop(t *testing.T) inbox.Database {
	db := testkit.Pool(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "shop.db")))
	return sqliteinbox.Database(db, sqliteinbox.Config{Service: "shop"})
}

func mariaDBOfShop(t *testing.T) inbox.Database {
	return mysqlinbox.Database(testkit.Pool(t, "mysql", testkit.NewMariaDBDatabase(t)), mysqlinbox.Config{Service: "shop"})
}

func openIdempotent(t *testing.T, database inbox.Database) (*middleware.Idempotent, *sql.DB) {
	box, err := middleware.Open(t.Context(), database)
	testkit.Must(t, err)
	once, err := middleware.NewIdempotent(box, middleware.Config{Consumer: "stock"})
	testkit.Must(t, err)

	return once, database.Pool
}

// Package sekaliamqp has this on PostgreSQL, with a router and a broker.
func TestADuplicateSendsTheEventsOfItsOriginal(t *testing.T) {
	for name, database := range map[string]func(*testing.T) inbox.Database{"sqlite": sqliteOfShop, "mariadb": mariaDBOfShop} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			once, db := openIdempotent(t, database(t))

			var sent []*message.Message
			events := once.Publisher("events", publisherFunc(func(msg *message.Message) error {
				if testkit.Count(t, db, "SELECT count(*) FROM processed_messages") != 1 {
					t.Error("an event has left before the commit")
				}
				sent = append(sent, msg)
				return nil
			}))
			handle := once.Middleware(func(msg *message.Message) ([]*message.Message, error) {
				event := message.NewMessageWithContext(msg.Context(), watermill.NewUUID(), []byte("\x00\xff"))
				maps.Copy(event.Metadata, msg.Metadata)
				return nil, events.Publish("reserved", event)
			})

			for range 2 {
				order := message.NewMessage(watermill.NewUUID(), nil)
				order.Metadata = message.Metadata{"event_id": "pesanan-é", "signature": "\xff"}
				_, err := handle(order)
				testkit.Must(t, err)
			}

			if len(sent) != 2 || !sent[0].Equals(sent[1]) {
				t.Fatalf("want one event twice, got %v", sent)
			}
			if want := (message.Metadata{"signature": "\xff"}); !maps.Equal(sent[1].Metadata, want) {
				t.Errorf("the metadata is %q, want %q", sent[1].Metadata, want)
			}
		})
	}
}

func TestAMessageThatIsPoisonedInsideItsClaimIsAcknowledgedOnlyIfItsCopySurvives(t *testing.T) {
	for name, usesTransaction := range map[string]bool{"broker": false, "table": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			once, db := openIdempotent(t, sqliteOfShop(t))
			defer once.DB().Close()
			testkit.Exec(t, db, "CREATE TABLE poison (id TEXT)")

			poison, err := mill.PoisonQueue(publisherFunc(func(msg *message.Message) (err error) {
				if usesTransaction {
					_, err = once.DB().ExecContext(msg.Context(), "INSERT INTO poison VALUES (?)", msg.UUID)
				}
				return err
			}), "poison")
			testkit.Must(t, err)
			fail := func(*message.Message) ([]*message.Message, error) { return nil, errors.New("broken") }

			_, err = once.Middleware(poison(fail))(message.NewMessage("1", nil))
			if acknowledged := err == nil; acknowledged == usesTransaction {
				t.Errorf("the result is %v", err)
			}
			if testkit.Count(t, db, "SELECT count(*) FROM processed_messages") != 0 {
				t.Error("the failed message has a claim")
			}
		})
	}
}

func TestAnEventWithoutTheContextOfItsHandlerIsRefused(t *testing.T) {
	t.Parallel()
	once, _ := openIdempotent(t, sqliteOfShop(t))
	sent := 0
	events := once.Publisher("events", publisherFunc(func(*message.Message) error {
		sent++
		return nil
	}))

	var late *message.Message
	_, err := once.Middleware(func(msg *message.Message) ([]*message.Message, error) {
		late = message.NewMessageWithContext(msg.Context(), "late", nil)
		return nil, events.Publish("reserved", message.NewMessage("forgotten", nil))
	})(message.NewMessage("1", nil))
	if err == nil || events.Publish("reserved", late) == nil || sent > 0 {
		t.Fatalf("%d events have left, and the run has ended with %v", sent, err)
	}
	testkit.Says(t, err.Error(), "SetContext", "AllowPool")

	testkit.Must(t, events.Publish("reserved", message.NewMessageWithContext(inbox.AllowPool(t.Context()), "route", nil)))
	if sent != 1 {
		t.Error("the event of a route has not left")
	}
}

func TestAFailedPublishAfterTheCommitNeverPoisonsItsMessage(t *testing.T) {
	t.Parallel()
	once, _ := openIdempotent(t, sqliteOfShop(t))
	ctx, stop := context.WithCancel(t.Context())
	tries := 0
	events := once.Publisher("events", publisherFunc(func(*message.Message) error {
		tries++
		if tries == 2 {
			stop()
		}
		if tries < 4 {
			return errors.New("the broker is unavailable")
		}
		return nil
	}))
	poison, err := mill.PoisonQueue(publisherFunc(func(*message.Message) error {
		t.Error("the committed message is poisoned")
		return nil
	}), "poison")
	testkit.Must(t, err)
	handle := poison(once.Middleware(func(msg *message.Message) ([]*message.Message, error) {
		return nil, events.Publish("reserved", message.NewMessageWithContext(msg.Context(), "event", nil))
	}))

	interrupted := message.NewMessageWithContext(ctx, "1", nil)
	_, err = handle(interrupted)
	testkit.Must(t, err)
	if interrupted.Ack() {
		t.Fatal("the message is acknowledged without its event")
	}

	redelivered := message.NewMessage("1", nil)
	_, err = handle(redelivered)
	testkit.Must(t, err)
	if !redelivered.Ack() || tries != 4 {
		t.Errorf("the redelivery has ended after %d tries", tries)
	}
}
