package rabbit

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The caller acknowledges a renewed delivery, so the copy is all that remains of the message.
func TestADeliveryIsRenewedOnlyIfItsQueueHasTheCopy(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, amqp.Table{"x-max-length": 1, "x-overflow": "reject-publish"}, "orders")
	conn, err := NewConnection(url, ConnectionConfig{Logger: new(testkit.Log).Logger()})
	testkit.Must(t, err)
	defer conn.Close()

	renew := func(queue string) bool {
		return new(renewer).renew(conn, ch, &inbound.AMQP{Queue: queue, Body: []byte("order")}, false)
	}

	if !renew("orders") {
		t.Fatal("a queue with room took no copy")
	}
	if renew("orders") {
		t.Error("a copy that a full queue refused has replaced its delivery")
	}
	if renew("deleted") {
		t.Error("a copy without a queue has replaced its delivery")
	}
}
