package mill

import (
	"context"
	"math/rand/v2"
	"net/url"
	"reflect"
	"testing"
	"time"
)

type (
	numberKey int
	textKey   string
	emptyKey  struct{}
)

func recorded(key, value any) string {
	r := laneRecorder{Context: context.WithValue(context.Background(), key, value), read: url.Values{}}
	r.Value(key)

	return r.read.Encode()
}

func TestAStoredLaneValueKeepsItsTypeAndAnswersOnlyItsKey(t *testing.T) {
	source := rand.NewChaCha8([32]byte{1})
	random := rand.New(source)
	keys := []any{numberKey(1), numberKey(2), 1, textKey("1"), textKey("a&b=c"), "1", emptyKey{}}

	for range 50 {
		raw := make([]byte, random.IntN(20))
		_, _ = source.Read(raw)
		own := keys[random.IntN(len(keys))]

		for _, value := range []any{
			raw, string(raw), []byte(nil), false, -random.Int(), random.Int32(), random.Int64(), random.Uint64(),
			time.Unix(0, random.Int64()).UTC(),
		} {
			stored := parseLaneValues(recorded(own, value))
			for _, key := range keys {
				got := stored.Value(key)
				if key == own && !reflect.DeepEqual(got, value) || key != own && got != nil {
					t.Fatalf("%#v under %#v: %#v under %#v", value, own, got, key)
				}
			}
		}
	}
}

func TestTheStoredFormOfLaneValues(t *testing.T) {
	if got := recorded(numberKey(4), []byte("ada")); got != "mill.numberKey%284%29=bytes%3Aada" {
		t.Errorf("stored as %q", got)
	}
	if got := recorded(new(int), "ada") + recorded(emptyKey{}, textKey("ada")); got != "" {
		t.Errorf("a pointer's value or a named type is stored as %q", got)
	}

	for _, damaged := range []string{"%", "mill.emptyKey()=int32:x", "mill.emptyKey()=future:1", "=string:x"} {
		values := parseLaneValues(damaged)
		if values.Value(emptyKey{}) != nil || values.Value(new(int)) != nil {
			t.Errorf("%q has a value", damaged)
		}
	}
}
