package replay

import (
	"context"
	"iter"
	"slices"

	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

// Stream returns the messages of a Plan in the order of sending, and sends them when its caller says so.
type Stream struct {
	sender sender
	pace   *Pace
	stop   func()
}

// NewPace returns the counter that the streams of one replay share. It reports to c.Progress.
func NewPace(c Config) *Pace { return &Pace{config: c} }

// Sent returns how many messages were sent.
func (p *Pace) Sent() int64 { return p.sent }

// Stream opens the plan's stream, which must be closed. Each message is looked up again when it is read. If the consumer
// has accounted for it by then, it goes to handled instead.
func (r *Plan) Stream(ctx context.Context, pace *Pace, handled func(*reconcile.Kept)) *Stream {
	needless := func(m *reconcile.Kept) bool {
		if handled != nil && m.State.Accounted() {
			handled(m)
		}
		return !r.sends(m)
	}
	next, stop := iter.Pull2(r.pages(ctx, needless))
	pace.total += r.Planned

	return &Stream{sender: sender{Plan: r, next: next}, pace: pace, stop: stop}
}

// Peek returns the next message, or nil at the end.
func (s *Stream) Peek() (*reconcile.Kept, error) {
	if err := s.sender.fill(); err != nil || len(s.sender.page) == 0 {
		return nil, err
	}

	return s.sender.page[0], nil
}

// Advance moves past the message that Peek has returned.
func (s *Stream) Advance() { s.sender.page = s.sender.page[1:] }

// PlanOneMore counts a message that the caller has found after the plan was made.
func (s *Stream) PlanOneMore() {
	s.sender.Planned++
	s.pace.total++
}

// Send publishes messages in batches, and drops their bodies. Before the first batch, it records the replay in the
// audit log. After an error, some of the messages may have been sent.
func (s *Stream) Send(ctx context.Context, msgs []*reconcile.Kept) error {
	for chunk := range slices.Chunk(msgs, batchRows) {
		if err := s.sender.begin(ctx); err != nil {
			return err
		}
		if _, err := s.sender.publish(ctx, chunk, s.pace); err != nil {
			return err
		}
		s.pace.report(s.sender.Consumer, nil)
	}

	return nil
}

// Close records the end of a replay that has begun. err is what ended it, or nil; the result includes that failure.
func (s *Stream) Close(ctx context.Context, err error) error {
	s.stop()
	return s.sender.end(ctx, err)
}
