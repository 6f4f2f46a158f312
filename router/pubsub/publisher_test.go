package pubsub_test

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/pubsub"
)

// results publishes one message for each UUID.
func results(ctx context.Context, b broker.Broker, uuids ...string) (all []broker.Result) {
	var msgs []*message.Message
	for _, uuid := range uuids {
		msgs = append(msgs, message.NewMessage(uuid, nil))
	}
	for _, err := range b.ToTopics().PublishEach(ctx, "orders", msgs...) {
		all = append(all, broker.ResultOf(err))
	}

	return all
}

func TestEachMessageHasItsOwnResult(t *testing.T) {
	var tried []string
	b := open(t, publishing(func(_ string, msg *message.Message) error {
		switch tried = append(tried, msg.UUID); msg.UUID {
		case "good":
			return nil
		case "panic":
			panic("closed channel")
		case "wrapped":
			return broker.ErrFull
		}
		return errors.New(msg.UUID)
	}), newServer().newSubscriber, pubsub.Config{Classify: func(err error) broker.Result {
		return map[string]broker.Result{"large": broker.Refused, "down": broker.NotSent, "fine": broker.Confirmed}[err.Error()]
	}})

	uuids := []string{"odd", "good", "large", "fine", "panic", "wrapped", "down", "good"}
	want := []broker.Result{
		broker.Unknown, broker.Confirmed, broker.Refused, broker.Unknown, broker.Unknown, broker.Refused, broker.NotSent, broker.NotSent,
	}
	if got := results(t.Context(), b, uuids...); !slices.Equal(got, want) {
		t.Errorf("the results are %v, want %v", got, want)
	}
	if !slices.Equal(tried, uuids[:7]) {
		t.Errorf("published %q, want all up to the one that found the broker unavailable", tried)
	}
}

func TestHangingPublisherHoldsUpNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var hanging atomic.Int32
		release := make(chan struct{})
		defer close(release)
		b := open(t, publishing(func(string, *message.Message) error {
			hanging.Add(1)
			<-release
			return nil
		}), newServer().newSubscriber, pubsub.Config{})

		counts := map[broker.Result]int32{}
		for range 500 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			for _, r := range results(ctx, b, "1", "2") {
				counts[r]++
			}
			cancel()
		}

		if n := hanging.Load(); n > 100 || counts[broker.Unknown] != n || counts[broker.NotSent] != 1000-n {
			t.Errorf("%d publishes hang, and the results are %v: want few, which are unknown, and the others not sent", n, counts)
		}
		if b.Ready() == nil {
			t.Error("the broker is ready")
		}
		testkit.Must(t, b.Close())
	})
}

func TestPublisherCannotChangeTheMessage(t *testing.T) {
	b := open(t, publishing(func(_ string, msg *message.Message) error {
		msg.UUID, msg.Metadata["added"], msg.Payload[0] = "2", "yes", 'x'
		return nil
	}), newServer().newSubscriber, pubsub.Config{})

	msg := message.NewMessage("1", []byte("a"))
	testkit.Must(t, b.ToTopics().PublishEach(t.Context(), "orders", msg)[0])
	if !msg.Equals(message.NewMessage("1", []byte("a"))) {
		t.Errorf("the message is now %+v", msg)
	}
}

func TestReadyFollowsThePublisher(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		errs := map[string]error{"down": errors.New("no answer"), "large": broker.Refused.Errorf("too large")}
		b := open(t, publishing(func(_ string, msg *message.Message) error { return errs[msg.UUID] }),
			newServer().newSubscriber, pubsub.Config{})

		for _, uuid := range []string{"down", "good", "large", "down"} {
			results(t.Context(), b, uuid)
			if err := b.Ready(); (err != nil) != (uuid == "down") || err != nil && !strings.Contains(err.Error(), "no answer") {
				t.Errorf("after the message %q, Ready returns %v", uuid, err)
			}
		}

		time.Sleep(2 * time.Minute)
		testkit.Must(t, b.Ready()) // an instance that sends nothing more must not stay unready
	})
}

func TestTopicIsCreatedOnceAndAfterAFailure(t *testing.T) {
	var creating, sending error
	created := 0
	b := open(t, publishing(func(string, *message.Message) error { return sending }), newServer().newSubscriber,
		pubsub.Config{CreateTopic: func(context.Context, string) error { created++; return creating }})

	for i, step := range []struct {
		creating, sending error
		want              broker.Result
		created           int
	}{
		{errors.New("no answer"), nil, broker.NotSent, 1},
		{broker.Refused.Errorf("bad name"), nil, broker.Refused, 2},
		{nil, nil, broker.Confirmed, 3},
		{nil, errors.New("no such topic"), broker.Unknown, 3},
		{nil, nil, broker.Confirmed, 4},
	} {
		creating, sending = step.creating, step.sending
		if got := results(t.Context(), b, "1")[0]; got != step.want || created != step.created {
			t.Errorf("step %d: %s after %d calls of CreateTopic, want %s after %d", i, got, created, step.want, step.created)
		}
	}
}

func TestNoMessageOvertakesOneWhoseConnectionBroke(t *testing.T) {
	var arrived []string
	target := publishing(func(_ string, msg *message.Message) error {
		if msg.UUID == "2" {
			return io.ErrUnexpectedEOF
		}
		arrived = append(arrived, msg.UUID)
		return nil
	})

	for name, p := range map[string]broker.Publisher{
		"pubsub": open(t, target, newServer().newSubscriber, pubsub.Config{}).ToTopics(),
		"Trust":  middleware.Trust(target),
	} {
		arrived = nil
		errs := p.PublishEach(t.Context(), "orders",
			message.NewMessage("1", nil), message.NewMessage("2", nil), message.NewMessage("3", nil))

		if len(arrived) != 1 || broker.ResultOf(errs[1]) != broker.Unknown || broker.ResultOf(errs[2]) != broker.NotSent {
			t.Errorf("%s: %q have arrived, with the results %v", name, arrived, errs)
		}
		if !letter.HoldsTopic(errs[1]) {
			t.Errorf("%s: the relay would send later events of the topic", name)
		}
	}
}
