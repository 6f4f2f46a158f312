package kafka

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

var _ offsets.Owner = (*subscription)(nil)

// Share implements offsets.Owner.
func (s *subscription) Share() offsets.Share {
	return offsets.Share{Partitions: int(s.partitions.Load()), Own: slices.Sorted(maps.Keys(s.assignments()))}
}

// Hold implements offsets.Owner.
func (s *subscription) Hold(ctx context.Context, n int32) (context.Context, func()) {
	if int64(n) >= s.partitions.Load() { // the letter is from an earlier topic
		return ctx, func() {}
	}

	held, end := context.WithCancel(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()

	a, ours := s.assigned[n]
	if !ours {
		end()
		return held, end
	}

	unlink := context.AfterFunc(a.ctx, end)
	s.window.addRedrives(n, 1)

	return held, func() {
		unlink()
		end()
		s.window.addRedrives(n, -1)
	}
}

func (w *window) addRedrives(partition int32, n int) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.redrives == nil {
		w.redrives = make(map[int32]int)
	}
	w.redrives[partition] += n
	w.changed.Broadcast()
}

// awaitRedrives returns when no redrive holds one of the partitions, or ctx ends.
func (w *window) awaitRedrives(ctx context.Context, partitions []int32) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, n := range partitions {
		w.await(ctx, func() bool { return w.redrives[n] == 0 })
	}
}
