package brokers

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// A service that stays on watermill-amqp has our marshaler, a stack, and our publisher for its dead letters.
func TestAStackOnWatermillAMQPSkipsCopiesAndMakesDeadLetters(t *testing.T) {
	testkit.FullOnly(t)
	url := testkit.NewVirtualHost(t)
	config := wamqp.NewDurableQueueConfig(url)
	config.Marshaler = rabbit.DefaultMarshaler{}
	sub, err := wamqp.NewSubscriber(config, watermill.NopLogger{})
	testkit.Must(t, err)
	defer sub.Close()
	orders, err := sub.Subscribe(context.Background(), "orders")
	testkit.Must(t, err)
	letters, err := sub.Subscribe(context.Background(), rabbit.DeadLetterQueue("orders"))
	testkit.Must(t, err)

	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{})
	testkit.Must(t, err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	defer pub.Close()

	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "shop.db")))
	testkit.Must(t, err)
	defer db.Close()
	testkit.Must(t, sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{}))
	box, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{Config: inbox.Config{Service: "shop"}})
	testkit.Must(t, err)
	stack, err := middleware.NewStack(box, pub.ToQueues(), middleware.StackConfig{
		Config: middleware.Config{Consumer: "orders", Queue: "orders"}, Logger: slog.New(slog.DiscardHandler),
	})
	testkit.Must(t, err)

	effects := 0
	handle := stack.Middleware(func(msg *message.Message) ([]*message.Message, error) {
		if msg.UUID == "bad" {
			return nil, inbox.Permanent(errors.New("cannot be read"))
		}
		effects++
		return nil, nil
	})

	for _, id := range []string{"good", "good", "bad"} {
		testkit.Must(t, pub.Publish("orders", message.NewMessage(id, []byte(id))))
	}
	for _, ackIsLost := range []bool{true, false, false, false} {
		msg := receive(t, orders)
		_, err := handle(msg)
		testkit.Must(t, err)
		if ackIsLost {
			msg.Nack()
		} else {
			msg.Ack()
		}
	}

	letter := receive(t, letters)
	letter.Ack()
	if effects != 1 || string(letter.Payload) != "bad" {
		t.Errorf("%d effects, and the dead letter %q", effects, letter.Payload)
	}
}
