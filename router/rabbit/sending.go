package rabbit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// sending is one PublishEach.
//
// A channel keeps the order of its messages. So a message goes to another channel only if the broker has received all
// earlier messages of the call.
type sending struct {
	confirmer *confirmer
	ctx       context.Context //nolint:containedctx // of PublishEach
	out       []outgoing
	errs      []error
	timer     *time.Timer
	mine      []flight // given to the writer, oldest first
	again     []int    // for the next channel
	halted    error    // why a message was not sent, which later ones must not overtake
	gap       gap
}

// gap is a written message that may not have reached the broker. The zero value is none.
type gap struct {
	channel *pubChannel
	err     error
}

// flight is one message of a PublishEach on its way.
type flight struct {
	index   int
	channel *pubChannel
	request *request
	since   time.Time
}

func (s *sending) run() {
	todo := make([]int, 0, len(s.out))
	for i := range s.out {
		if s.errs[i] == nil {
			todo = append(todo, i)
		}
	}
	for giveUp := time.Now().Add(s.confirmer.config.Timeout); len(todo) > 0; {
		for _, i := range todo {
			if err := s.send(i); err != nil {
				s.errs[i] = err
			}
		}
		for len(s.mine) > 0 {
			s.finish()
		}
		slices.Sort(s.again)
		todo, s.again = s.again, nil
		if time.Now().After(giveUp) {
			for _, i := range todo {
				s.errs[i] = s.halt(fmt.Errorf("%w: %w", ErrNotSent, errRetry))
			}
			return
		}
	}
}

// send gives one message to the writer, when there is a channel and a place in the window.
func (s *sending) send(i int) error {
	for s.halted == nil {
		p, err := s.channel()
		if err != nil {
			return s.halt(fmt.Errorf("%w: %w", ErrNotSent, err))
		}
		if err := s.out[i].fits(p.frameMax); err != nil {
			return err
		}
		for len(s.mine) > 0 && s.mine[0].channel != p {
			s.finish() // a new channel could overtake them
		}
		if s.gap.channel != nil && s.gap.channel != p {
			return s.halt(notSentAfter(s.gap.err))
		}
		if len(s.again) > 0 {
			s.again = append(s.again, i)
			return nil
		}

		err = s.slot(p)
		if errors.Is(err, errRetry) {
			continue
		}
		if err != nil {
			return s.halt(fmt.Errorf("%w: %d messages are not confirmed: %w", ErrNotSent, cap(p.slots), err))
		}
		if s.halted != nil {
			<-p.slots
			break
		}
		if cause := context.Cause(s.ctx); cause != nil {
			<-p.slots
			return fmt.Errorf("%w: %w: %w", ErrNotSent, letter.ErrNotBegun, cause)
		}
		r := &request{out: &s.out[i], written: make(chan struct{})}
		p.requests <- r // has as many places as there are slots
		s.mine = append(s.mine, flight{i, p, r, time.Now()})
		return nil
	}
	return s.halted
}

// notSentAfter quotes the error of an earlier message, because wrapping it would pass its result on.
func notSentAfter(earlier error) error {
	return fmt.Errorf("%w: an earlier message failed: %s", ErrNotSent, earlier.Error())
}

// halt makes err the result of the remaining messages, unless the end of the context stops them anyway.
func (s *sending) halt(err error) error {
	if s.ctx.Err() == nil {
		err = letter.HoldsTopicError{Err: err}
		s.halted = err
	}
	return err
}

// withdraw takes back the messages that the writer has not begun. The newest goes first, so that no gap can arise.
func (s *sending) withdraw(err error) {
	for i := len(s.mine) - 1; i >= 0 && s.mine[i].request.taken.CompareAndSwap(false, true); i-- {
		s.errs[s.mine[i].index] = err
		s.mine = s.mine[:i]
	}
}

func (s *sending) stuck(cause error) error {
	return fmt.Errorf("%w: the connection to %s accepts nothing: %w", ErrNotSent, s.confirmer.conn.addr, cause)
}

func (s *sending) channel() (*pubChannel, error) {
	if p := s.confirmer.ready(); p != nil {
		return p, nil
	}
	ctx, cancel := context.WithTimeout(s.ctx, s.confirmer.config.Timeout)
	defer cancel()
	return s.confirmer.current(ctx)
}

// slot takes a place in the window. While the window is full, it finishes messages of this
// call, because they may be the ones that fill it.
func (s *sending) slot(p *pubChannel) error {
	for {
		select {
		case p.slots <- struct{}{}:
			return nil
		default:
		}
		if len(s.mine) == 0 {
			break
		}
		s.finish()
	}
	s.timer.Reset(s.confirmer.config.Timeout)
	select {
	case p.slots <- struct{}{}:
		return nil
	case <-p.dead:
		return errRetry
	case <-s.timer.C:
		return context.DeadlineExceeded
	case <-s.ctx.Done():
		return context.Cause(s.ctx)
	}
}

// finish waits for the oldest message of this call, and notes its result.
func (s *sending) finish() {
	fl := s.mine[0]
	s.mine = s.mine[1:]
	err := s.await(fl)
	if err != nil && !fl.request.taken.Load() {
		s.withdraw(s.halt(s.stuck(err)))
	}

	switch {
	case err == nil:
		err = fl.channel.outcome(fl.request)
	case fl.channel.abandon(fl.request):
		err = s.stuck(err)
	default:
		s.confirmer.lost(fl.channel, time.Since(fl.since))
		err = fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	if errors.Is(err, errRetry) {
		s.again = append(s.again, fl.index)
		return
	}
	if errors.Is(err, ErrUnknown) {
		err = s.noteUnknown(fl.channel, err)
	}
	s.errs[fl.index] = err
}

// noteUnknown records the gap that an unconfirmed message may leave, and returns the message's result.
func (s *sending) noteUnknown(p *pubChannel, err error) error {
	select {
	case <-p.dead:
		if p.refused != nil { // the broker has read up to a later message
			return err
		}
		err = letter.HoldsTopicError{Err: err}
	default:
	}
	s.gap = gap{p, err}

	return err
}

// await returns nil when the result of the message is known.
func (s *sending) await(fl flight) error {
	r := fl.request
	s.timer.Reset(max(time.Until(fl.since.Add(s.confirmer.config.Timeout)), time.Millisecond))
	select {
	case <-r.written:
	case <-fl.channel.idle:
		fl.channel.notWritten(r)
	case <-s.timer.C:
		return context.DeadlineExceeded
	case <-s.ctx.Done():
		return context.Cause(s.ctx)
	}
	if r.err != nil {
		return nil //nolint:nilerr // outcome returns it
	}
	select {
	case <-r.confirm.Done():
		return nil
	case <-s.timer.C:
		return context.DeadlineExceeded
	case <-s.ctx.Done():
		return context.Cause(s.ctx)
	}
}
