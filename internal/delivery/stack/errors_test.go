package stack_test

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
)

type lamp struct{ watts int }

func (l *lamp) dim() { l.watts /= 2 }

func TestALetterHasItsFirstErrorAndThePlaceOfItsPanic(t *testing.T) {
	w := newWorld(t)
	var attempts atomic.Int64
	w.handle(w.stack(stack.Options{MaxAttempts: 3}), func(*message.Message) error {
		switch attempts.Add(1) {
		case 1:
			return errors.New("the courier may have booked it")
		case 2:
			return errors.New("the courier is unavailable")
		}
		var missing *lamp
		missing.dim()
		return nil
	})
	w.run()
	w.publish("k")
	w.until("a dead letter", func() bool { return len(w.letters) > 0 })

	headers := w.letters[0].Metadata
	if first := headers["sekali-first-error"]; !strings.HasSuffix(first, "the courier may have booked it") {
		t.Errorf("the first error is %q", first)
	}
	if last := headers["sekali-reason"]; !strings.Contains(last, "(in stack_test.(*lamp).dim, errors_test.go:") {
		t.Errorf("the last error is %q", last)
	}
}
