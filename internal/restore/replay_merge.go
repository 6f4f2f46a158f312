package restore

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/ledgers"
	"github.com/sekali-mq/sekali/internal/operate/system"
)

// The replays to several consumers advance together, in windows of the time of sending. A long period has wider windows.
// A recovery, which waits after each window, chooses its own width.
const (
	minWindow  = 100 * time.Millisecond
	maxWindows = 5000
)

// sender is a replay that has begun.
type sender struct {
	*replay

	next   func() ([]*sent, error, bool)
	page   []*sent // read, and not sent yet
	ahead  []batch
	recent recentKeys
}

var errEnough = errors.New("no more pages are wanted")

// pages looks the messages up once more, so none is sent that was handled since the plan.
func (r *replay) pages(ctx context.Context) iter.Seq2[[]*sent, error] {
	return func(yield func([]*sent, error) bool) {
		err := r.walk(ctx, r.rest, true, func(page []*sent) error {
			if page = slices.DeleteFunc(page, func(m *sent) bool { return !r.sends(m) }); len(page) > 0 && !yield(page, nil) {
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
func (s *sender) sendBefore(ctx context.Context, end time.Time, pace *pace) (err error) {
	for {
		n := 0
		for n < min(len(s.page), pace.batchRows()) && (end.IsZero() || s.page[n].at.Before(end)) {
			n++
		}
		if n == 0 {
			return nil
		}

		if n, err = s.uncontested(ctx, n); err != nil {
			return err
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

		s.ahead, s.page = append(s.ahead, b), s.page[n:]
		pace.report(s.Consumer, nil)
		if err := s.fill(); err != nil {
			return err
		}
	}
}

// sendAll sends the planned messages of all replays, in the order of sending.
func sendAll(ctx context.Context, replays []*replay, pace *pace) (err error) {
	var all []*sender
	var first, last time.Time
	for _, r := range replays {
		if r.planned == 0 {
			continue
		}
		if err := r.begin(ctx); err != nil {
			return fmt.Errorf("replay to %q: %w", r.Consumer, err)
		}

		next, stop := iter.Pull2(r.pages(ctx))
		defer func() { stop(); err = r.end(ctx, err) }()
		if all, last = append(all, &sender{replay: r, next: next}), later(last, r.newest); first.IsZero() || r.oldest.Before(first) {
			first = r.oldest
		}
	}

	window := max(minWindow, last.Sub(first)/maxWindows)
	if pace.config.between != nil { // the messages of one page of a relay have one time
		window = max(pace.config.window, time.Nanosecond)
	}

	return merge(ctx, all, window, pace)
}

func merge(ctx context.Context, all []*sender, window time.Duration, pace *pace) error {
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
		if between := pace.config.between; between != nil {
			pending := func(ctx context.Context) (advice.Text, error) { return untaken(ctx, all) }
			if err := between(ctx, pending); err != nil {
				return err
			}
		}

		slices.SortFunc(active, func(a, b *sender) int { return a.page[0].at.Compare(b.page[0].at) })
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
	end := active[0].page[0].at.Add(window)
	switch {
	case active[0].needsWindows():
		return end
	case len(active) == 1:
		return time.Time{}
	}

	return later(end, active[1].page[0].at)
}

// needsWindows reports whether only the replay keeps the messages of this queue in order. A message may have been sent
// because an earlier one had committed, and concurrent handlers would swap the two.
func (s *sender) needsWindows() bool {
	return s.config.between != nil && s.ordered == nil && !ledgers.MakesCalls(s.consumer)
}

// over reports whether the next window may follow a message. After a failure, an ordered group waits by itself.
func (s *sender) over(m *sent) bool {
	return s.ordered != nil && s.taken(m) || s.config.letsPass(s.replay, m)
}

// untaken says which consumer has yet to deal with what it was sent, or is "". Calls do not count: they are slow, and
// change no rows that another handler reads.
func untaken(ctx context.Context, all []*sender) (pending advice.Text, err error) {
	for _, s := range all {
		if ledgers.MakesCalls(s.consumer) {
			continue
		}

		look := &lookup{comparison: s.comparison}
		for ; len(s.ahead) > 0; s.ahead = s.ahead[1:] {
			b := &s.ahead[0]
			if err := look.resolve(ctx, b.msgs); err != nil {
				return nil, s.site.Unreachable(system.PartDatabase, err)
			}
			if rest := slices.DeleteFunc(slices.Clone(b.msgs), s.over); len(rest) > 0 {
				b.msgs = rest
				return s.lags(ctx, int64(len(rest)), 0), nil
			}
		}
	}

	return nil, nil
}
