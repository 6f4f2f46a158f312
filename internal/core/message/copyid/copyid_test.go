package copyid_test

import (
	"context"
	"maps"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func renewed(uuid string) *message.Message {
	msg := message.NewMessage(uuid, nil)
	copyid.Mark(msg)
	copyid.Renew(msg)

	return msg
}

func TestCopyOfACopyGetsTheFirstUUID(t *testing.T) {
	for _, first := range []string{"", "1", "a/b", " \r\n\x00\xff%"} {
		msg := renewed(first)
		second := msg.UUID
		if copyid.Renew(msg); second == first || msg.UUID == second {
			t.Errorf("the UUIDs are %q, %q and %q", first, second, msg.UUID)
		}

		for range 2 { // a transport may wrap another one
			if !copyid.Restore(msg) || msg.UUID != first {
				t.Errorf("got %q, want %q", msg.UUID, first)
			}
		}
	}
}

func TestMarkOfAnotherMessageDoesNotCount(t *testing.T) {
	restored := renewed("1")
	copyid.Restore(restored)

	for _, mark := range []string{renewed("1").Metadata[copyid.Header], restored.Metadata[copyid.Header], "", "2", "2/%"} {
		for _, uuid := range []string{"2", ""} {
			msg := message.NewMessage(uuid, nil)
			msg.Metadata = message.Metadata{copyid.Header: mark, wire.HeaderKey: "stock/1"}
			if copyid.Restore(msg) || msg.UUID != uuid || len(msg.Metadata) > 0 {
				t.Errorf("with the mark %q, message %q became %q with %q", mark, uuid, msg.UUID, msg.Metadata)
			}
		}
	}
}

// A key rule may read the header in which a transport repeats the UUID.
func TestRepeatedUUIDIsRestored(t *testing.T) {
	msg := renewed("1")
	msg.Metadata["Nats-Msg-Id"] = msg.UUID
	msg.SetContext(context.Background())
	broker.SetDelivery(msg, broker.Delivery{Queue: "stock", Headers: map[string]any{"Nats-Msg-Id": msg.UUID, "list": []any{1}}})

	if d, _ := broker.DeliveryOf(msg.Context()); msg.Metadata["Nats-Msg-Id"] != "1" || len(d.Headers) != 1 {
		t.Errorf("the metadata is %q, and the headers are %v", msg.Metadata, d.Headers)
	}
}

func TestOnlyExactRepetitionsShareADistinctUUID(t *testing.T) {
	uuids := make(map[string]bool)
	for range 2 {
		for _, parts := range [][4]string{{"a", "1", "x", "p"}, {"b", "1", "x", "p"}, {"a", "2", "x", "p"}, {"a", "1", "y", "p"}, {"a", "1", "x", "q"}} {
			event := message.NewMessage(parts[1], []byte(parts[3]))
			event.Metadata["note"] = parts[2]
			out := copyid.Distinct(parts[0], event)
			uuids[out.UUID] = true

			if plain := copyid.Plain(out); plain.UUID != event.UUID || !maps.Equal(plain.Metadata, event.Metadata) {
				t.Errorf("%q arrives as %q with %q", parts, plain.UUID, plain.Metadata)
			}
		}
	}
	if len(uuids) != 5 {
		t.Errorf("five events have %d UUIDs", len(uuids))
	}
}
