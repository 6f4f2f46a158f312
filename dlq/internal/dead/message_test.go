package dead

import (
	"bytes"
	"math"
	"reflect"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// every is a message with every type that AMQP has.
func every() *Message {
	at := time.Date(2026, 7, 1, 10, 0, 0, 0, time.UTC)
	return &Message{
		UUID: "uuid", Exchange: "ex", RoutingKey: "rk",
		Properties: inbound.Properties{
			ContentType: "application/json", ContentEncoding: "gzip", DeliveryMode: 2, Priority: 9, CorrelationID: "c", ReplyTo: "r",
			Expiration: "60000", MessageID: "m\xff", Timestamp: at, Type: "t", UserID: "u", AppID: "a",
		},
		Headers: map[string]any{
			"nil": nil, "true": true, "false": false, "i8": int8(-8), "u8": uint8(200), "i16": int16(-16), "u16": uint16(65535),
			"i32": int32(-32), "u32": uint32(1 << 31), "i64": int64(math.MinInt64), "f32": float32(0.1), "f64": math.Inf(-1),
			"dec": inbound.Decimal{Scale: 3, Value: -12345}, "text": "\x00not \xff UTF-8", "bytes": []byte{0, 255}, "at": at, "early": time.Unix(-1<<40, 0).UTC(),
			"list": []any{int32(1), nil, "x", []any{}, map[string]any{"in": []byte{1}}}, "table": map[string]any{"": map[string]any{}}, "": "no name",
		},
	}
}

func TestEveryHeaderTypeComesBackAsItWas(t *testing.T) {
	t.Parallel()
	e := every()
	b, err := Encode(e)
	if err != nil {
		t.Fatal(err)
	}
	got, err := Decode(b)
	if err != nil || !reflect.DeepEqual(got, e) {
		t.Fatalf("%v\n got %#v\nwant %#v", err, got, e)
	}
	e.Headers["nan"] = math.Float64frombits(0x7ff8000000000abc) // not equal to itself: its bits count
	b, _ = Encode(e)
	got, err = Decode(b)
	if f, ok := got.Headers["nan"].(float64); err != nil || !ok || math.Float64bits(f) != 0x7ff8000000000abc {
		t.Errorf("NaN came back as %v, %v", got.Headers["nan"], err)
	}
}

func TestHeaderTypesThatAMQPDoesNotHaveAreRefused(t *testing.T) {
	t.Parallel()
	deep := any("x")
	for range maxDepth + 2 {
		deep = []any{deep}
	}
	for name, v := range map[string]any{"uint64": uint64(1), "strings": []string{"a"}, "deep": deep, "func": func() {}} {
		if _, err := Encode(&Message{Headers: map[string]any{name: v}}); err == nil {
			t.Errorf("%s was stored", name)
		}
	}
}

func FuzzMessage(f *testing.F) {
	b, _ := Encode(every())
	f.Add(b)
	f.Add([]byte{encodingVersion, 0})
	f.Add(bytes.Repeat([]byte{encodingVersion, tagList, 255}, 9))
	f.Fuzz(func(t *testing.T, b []byte) {
		e, err := Decode(b)
		if err != nil {
			return
		}
		again, err := Encode(e)
		if err != nil {
			t.Fatalf("what was read cannot be written: %v", err)
		}
		twice, err := Decode(again)
		if err != nil {
			t.Fatalf("what was written cannot be read: %v", err)
		}
		// Compare bytes, because NaN is not equal to itself.
		if b, _ := Encode(twice); !bytes.Equal(again, b) {
			t.Fatalf("changed: %x, then %x", again, b)
		}
	})
}
