package rabbit_test

import (
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// A queue that the user may not look at can have the name of the routing key, and would get a copy of the redrive.
func TestARedriveGivesUpItsFirstKeyIfTheUserMayNotLookAtThatQueue(t *testing.T) {
	t.Parallel()
	vhost := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, vhost)
	testkit.Declare(t, ch, nil, "orders")

	conn, err := rabbit.NewConnection(testkit.NewTap(t, vhost).URL, rabbit.ConnectionConfig{})
	testkit.Must(t, err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	defer pub.Close()

	var redrives []*message.Message
	for _, key := range []string{testkit.HiddenQueue, "order.paid"} {
		msg := message.NewMessageWithContext(letter.Resend{KeepRoutingKey: true}.In(t.Context()), key, []byte("x"))
		msg.Metadata[wire.HeaderRoutingKey] = key
		redrives = append(redrives, msg)
	}
	testkit.Must(t, errors.Join(pub.ToQueues().PublishEach(t.Context(), "orders", redrives...)...))

	for _, want := range []string{"orders", "order.paid"} {
		if got := testkit.Take(t, ch, "orders").RoutingKey; got != want {
			t.Errorf("the routing key is %q, want %q", got, want)
		}
	}
}
