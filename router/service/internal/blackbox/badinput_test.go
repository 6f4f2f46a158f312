package blackbox

import (
	"context"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// Every message is either processed once under its key, or becomes a dead letter with a
// reason. None is lost or handled again and again.
func TestBadInput(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	calls := make(chan string, 1000)
	stop := r.start(r.store(8), service.Config{Concurrency: 8}, func(ctx context.Context, body []byte) error {
		claim, _ := inbox.Current(ctx)
		calls <- claim.Key
		return effect(ctx, body)
	})
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	long := strings.Repeat("m", 255)
	nested := amqp.Table{"a": amqp.Table{"b": []any{int32(1), "x", nil}}}
	death := []any{amqp.Table{"queue": "other", "reason": "rejected", "count": int64(3), "time": at, "exchange": "", "routing-keys": []any{"other"}}}
	cases := []struct {
		name string
		sent amqp.Publishing
		key  string // empty for a dead letter
		why  string
	}{
		{"no headers at all, no message-id", amqp.Publishing{}, "", "event_id is absent"},
		{"no key", amqp.Publishing{Headers: amqp.Table{"other": "x"}}, "", "message-id is absent"},
		{"empty key", amqp.Publishing{Headers: amqp.Table{"event_id": ""}}, "", "event_id is blank"},
		{"key of spaces and tabs", amqp.Publishing{Headers: amqp.Table{"event_id": " \t "}}, "", "event_id is blank"},
		{"nil key", amqp.Publishing{Headers: amqp.Table{"event_id": nil}}, "", "no text form"},
		{"table as key", amqp.Publishing{Headers: amqp.Table{"event_id": nested}}, "", "no text form"},
		{"array as key", amqp.Publishing{Headers: amqp.Table{"event_id": []any{"a", int32(1)}}}, "", "no text form"},
		{"blank key, then message-id", amqp.Publishing{Headers: amqp.Table{"event_id": " "}, MessageId: "id-blank"}, "id-blank", ""},
		{"nil key, then message-id", amqp.Publishing{Headers: amqp.Table{"event_id": nil}, MessageId: "id-nil"}, "id-nil", ""},
		{"no headers, message-id", amqp.Publishing{MessageId: "id-alone"}, "id-alone", ""},
		{"int key", amqp.Publishing{Headers: amqp.Table{"event_id": int64(4711)}}, "4711", ""},
		{"bool key", amqp.Publishing{Headers: amqp.Table{"event_id": true}}, "true", ""},
		{"time key", amqp.Publishing{Headers: amqp.Table{"event_id": at}}, "2026-01-02T03:04:05Z", ""},
		{"other headers of every type", amqp.Publishing{Headers: amqp.Table{
			"event_id": "all-types", "int": int32(1), "long": int64(2), "float": 1.5, "bool": false, "nil": nil, "time": at,
			"bytes": []byte{0, 255}, "decimal": amqp.Decimal{Scale: 2, Value: 12345}, "table": nested, "array": []any{int32(1), nil}, "x-death": death,
		}}, "all-types", ""},
		{"Watermill's UUID is an int", amqp.Publishing{Headers: amqp.Table{rabbit.UUIDHeader: int32(5), "event_id": "uuid-int"}}, "uuid-int", ""},
		{"Watermill's UUID is a table and nothing else names it", amqp.Publishing{Headers: amqp.Table{rabbit.UUIDHeader: nested}}, "", "message-id is absent"},
		{"empty body", amqp.Publishing{Headers: amqp.Table{"event_id": "empty-body"}}, "empty-body", ""},
		{"message-id of 255 bytes", amqp.Publishing{MessageId: long}, inbox.StoredKey(long), ""},
		{"key with a NUL", amqp.Publishing{Headers: amqp.Table{"event_id": "nul\x00"}}, inbox.StoredKey("nul\x00"), ""},
		{"key that is no UTF-8", amqp.Publishing{Headers: amqp.Table{"event_id": "\xff\xfe"}}, inbox.StoredKey("\xff\xfe"), ""},
	}
	letters, processed := map[string]string{}, map[string]bool{}
	for _, c := range cases {
		c.sent.Type = c.name // finds its letter
		if c.name != "empty body" {
			c.sent.Body = []byte(c.name)
		}
		if c.key == "" {
			letters[c.name] = c.why
		} else {
			processed[c.key] = true
		}
		r.send(c.sent)
	}
	want := len(letters)
	for _, letter := range r.letters(want) {
		d := letter.Message
		why, ok := letters[d.Properties.Type]
		if !ok {
			t.Errorf("dead letter of %q, which should have been processed: %v", d.Properties.Type, letter.Error)
			continue
		}
		delete(letters, d.Properties.Type)
		r.says(letter.Error, why, "no idempotency key")
		if string(d.Body) != d.Properties.Type {
			t.Errorf("the dead letter of %q has the body %q", d.Properties.Type, d.Body)
		}
	}
	r.eventually("all others are processed", func() bool { return r.of(inbox.Processed) == len(processed) })
	stop()
	close(calls)
	for key := range calls {
		if !processed[key] {
			t.Errorf("the handler was called with the key %q, which is unknown or came twice", key)
		}
		delete(processed, key)
	}
	if len(letters) > 0 || len(processed) > 0 {
		t.Errorf("missing dead letters %v, not processed %v", letters, processed)
	}
	if r.total() != len(cases)-want {
		t.Errorf("%d runs of %d messages with a key", r.total(), len(cases)-want)
	}
	r.effects(len(cases) - want)
	r.onlyLetters(want)
	r.emptyQueues()
}
