package letter_test

import (
	"maps"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestHeadersOfOneDeliveryAreNotSentAgain(t *testing.T) {
	at := time.Date(2026, 7, 1, 10, 0, 0, 0, time.UTC)
	d := &inbound.AMQP{
		Queue: "orders",
		Properties: inbound.Properties{
			MessageID: "m1", UserID: "alice", Expiration: "60000", ContentType: "text/plain", Priority: 3, Timestamp: at,
		},
		Headers: map[string]any{
			"x-death": []any{
				map[string]any{"reason": "expired", "queue": "orders.retry.5s", "count": int64(2), "time": at, "routing-keys": []any{"k"}},
				map[string]any{"reason": "rejected", "queue": "odd \"name\"", "count": int64(1), "time": at},
				"not a table",
			},
			"x-first-death-queue": "orders.retry.5s", "x-last-death-reason": "expired", "x-delivery-count": int64(4),
			"CC": []any{"copy"}, "BCC": []any{"blind"}, "_watermill_amqp_redelivered": "true",
			"x-own": int64(1), "list": []any{int32(1), nil}, "table": map[string]any{"a": true},
			"sekali-attempt": "2", "sekali-number": int64(7), "sekali-gone": "x", "sekali-list": []any{"kept"},
		},
		Body: []byte("body"),
	}
	before := maps.Clone(d.Headers)
	props, headers := letter.Outgoing(d, map[string]string{"sekali-attempt": "3", "sekali-number": "7", "sekali-new": "n", "other": "metadata"})

	want := map[string]any{
		"x-own": int64(1), "list": []any{int32(1), nil}, "table": map[string]any{"a": true},
		"sekali-attempt": "3", "sekali-number": int64(7), "sekali-new": "n", "sekali-list": []any{"kept"},
		wire.HeaderUserID: "alice", wire.HeaderExpiration: "60000",
		wire.HeaderHistory: "2026-07-01T10:00:00Z expired \"orders.retry.5s\" 2\n2026-07-01T10:00:00Z rejected \"odd \\\"name\\\"\" 1\n",
	}
	if !reflect.DeepEqual(headers, want) {
		t.Errorf("headers:\n got %v\nwant %v", headers, want)
	}
	wantProps := d.Properties
	wantProps.UserID, wantProps.Expiration = "", ""
	if props != wantProps {
		t.Errorf("properties: got %+v, want %+v", props, wantProps)
	}
	if !reflect.DeepEqual(d.Headers, before) || d.Properties.UserID != "alice" {
		t.Error("the delivery was changed")
	}
}

func TestHistoryIsLimited(t *testing.T) {
	old := strings.Repeat("2026-01-01T00:00:00Z expired \"q\" 1\n", 200)
	d := &inbound.AMQP{Headers: map[string]any{
		"x-death":          []any{map[string]any{"reason": "newest", "queue": "q", "count": int64(1), "time": time.Time{}}},
		wire.HeaderHistory: old,
	}}
	_, headers := letter.Outgoing(d, map[string]string{wire.HeaderHistory: old})
	got, _ := headers[wire.HeaderHistory].(string)
	if !strings.Contains(strings.SplitN(got, "\n", 2)[0], "newest") || len(got) > wire.MaxHistory || !strings.HasSuffix(got, "\n") {
		t.Errorf("history of %d bytes begins %.60q", len(got), got)
	}
}

func TestTextOfEachHeaderType(t *testing.T) {
	for _, c := range []struct {
		value any
		want  string
		ok    bool
	}{
		{"s", "s", true}, {[]byte{0xff}, "\xff", true}, {true, "true", true},
		{int8(-8), "-8", true}, {uint8(255), "255", true}, {int16(-16), "-16", true}, {uint16(65535), "65535", true},
		{int32(-32), "-32", true}, {uint32(4294967295), "4294967295", true}, {int64(1) << 62, "4611686018427387904", true},
		{float32(0.1), "0.1", true}, {0.1, "0.1", true},
		{time.Unix(1782900000, 0), "2026-07-01T10:00:00Z", true},
		{inbound.Decimal{Scale: 2, Value: 12345}, "123.45", true}, {inbound.Decimal{Scale: 3, Value: -5}, "-0.005", true}, {inbound.Decimal{Value: 7}, "7", true},
		{nil, "", false}, {[]any{1}, "", false}, {map[string]any{}, "", false},
	} {
		if got, ok := letter.Text(c.value); got != c.want || ok != c.ok {
			t.Errorf("%T %v: got %q, %v", c.value, c.value, got, ok)
		}
	}
}

func TestOriginIsTheFirstQueue(t *testing.T) {
	d := &inbound.AMQP{Queue: "q", Exchange: "e", RoutingKey: "k"}
	if q, e, k := d.Origin(); q != "q" || e != "e" || k != "k" {
		t.Errorf("first delivery: %q %q %q", q, e, k)
	}
	d = &inbound.AMQP{Queue: "q", RoutingKey: "q", Headers: map[string]any{
		wire.HeaderQueue: "q", wire.HeaderExchange: "e", wire.HeaderRoutingKey: "k",
	}}
	if q, e, k := d.Origin(); q != "q" || e != "e" || k != "k" {
		t.Errorf("after a retry: %q %q %q", q, e, k)
	}
}
