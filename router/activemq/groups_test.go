package activemq_test

import (
	"context"
	"fmt"
	"strconv"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAGroupKeepsItsOrderAcrossInstancesWhileOthersRun(t *testing.T) {
	onBothVersions(t, func(t *testing.T, on server) {
		const length = 10
		java, queue := jms.New(t, on.openWire), testkit.Name(t)
		var sent []jms.Message
		for _, group := range []string{"a", "b"} {
			for n := range length {
				properties := map[string]any{"JMSXGroupID": group}
				sent = append(sent, jms.Message{Kind: jms.Text, Body: group + strconv.Itoa(n), Properties: properties})
			}
		}
		java.SendAll("queue://"+queue, sent)

		c := broker.SubscriberConfig{Concurrency: 8}
		first := connect(t, on.url+"?groups=true", activemq.Config{})
		messages, err := trySubscribe(t, first, queue, c)
		testkit.Must(t, err)
		next := func() *message.Message { // leaves a0 unacknowledged
			msg := <-messages
			if string(msg.Payload) == "a0" {
				msg = <-messages
			}
			msg.Ack()
			return msg
		}
		expect := func(want string) {
			t.Helper()
			if got := string(next().Payload); got != want {
				t.Fatalf("got %s, want %s", got, want)
			}
		}

		for n := range length {
			expect(fmt.Sprint("b", n))
		}
		java.Send("queue://"+queue, jms.Message{Kind: jms.Text, Body: "no group"})
		expect("no group")
		waitForCount(t, first, queue, length)

		next = subscribe(t, connect(t, on.url, activemq.Config{Groups: true}), queue, c)
		testkit.Must(t, first.Close())
		for n := range length {
			expect(fmt.Sprint("a", n))
		}
	})
}

func TestTheRecordKeyOfAnEventIsItsJMSXGroupID(t *testing.T) {
	onBothVersions(t, func(t *testing.T, on server) {
		for parameters, ofGroup := range map[string]any{"": nil, "?groups=true": "other"} {
			s := shopOn(t, on, parameters, service.Config{})
			s.start()
			expect := func(topic service.Topic[order], want any) {
				t.Helper()
				testkit.Must(t, s.InTx(t.Context(), func(ctx context.Context) error {
					return topic.Publish(ctx, s.App, order{Item: "lamp"})
				}))

				if got, ok := s.java.Receive("queue://"+s.name, "", patience); !ok || got.Properties["JMSXGroupID"] != want {
					t.Errorf("with %q, Java got %+v, want the group %v", parameters, got, want)
				}
			}

			item := func(o order) string { return o.Item }
			other := func(order) string { return "other" }
			expect(service.Topic[order]{Name: s.name, Group: other, RecordKey: item}, "lamp")
			expect(service.Topic[order]{Name: s.name, Group: other}, ofGroup)
		}
	})
}
