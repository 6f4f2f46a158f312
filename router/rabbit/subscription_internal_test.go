package rabbit

import "testing"

// Large messages must not fill the memory, and one of them must not slow the consumer down for long.
func TestPrefetchFollowsTheSizeOfMessages(t *testing.T) {
	t.Parallel()
	s := sizeFit{configured: 500, prefetch: 500}
	for _, c := range []struct{ size, times, changes, prefetch int }{
		{200, 2000, 0, 500},
		{0, 10, 0, 500},
		{40 << 20, 3, 1, 6},
		{200, 500, 0, 6},
		{40 << 20, 1, 0, 6},
		{100 << 20, 1, 1, 2},
		{200, 501, 1, 500},
		{1 << 30, 1, 1, 1},
	} {
		changes := 0
		for range c.times {
			if s.resize(c.size) {
				changes++
			}
		}
		if changes != c.changes || s.prefetch != c.prefetch {
			t.Errorf("%d messages of %d bytes: prefetch %d after %d changes, want %d after %d", c.times, c.size, s.prefetch, changes, c.prefetch, c.changes)
		}
	}
}
