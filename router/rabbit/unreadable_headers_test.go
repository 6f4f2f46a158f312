package rabbit_test

import (
	"encoding/hex"
	"slices"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestALongIntegerAsKombuWritesItIsRead(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	const onlyHeaders = "003c 0000 0000000000000001 2000"
	r.sendFrames(q, onlyHeaders+hex.EncodeToString([]byte(long(short("n")+"L\x00\x00\x01\x00\x00\x00\x00\x00"))), []byte("b"))

	msg := r.receive(r.subscribe(r.subscriber(rabbit.SubscriberConfig{}), q))
	if msg.Metadata["n"] != "1099511627776" || msg.Metadata[wire.HeaderAltered] != "" {
		t.Errorf("the metadata is %v", msg.Metadata)
	}
	msg.Ack()
}

func TestAPeekReadsPastUnreadableHeadersAndLeavesThemInTheQueue(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(amqp.Table{"x-queue-type": "quorum"})
	r.send(q, amqp.Publishing{Headers: amqp.Table{"ids": slices.Repeat([]any{true}, 9000)}})
	r.send(q, amqp.Publishing{Headers: amqp.Table{"place": "second"}})
	r.wantReady(q, 2)

	head, err := port.Peek(t.Context(), r.peeker(), q, 2)
	r.must(err)
	if len(head) != 2 || head[1]["place"] != "second" {
		t.Fatalf("the peek has read %d messages", len(head))
	}
	r.says(head[0][wire.HeaderAltered], `header "ids"`)
	r.wantReady(q, 2)
}
