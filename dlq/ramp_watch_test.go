package dlq_test

import (
	"context"
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// deadLetterQueue is a subscriber that delivers its letters one at a time, or refuses to subscribe.
type deadLetterQueue struct {
	letters chan *message.Message
	refusal error
}

// Subscribe implements message.Subscriber.
func (q deadLetterQueue) Subscribe(ctx context.Context, _ string) (<-chan *message.Message, error) {
	if q.refusal != nil {
		return nil, q.refusal
	}

	deliveries := make(chan *message.Message)
	go func() {
		defer close(deliveries)
		for ctx.Err() == nil {
			select {
			case msg := <-q.letters:
				deliver(ctx, msg, deliveries)
			case <-ctx.Done():
			}
		}
	}()

	return deliveries, nil
}

// Close implements message.Subscriber.
func (deadLetterQueue) Close() error { return nil }

func deliver(ctx context.Context, msg *message.Message, to chan<- *message.Message) {
	select {
	case to <- msg:
	case <-ctx.Done():
	}
}

func TestARampCollectsTheLettersThatComeBack(t *testing.T) {
	t.Parallel()
	const firstStep = 10
	r := newRig(t, databases[3], dlq.Config{})
	r.fill(firstStep + 1)

	dead := deadLetterQueue{letters: make(chan *message.Message, firstStep+1)}
	r.pub.after = func(_ string, m *message.Message) { dead.letters <- r.again(m, m.Metadata["event_id"]) }
	c := ramp()
	c.DeadLetters = dead

	ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
	defer cancel()
	run, err := r.letters.Redrive(ctx, r.pub, c)
	if !errors.Is(err, dlq.ErrPaused) || run.Sent != firstStep || run.Back != firstStep {
		t.Errorf("the ramp has ended with %+v: %v", run.Counts, err)
	}
}

func TestARampSendsNothingIfItCannotReadTheDeadLetterQueue(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.fill(1)
	r.pub.after = r.fixed

	refusal := errors.New("access refused")
	c := ramp()
	c.DeadLetters = deadLetterQueue{refusal: refusal}

	_, err := r.letters.Redrive(t.Context(), r.pub, c)
	if sent := r.pub.take(); !errors.Is(err, refusal) || len(sent) > 0 {
		t.Errorf("the ramp has sent %d letters, and ended with %v", len(sent), err)
	}
}
