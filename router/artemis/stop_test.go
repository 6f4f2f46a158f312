package artemis_test

import (
	"strconv"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/artemis"
)

func TestAStopKeepsTheLastAcksOrWarns(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const messages = 20
	address := testkit.ArtemisURL(t)
	direct := connect(t, address, artemis.Config{})

	for _, stalled := range []bool{false, true} {
		queue := testkit.Name(t)
		log := new(testkit.Log)
		through, stall := testkit.StallingLink(t, address)
		b := connect(t, through, artemis.Config{Logger: log.Logger()})
		sub, err := b.Subscriber(broker.SubscriberConfig{Concurrency: messages})
		testkit.Must(t, err)
		delivered, err := sub.Subscribe(t.Context(), queue)
		testkit.Must(t, err)

		var held []*message.Message
		for n := range messages {
			testkit.Must(t, publish(t, direct, queue, message.NewMessage(strconv.Itoa(n), []byte("x"))))
			held = append(held, <-delivered)
		}
		if stalled {
			stall()
		}
		held[0].Nack()
		for _, msg := range held[1:] {
			msg.Ack()
		}
		testkit.Must(t, sub.Close())

		if stalled {
			testkit.Says(t, log.String(), "has not confirmed the last acks")
		} else {
			waitForCount(t, direct, queue, 1)
		}
	}
}
