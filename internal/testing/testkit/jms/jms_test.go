package jms_test

import (
	"maps"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
)

func TestEachKindArrivesAsItWasSent(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	properties := map[string]any{
		"string": "ü:\n", "int": 1 << 30, "long": int64(1<<62 + 1), "short": int16(-3), "byte": int8(-4),
		"float": float32(0.1), "double": 1e-300, "boolean": true,
	}
	entries := map[string]any{
		"char": jms.Char('é'), "bytes": []byte{0, 255}, "null": nil,
		"nested": map[string]any{"list": []any{"a", 1, nil}},
	}
	maps.Copy(entries, properties)
	properties["JMSXGroupID"] = "group"

	for name, m := range map[string]jms.Message{
		"text":       {Kind: jms.Text, Body: "ü\n\x00😀", Type: "Placed", CorrelationID: "c", ReplyTo: "topic://replies"},
		"null text":  {Kind: jms.Text, NonPersistent: true},
		"compressed": {Kind: jms.Text, Body: strings.Repeat("a", 1000), Compress: true},
		"bytes":      {Kind: jms.Bytes, Body: []byte{0, 1, 255}},
		"map":        {Kind: jms.Map, Body: entries},
		"stream":     {Kind: jms.Stream, Body: []any{"a", int64(1), jms.Char('c'), nil, []byte{1}}},
		"order":      {Kind: jms.Object, Body: jms.Order{ID: "7"}},
		"string":     {Kind: jms.Object, Body: "seven"},
		"empty":      {Kind: jms.Empty},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			java := jms.New(t, testkit.ActiveMQOpenWireURL(t))
			queue := "queue://" + testkit.Name(t)
			m.Properties, m.Priority = properties, 7
			m.ID = java.Send(queue, m)

			if got := java.Browse(queue, "", time.Minute); !reflect.DeepEqual(got, []jms.Message{m}) {
				t.Errorf("browsed\n%#v, want\n%#v", got, m)
			}
			if got, _ := java.Receive(queue, "", time.Minute); !reflect.DeepEqual(got, m) {
				t.Errorf("received\n%#v, want\n%#v", got, m)
			}
			if got, ok := java.Receive(queue, "", 0); ok {
				t.Errorf("received again: %#v", got)
			}
		})
	}
}

func TestSelectorLeavesTheOtherMessages(t *testing.T) {
	t.Parallel()
	java := jms.New(t, testkit.ActiveMQOpenWireURL(t))
	queue := "queue://" + testkit.Name(t)
	ids := java.SendAll(queue, []jms.Message{
		{Kind: jms.Empty, Properties: map[string]any{"n": 1}},
		{Kind: jms.Empty, Properties: map[string]any{"n": 2}, TimeToLive: time.Hour},
	})

	got, _ := java.Receive(queue, "n > 1", time.Minute)
	if got.ID != ids[1] || time.Until(time.UnixMilli(got.Expiration)).Round(time.Hour) != time.Hour {
		t.Errorf("received %+v, want %s, which expires in an hour", got, ids[1])
	}
	if left := java.Browse(queue, "", 0); len(left) != 1 || left[0].ID != ids[0] || left[0].Redelivered {
		t.Errorf("left %+v, want %s untouched", left, ids[0])
	}
}

func TestSubscriberOfATopicReceives(t *testing.T) {
	t.Parallel()
	java := jms.New(t, testkit.ActiveMQOpenWireURL(t))
	topic := "topic://" + testkit.Name(t)
	receive := java.Subscribe(topic, "")
	id := java.Send(topic, jms.Message{Kind: jms.Text, Body: "hello"})
	if got, _ := receive(time.Minute); got.ID != id || got.Body != "hello" {
		t.Errorf("received %+v, want %s", got, id)
	}
}
