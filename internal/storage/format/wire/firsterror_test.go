package wire_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

type textHeaders map[string]string

func (h textHeaders) Header(name string) (any, bool) {
	value, ok := h[name]
	return value, ok
}

func TestTheFirstErrorOutlastsRetryQueues(t *testing.T) {
	for _, c := range []struct {
		runs        []string // "wait" is no attempt
		want, other string
	}{
		{[]string{"away", "away", "away"}, "", ""},
		{[]string{"away", "booked", "away"}, "", "booked"},
		{[]string{"away", "wait", "away"}, "", ""},
		{[]string{"away for 3s", "away for 4s", "booked", "refused", "away for 3s"}, "", "booked"},
		{[]string{"booked", "away", "refused"}, "booked", "away"},
		{[]string{"booked", "booked", "wait", "away"}, "booked", ""},
		{[]string{"wait", "booked", "away"}, "booked", ""},
	} {
		headers := textHeaders{}
		for i, text := range c.runs {
			f := wire.Before(headers)
			f.LastError = errors.New(text)
			if text != "wait" {
				f.Attempts++
				f.NoteError(f.LastError)
			}
			if i == len(c.runs)-1 {
				f.Reason = fmt.Errorf("gave up: %w", f.LastError)
				f.LastError = nil
			}
			f.Write(headers)
		}

		if got := headers[wire.HeaderFirstError]; got != c.want {
			t.Errorf("%q: the first error is %q, want %q", c.runs, got, c.want)
		}
		if got := headers[wire.HeaderOtherError]; got != c.other {
			t.Errorf("%q: the other error is %q, want %q", c.runs, got, c.other)
		}
	}
}
