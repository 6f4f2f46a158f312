package calls_test

import (
	"context"
	"errors"
	"net/url"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// A message of a plain loop has no broker.Delivery in its context. Its key has an alias, so its row has a pointer.
func TestPlainLoopsFindACallThatARestoreHasLost(t *testing.T) {
	t.Parallel()
	errRepeated := inbox.Permanent(errors.New("the request was repeated"))

	for name, deliver := range map[string]func(t *testing.T, box *inbox.Inbox, first string){
		"Watermill": func(t *testing.T, box *inbox.Inbox, first string) {
			letters := gochannel.NewGoChannel(gochannel.Config{}, watermill.NopLogger{})
			defer letters.Close()
			stack, err := middleware.NewStack(box, middleware.Trust(letters), middleware.StackConfig{Config: middleware.Config{Consumer: "pay"}})
			testkit.Must(t, err)

			msg := message.NewMessage("m1", []byte("1"))
			msg.Metadata = message.Metadata{"Event_Id": "e1", wire.HeaderFirstTime: first}
			stack.Middleware(func(*message.Message) ([]*message.Message, error) { return nil, errRepeated })(msg)
		},
		"AMQP": func(t *testing.T, box *inbox.Inbox, first string) {
			host := testkit.NewVirtualHost(t)
			connection, err := rabbit.NewConnection(host, rabbit.ConnectionConfig{})
			testkit.Must(t, err)
			defer connection.Close()
			letters, err := rabbit.NewPublisher(connection, rabbit.PublisherConfig{})
			testkit.Must(t, err)
			defer letters.Close()

			conn, err := amqp.Dial(host)
			testkit.Must(t, err)
			defer conn.Close()
			ch, err := conn.Channel()
			testkit.Must(t, err)
			testkit.Declare(t, ch, nil, "pay", "pay.dlq")

			handle, err := rabbit.Handle(t.Context(), box, rabbit.HandleConfig{Queue: "pay", Letters: letters},
				func(context.Context, amqp.Delivery) error { return errRepeated })
			testkit.Must(t, err)
			deliveries, err := ch.Consume("pay", "", false, false, false, false, nil)
			testkit.Must(t, err)
			testkit.Must(t, ch.PublishWithContext(t.Context(), "", "pay", false, false, amqp.Publishing{
				MessageId: "m1", Body: []byte("1"), Headers: amqp.Table{"Event_Id": "e1", wire.HeaderFirstTime: first},
			}))
			handle(<-deliveries)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRestoreRig(t, "sqlite")
			r.story(t, acquirer{search: "reference"})
			r.acquirer.charges["1"] = 1
			r.write(func(q *sqldb.Tx) { // so long ago that only the first time makes a doubt
				r.store.BeginRestore(q, time.Now().Add(-2*time.Hour))
				r.store.SetPhase(q, r.store.RestoreIn(q).ID, "done")
			})

			first := wire.FormatFirstTime(time.Now().Add(-3 * time.Hour))
			deliver(t, r.caller, first)

			var metadata string
			testkit.Must(t, r.db.QueryRow("SELECT metadata FROM sekali_outbox").Scan(&metadata))
			if values, _ := url.ParseQuery(metadata); values.Get(wire.HeaderFirstTime) != first {
				t.Errorf("the answer has the metadata %q, want the first time %s", metadata, first)
			}
			if done := testkit.Count(t, r.db, "SELECT count(*) FROM sekali_calls WHERE state = 'done'"); done != 1 {
				t.Errorf("%d rows are done, want the call", done)
			}
		})
	}
}
