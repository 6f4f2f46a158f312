package dlq_test

import (
	"context"
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestAnUnstorableLetterGoesBackUnlessItsCopyIsConfirmed(t *testing.T) {
	t.Parallel()
	r, _ := newFaultyRig(t)
	msg := r.died("k", "body", map[string]any{wire.HeaderQueue: "no\x00queue"})
	stopped, stop := context.WithCancel(msg.Context())
	stop() // skips the pause after a failure
	msg.SetContext(stopped)

	for _, cause := range []error{
		context.DeadlineExceeded, context.Canceled,
		broker.Unknown.Errorf("no confirm"), broker.NotSent.Errorf("down"), broker.Refused.Errorf("no queue"),
	} {
		aside := &publisher{answer: func(string, *message.Message) error { return cause }}
		collect := r.letters.Collector(dlq.CollectorConfig{Unstorable: aside})
		if err := collect(msg); !errors.Is(err, cause) {
			t.Errorf("the result is %v, want %v", err, cause)
		}
	}
}
