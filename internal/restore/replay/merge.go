package replay

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
)

// The replays to several consumers advance together, in windows of the time of sending. A long period has wider windows.
const (
	minWindow  = 100 * time.Millisecond
	maxWindows = 5000
)

// Sender is a replay that has begun.
type Sender struct {
	*Plan

	Next  func() ([]*reconcile.Kept, error, bool)
	Page  []*reconcile.Kept // read, and not sent yet
	ahead []batch
}

var errEnough = errors.New("no more pages are wanted")

// Pages looks the messages up once more, so none is sent that was handled since the plan. handled gets the messages that
// are accounted for, and may be nil.
func (r *Plan) Pages(ctx context.Context, handled func(*reconcile.Kept)) iter.Seq2[[]*reconcile.Kept, error] {
	needless := func(m *reconcile.Kept) bool {
		if handled != nil && m.State.Accounted() {
			handled(m)
		}
		return !r.sends(m)
	}

	return func(yield func([]*reconcile.Kept, error) bool) {
		if r.Rest == nil {
			return
		}
		err := r.Walk(ctx, r.Rest, true, func(page []*reconcile.Kept) error {
			if page = slices.DeleteFunc(page, needless); len(page) > 0 && !yield(page, nil) {
				return errEnough
			}
			return nil
		})
		if err != nil && !errors.Is(err, errEnough) {
			yield(nil, err)
		}
	}
}

// Fill leaves the page empty only at the end.
func (s *Sender) Fill() (err error) {
	if len(s.Page) == 0 {
		s.Page, err, _ = s.Next()
	}

	return err
}

// sendBefore sends the messages that were first sent before a time. The zero time means all.
func (s *Sender) sendBefore(ctx context.Context, end time.Time, pace *Pace) (err error) {
	for {
		n := 0
		for n < min(len(s.Page), pace.batchRows()) && (end.IsZero() || s.Page[n].LocalAt.Before(end)) {
			n++
		}
		if n == 0 {
			return nil
		}

		if s.ahead, err = s.awaitRoom(ctx, s.ahead, pace); err != nil {
			return err
		}
		if err := pace.await(ctx); err != nil {
			return err
		}
		b, err := s.Publish(ctx, s.Page[:n], pace)
		if err != nil {
			return err
		}

		s.ahead, s.Page = append(s.ahead, b), s.Page[n:]
		pace.Report(s.Consumer, nil)
		if err := s.Fill(); err != nil {
			return err
		}
	}
}

// sendAll sends the planned messages of all replays, in the order of sending.
func sendAll(ctx context.Context, replays []*Plan, pace *Pace) (err error) {
	var all []*Sender
	var first, last time.Time
	for _, r := range replays {
		if r.Planned == 0 {
			continue
		}
		if err := r.Begin(ctx); err != nil {
			return fmt.Errorf("replay to %q: %w", r.Consumer, err)
		}

		next, stop := iter.Pull2(r.Pages(ctx, nil))
		defer func() { stop(); err = r.End(ctx, err) }()
		if all, last = append(all, &Sender{Plan: r, Next: next}), times.Later(last, r.newest); first.IsZero() || r.oldest.Before(first) {
			first = r.oldest
		}
	}

	return merge(ctx, all, max(minWindow, last.Sub(first)/maxWindows), pace)
}

func merge(ctx context.Context, all []*Sender, window time.Duration, pace *Pace) error {
	for _, s := range all {
		if err := s.Fill(); err != nil {
			return fmt.Errorf("replay to %q: %w", s.Consumer, err)
		}
	}

	for {
		active := slices.DeleteFunc(slices.Clone(all), func(s *Sender) bool { return len(s.Page) == 0 })
		if len(active) == 0 {
			return nil
		}

		slices.SortFunc(active, func(a, b *Sender) int { return a.Page[0].LocalAt.Compare(b.Page[0].LocalAt) })
		end := windowEnd(active, window)
		for _, s := range active {
			if err := s.sendBefore(ctx, end, pace); err != nil {
				return fmt.Errorf("replay to %q: %w", s.Consumer, err)
			}
		}
	}
}

// windowEnd returns the end of the next window, or zero for all that is left. active is sorted by the next message.
func windowEnd(active []*Sender, window time.Duration) time.Time {
	if len(active) == 1 {
		return time.Time{}
	}

	return times.Later(active[0].Page[0].LocalAt.Add(window), active[1].Page[0].LocalAt)
}
