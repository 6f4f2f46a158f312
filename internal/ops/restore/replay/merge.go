package replay

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

// The replays to several consumers advance together, in windows of the time of sending. A long period has wider windows.
const (
	minWindow  = 100 * time.Millisecond
	maxWindows = 5000
)

// sender is a replay that has begun.
type sender struct {
	*Plan

	next  func() ([]*reconcile.Kept, error, bool)
	page  []*reconcile.Kept // read, and not sent yet
	ahead []batch
}

var errEnough = errors.New("no more pages are wanted")

// pages looks the messages up once more, so none is sent that was handled since the plan. It leaves out the messages
// that are needless.
func (r *Plan) pages(ctx context.Context, needless func(*reconcile.Kept) bool) iter.Seq2[[]*reconcile.Kept, error] {
	return func(yield func([]*reconcile.Kept, error) bool) {
		err := r.WalkRest(ctx, func(page []*reconcile.Kept) error {
			page = slices.DeleteFunc(page, needless)
			if len(page) > 0 && !yield(page, nil) {
				return errEnough
			}
			return nil
		})
		if err != nil && !errors.Is(err, errEnough) {
			yield(nil, err)
		}
	}
}

// fill leaves the page empty only at the end.
func (s *sender) fill() (err error) {
	if len(s.page) == 0 {
		s.page, err, _ = s.next()
	}

	return err
}

// sendBefore sends the messages that were first sent before a time. The zero time means all.
func (s *sender) sendBefore(ctx context.Context, end time.Time, pace *Pace) (err error) {
	for {
		n := 0
		for n < min(len(s.page), pace.batchRows()) && (end.IsZero() || s.page[n].LocalAt.Before(end)) {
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
		b, err := s.publish(ctx, s.page[:n], pace)
		if err != nil {
			return err
		}

		s.ahead = append(s.ahead, b)
		s.page = s.page[n:]
		pace.report(s.Consumer, nil)
		if err := s.fill(); err != nil {
			return err
		}
	}
}

// sendAll sends the planned messages of all replays, in the order of sending.
func sendAll(ctx context.Context, replays []*Plan, pace *Pace) (err error) {
	var all []*sender
	var first, last time.Time
	for _, r := range replays {
		if r.Planned == 0 {
			continue
		}
		if err := r.begin(ctx); err != nil {
			return fmt.Errorf("replay to %q: %w", r.Consumer, err)
		}

		needless := func(m *reconcile.Kept) bool { return !r.lastPlanned.Include(m) || !r.sends(m) }
		next, stop := iter.Pull2(r.pages(ctx, needless))
		defer func() { stop(); err = r.end(ctx, err) }()
		all = append(all, &sender{Plan: r, next: next})
		last = times.Later(last, r.newest)
		if first.IsZero() || r.oldest.Before(first) {
			first = r.oldest
		}
	}

	return merge(ctx, all, max(minWindow, last.Sub(first)/maxWindows), pace)
}

func merge(ctx context.Context, all []*sender, window time.Duration, pace *Pace) error {
	for _, s := range all {
		if err := s.fill(); err != nil {
			return fmt.Errorf("replay to %q: %w", s.Consumer, err)
		}
	}

	for {
		active := slices.DeleteFunc(slices.Clone(all), func(s *sender) bool { return len(s.page) == 0 })
		if len(active) == 0 {
			return nil
		}

		slices.SortFunc(active, func(a, b *sender) int { return a.page[0].LocalAt.Compare(b.page[0].LocalAt) })
		end := windowEnd(active, window)
		for _, s := range active {
			if err := s.sendBefore(ctx, end, pace); err != nil {
				return fmt.Errorf("replay to %q: %w", s.Consumer, err)
			}
		}
	}
}

// windowEnd returns the end of the next window, or zero for all that is left. active is sorted by the next message.
func windowEnd(active []*sender, window time.Duration) time.Time {
	if len(active) == 1 {
		return time.Time{}
	}

	return times.Later(active[0].page[0].LocalAt.Add(window), active[1].page[0].LocalAt)
}
