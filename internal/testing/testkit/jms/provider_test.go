package jms

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestEachKindComesBackFromArtemisAndActiveMQ6(t *testing.T) {
	t.Parallel()
	for _, broker := range []string{testkit.ArtemisURL(t), testkit.ActiveMQ6OpenWireURL(t)} {
		java, queue := New(t, broker), "queue://"+testkit.Name(t)
		for kind, body := range map[Kind]any{
			Text: "a", Bytes: []byte{0}, Map: map[string]any{"c": Char('c')}, Stream: []any{1}, Object: Order{"7"}, Empty: nil,
		} {
			id := java.Send(queue, Message{Kind: kind, Body: body, ReplyTo: "topic://replies"})
			got, _ := java.Receive(queue, "", time.Minute)
			if got.ID != id || got.Kind != kind || got.ReplyTo != "topic://replies" || !reflect.DeepEqual(got.Body, body) {
				t.Errorf("the %s message %s came back as %+v", kind, id, got)
			}
		}
	}
}

func TestAnArtemisUserHasOnlyItsRights(t *testing.T) {
	t.Parallel()
	broker, queue := testkit.ArtemisURL(t), testkit.Name(t)
	testkit.ManageArtemis(t, broker, "broker", "createQueue", queue, queue, true, "ANYCAST")
	java := New(t, testkit.ArtemisUser(t, broker, map[string][]string{queue: {"send"}}))

	java.Send(queue, Message{Kind: Empty})
	if n := testkit.ManageArtemis(t, broker, "queue."+queue, "countMessages"); n != "1" {
		t.Errorf("the queue has %s messages, want 1", n)
	}

	r := request{Verb: "receive", Destination: queue, Broker: "tcp://" + java.broker.Host, User: java.broker.User.Username()}
	r.Password, _ = java.broker.User.Password()
	if _, err := java.jvm.call(r); err == nil || !strings.Contains(err.Error(), "CONSUME") {
		t.Errorf("receive without the right: %v", err)
	}
	testkit.ManageArtemis(t, broker, "broker", "destroyQueue", queue, true)
}
