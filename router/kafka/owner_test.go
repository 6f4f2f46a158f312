package kafka

import (
	"slices"
	"strconv"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestARedriveThroughAnotherInstanceWaitsForTheRunningRecordOfItsKey(t *testing.T) {
	r := newConsumerRig(t, 1)
	release := r.block(1)
	block := r.before
	running := make(chan struct{})
	r.before = func(n int) {
		if n == 1 {
			close(running)
		}
		block(n)
	}

	r.send(0, "b", 1)
	r.start("?start=oldest")
	r.expect(0, 1)
	other := r.start("")
	r.send(0, "a", 1)
	<-running

	for n, key := range []string{"a", "b"} {
		letter := strconv.Itoa(100 + n)
		msg := message.NewMessage(letter, []byte(letter))
		msg.Metadata = message.Metadata{wire.HeaderRedrive: letter, wire.RecordKey: key, wire.RecordPartition: "0"}
		testkit.Must(t, other.ToQueues().PublishEach(t.Context(), r.queue(), msg)[0])
	}
	r.expect(101, 102)

	release()
	if ran := r.take(2); !slices.Equal(ran, []int{1, 100}) {
		t.Errorf("record 1 and redrive 100 ran as %v", ran)
	}
}
