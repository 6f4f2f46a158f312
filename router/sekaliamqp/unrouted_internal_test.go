package sekaliamqp

import (
	"log/slog"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"

	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestATopicThatLosesItsQueueAgainGetsTheWholeWaitAgain(t *testing.T) {
	u := newUnrouted(amqp.Config{}, slog.New(slog.DiscardHandler))
	began := time.Now()
	isKept := func(after time.Duration, result error) bool {
		errs := []error{result}
		u.dropOverdue([]string{"orders"}, errs, began.Add(after))

		return errs[0] != nil
	}

	if !isKept(0, rabbit.ErrUnroutable) {
		t.Error("an event does not wait for the first queue of its topic")
	}
	isKept(time.Second, nil) // the topic has a queue

	if !isKept(time.Hour, rabbit.ErrUnroutable) || !isKept(time.Hour+queueWait-time.Second, rabbit.ErrUnroutable) {
		t.Error("an event does not wait for a queue that was deleted an hour later")
	}
}
