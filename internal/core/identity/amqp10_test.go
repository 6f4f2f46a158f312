package identity

import "testing"

var amqpValues = map[string]string{
	"\x00Sw\xa1\x02hi":                                 "hi",
	"\x00Sw\xb0\x00\x00\x00\x02hi":                     "hi",
	"\x00\x80\x00\x00\x00\x00\x00\x00\x00w\xa3\x02hi":  "hi",
	"\x00\xa3\x11amqp:amqp-value:*\xa1\x02hi":          "hi",
	"\x00Su\xa0\x01h\x00Su\xa0\x01i\x00Sx\xc1\x01\x00": "hi",
	"\x00Sw\x40": "",
}

func TestEachEncodingOfAnAMQPValueIsRead(t *testing.T) {
	for body, want := range amqpValues {
		if got, ok, err := AMQPValue(AMQP10Type, []byte(body)); !ok || string(got) != want {
			t.Errorf("%q: %q, %v, want %q", body, got, err, want)
		}
	}

	for _, body := range []string{"\x00", "\x00Sw\xb1\xff\xff\xff\xffhi", "\x00Sw\xa1\x01hi", "\x00Sv\x45", "\x00Sw\x54\x07"} {
		if got, ok, err := AMQPValue(AMQP10Type, []byte(body)); ok || err == nil {
			t.Errorf("%q was read as %q", body, got)
		}
	}
}

func FuzzAMQPValue(f *testing.F) {
	for body := range amqpValues {
		f.Add([]byte(body))
	}

	f.Fuzz(func(t *testing.T, body []byte) {
		if value, ok, err := AMQPValue(AMQP10Type, body); ok && (err != nil || len(value) >= len(body)) {
			t.Errorf("read %q, %v", value, err)
		}
	})
}
