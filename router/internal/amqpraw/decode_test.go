package amqpraw

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/Azure/go-amqp"
)

// withValue returns a message with the ID "7" and an encoded body.
func withValue(value string) []byte {
	return []byte("\x00\x53\x73\xC0\x04\x01\xA1\x017\x00\x53\x77" + value)
}

// bodies maps encodings to their values. A body without a value cannot be decoded.
var bodies = map[string]string{
	"\xC1\x09\x02\xA1\x01a\x73\x00\x00\x00\xE4":                            "map[a:ä]",
	"\xD0\x00\x00\x00\x0C\x00\x00\x00\x01\xC0\x06\x01\x73\x00\x00\x20\xAC": "[[€]]",

	"\x73\x00\x00\xD8\x00":             "", // half of a surrogate pair
	"\x74\x00\x00\x00\x01":             "", // a decimal
	"\xC1\x06\x02\x00\x53\x01\x45\x40": "", // a described list as a key
	"\xB1\xFF\xFF\xFF\xFF":             "",
}

func TestABodyIsDecodedOrKept(t *testing.T) {
	for body, want := range bodies {
		encoded := withValue(body)
		m := Decode(&amqp.Message{Data: [][]byte{encoded[:5], encoded[5:]}})
		if m.Properties.MessageID != "7" || m.Partial != (want == "") || !m.Partial && fmt.Sprint(m.Value) != want ||
			!bytes.Equal(m.Encoded, encoded) {
			t.Errorf("%x is %+v, want %q", body, m, want)
		}
	}
}

func FuzzReplacingCharsKeepsOneValue(f *testing.F) {
	for body := range bodies {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if value, _, ok := cut(b); ok {
			if _, rest, ok := cut(appendWithoutChars(nil, value, maxDepth)); !ok || len(rest) > 0 {
				t.Errorf("%x is no longer one value", value)
			}
		}
	})
}
