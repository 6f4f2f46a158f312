package stack_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// recording has the fields of watermill-nats' publisher. The module examples/brokers tests the real one.
type recording struct {
	config struct {
		JetStream struct{ Disabled, TrackMsgId bool }
	}
	sent []*message.Message
}

func (r *recording) Close() error { return nil }

func (r *recording) Publish(_ string, msgs ...*message.Message) error {
	r.sent = append(r.sent, msgs...)
	return nil
}

func TestTrustRefusesCopiesThatJetStreamWouldDrop(t *testing.T) {
	nats := new(recording)
	nats.config.JetStream.TrackMsgId = true
	decorated, err := message.MessageTransformPublisherDecorator(func(*message.Message) {})(nats)
	testkit.Must(t, err)
	trusted := stack.Trust(decorated)

	redrive := trusted.PublishEach(letter.ToQueue(t.Context(), topic), topic, message.NewMessage("1", nil))[0]
	event := trusted.PublishEach(t.Context(), topic, message.NewMessage("2", nil))[0]
	if broker.ResultOf(redrive) != broker.Refused || event != nil || len(nats.sent) != 1 {
		t.Errorf("the redrive: %v; the event: %v", redrive, event)
	}
	testkit.Says(t, fmt.Sprint(redrive), "TrackMsgId", "router/pubsub")

	nats.config.JetStream.Disabled = true
	testkit.Must(t, stack.Trust(nats).PublishEach(letter.ToQueue(t.Context(), topic), topic, message.NewMessage("3", nil))[0])
}

// Older instances read these copies, and restore nothing.
func TestCopiesBehindTrustKeepTheFirstUUID(t *testing.T) {
	w, letters := newWorld(t), new(recording)
	s, err := stack.New(w.box, stack.Trust(letters), stack.Options{
		Delayer: noRetry(t),
		Config:  stack.Config{Consumer: consumer, Queue: topic}, Logger: w.log.Logger(),
	})
	testkit.Must(t, err)
	handle := s.Middleware(func(*message.Message) ([]*message.Message, error) {
		return nil, inbox.Permanent(errors.New("no such item"))
	})

	plain, retry, ported := message.NewMessage("0", nil), message.NewMessage("1", nil), message.NewMessage("2", nil)
	copyid.Mark(retry) // an instance on a Broker made it
	copyid.Renew(retry)
	broker.SetDelivery(ported, broker.Delivery{Queue: topic, Stopping: t.Context()})

	for i, msg := range []*message.Message{plain, retry, ported} {
		_, err = handle(msg)
		testkit.Must(t, err)

		want, got := fmt.Sprint(i), letters.sent[i]
		if got.UUID != want || got.Metadata[wire.HeaderLetterKey] != want || got.Metadata[copyid.Header] != "" {
			t.Errorf("letter %d has the UUID %q and %q", i, got.UUID, got.Metadata)
		}
	}
}
