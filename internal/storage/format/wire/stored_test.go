package wire_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestKeysAndReasonsKeepTheirReleasedBytes(t *testing.T) {
	for i, tt := range []struct{ got, want any }{
		{wire.StoredKey("a"), "a"},
		{wire.StoredKey("\n"), "sha256:01ba4719c80b6fe911b091a7c05124b64eeece964e09c058ef8f9805daca546b"},
		{wire.PlaceSuffix(`a"b`, 7), ` (number 7 of group "a\"b")`},
		{fmt.Sprintln(wire.ParsePlace(`failed (number 7 of group "a\"b")`)), "a\"b 7 true\n"},
		{fmt.Sprintln(wire.ParsePlace("failed")), " 0 false\n"},
		{wire.RedrivePrefix("a"), "a#redrive-"},
		{wire.HasRedriveMark("a#redrive-1/b"), true},
		{wire.HasRedriveSuffix("a#redrive-1/b"), false},
		{wire.HasRedriveSuffix("a#redrive-1-2"), true},
		{wire.TrimRedriveSuffix("a#redrive-1#redrive-2"), "a#redrive-1"},
		{wire.BaseKey("a#redrive-1#redrive-2"), "a"},
	} {
		if tt.got != tt.want {
			t.Errorf("case %d: got %#v, want %#v", i, tt.got, tt.want)
		}
	}
}
