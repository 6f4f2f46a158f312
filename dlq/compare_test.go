package dlq_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestLettersAreComparedByValueAndType(t *testing.T) {
	each(t, func(r *rig) {
		const body = `{"a":1,"b":2}`
		typed := func(kind, body string) *message.Message {
			msg := r.died("k", body)
			d, _ := inbound.AMQPOf(msg.Context())
			d.Properties.Type = kind
			return msg
		}

		paid, cancelled := r.store(typed("paid", body)), r.store(typed("cancelled", body))
		r.store(typed("paid", body), typed("cancelled", body))
		if n := r.count(dlq.Filter{}); n != 2 {
			r.Fatalf("two copies each of two types are %d letters", n)
		}

		c := inbox.Claim{Consumer: queue, Key: "k"}
		c.Fingerprint, c.Content = inbox.Fingerprints(paidEvent(body))
		_, err := r.box.Do(r.Context(), c, func(context.Context) error { return nil })
		r.must(err)

		r.verdict(paid.ID, dlq.Processed, "same content")
		r.verdict(cancelled.ID, dlq.Conflict, "another message type")
		r.verdict(r.store(typed("paid", `{"b": 2.0, "a": 1}`)).ID, dlq.Processed, "same content")
		r.verdict(r.store(typed("paid", `{"a":1,"b":3}`)).ID, dlq.Conflict, "other content")

		r.process("old", body)
		custom := map[string]any{wire.HeaderFingerprint: fmt.Sprintf("%x", inbox.Fingerprint([]byte("custom")))}
		r.verdict(r.store(r.died("old", body, custom)).ID, dlq.Processed, "same content")
	})
}

type paidEvent string

func (paidEvent) MessageID() string { return "" }
func (e paidEvent) Body() []byte    { return []byte(e) }

func (paidEvent) Header(name string) (any, bool) {
	return "paid", name == "amqp-type"
}
