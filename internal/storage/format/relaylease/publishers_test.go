package relaylease_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
)

func TestTheBytesOfPublishersNeverChange(t *testing.T) {
	const stored = "id=1&publishers=.ca978112.3e23e816.&service=&yielded=1"
	both := relaylease.PublishersOf([]string{"b", "a"})
	got := relaylease.Holder{ID: "1", Publishers: both, Yielded: true}.Encode()
	if got != stored || relaylease.ParseHolder(stored).Encode() != stored {
		t.Errorf("the holder is %s, want %s", got, stored)
	}

	one := relaylease.PublishersOf([]string{"b"})
	none := relaylease.PublishersOf(nil)
	for pair, want := range map[[2]relaylease.Publishers]bool{
		{one, both}: true, {none, one}: true, {both, one}: false, {one, none}: false, {"", one}: false, {none, ""}: false,
	} {
		if got := pair[0].LacksAny(pair[1]); got != want {
			t.Errorf("%q lacks any of %q: %t", pair[0], pair[1], got)
		}
	}
}
