package console

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// A snapshot is reused for four times as long as it took to read, within these limits.
const (
	minSnapshotAge = 3 * time.Second
	maxSnapshotAge = 15 * time.Second
)

// snapshot is what an overview shows. Requests share it, so it is never changed.
type snapshot struct {
	health.Health

	Running    []system.Run
	RunsUnread []system.Unknown

	expires time.Time
}

// snapshots has the latest one of an extent. However many tabs refresh, the databases are read for one.
type snapshots struct {
	reading chan struct{} // a lock that a request can give up waiting for

	mu     sync.Mutex
	latest *snapshot
}

// extent is how much a snapshot has read.
type extent struct {
	span history.Span
	full bool
}

func extentOf(query url.Values) extent { return extent{spanOf(query), wantsFull(query)} }

func newSnapshots() map[extent]*snapshots {
	all := make(map[extent]*snapshots)
	for _, span := range []history.Span{history.Hour, history.Day} {
		for _, full := range []bool{false, true} {
			all[extent{span, full}] = &snapshots{reading: make(chan struct{}, 1)}
		}
	}

	return all
}

// current returns nil if it has expired.
func (c *snapshots) current() *snapshot {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.latest == nil || time.Now().After(c.latest.expires) {
		return nil
	}

	return c.latest
}

// read also stores the snapshot, so that no refresh shows an older one than the page that it follows.
func (c *snapshots) read(
	ctx context.Context, sys *system.System, memory *health.Memory, e extent, begun time.Time,
) *snapshot {
	read := health.ReadBounded
	if e.full {
		read = health.ReadOver
	}

	s := &snapshot{Health: read(ctx, sys, memory, e.span)}
	s.Running, s.RunsUnread = sys.Runs(ctx, shownRuns)
	s.Running = slices.DeleteFunc(s.Running, func(r system.Run) bool { return r.State != dlq.Running })
	s.RunsUnread = slices.DeleteFunc(s.RunsUnread, func(u system.Unknown) bool { return s.Lacks(u.Kind, u.Name) })
	s.expires = time.Now().Add(min(max(minSnapshotAge, 4*time.Since(begun)), maxSnapshotAge))

	c.mu.Lock()
	defer c.mu.Unlock()
	left := errors.Is(ctx.Err(), context.Canceled) // a closed tab says nothing about the system
	if !left && (c.latest == nil || s.At.After(c.latest.At)) {
		c.latest = s
	}

	return s
}

// poll serves the overview to a tab that shows it already. A page that a person loads is always read anew.
func (h *Handler) poll(w http.ResponseWriter, r *http.Request) {
	s, err := h.recent(r)
	if err != nil {
		h.fail(w, r, http.StatusServiceUnavailable, err)
		return
	}

	h.write(w, r, http.StatusOK, overview(s, r.URL.Query()))
}

func (h *Handler) recent(r *http.Request) (s *snapshot, err error) {
	e := extentOf(r.URL.Query())
	cache := h.live.snapshots[e]
	select {
	case cache.reading <- struct{}{}:
		defer func() { <-cache.reading }()
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	if s = cache.current(); s != nil {
		return s, nil
	}

	// Other tabs wait for the result, so it is read to the end even if this one is closed.
	err = h.read(r.WithContext(context.WithoutCancel(r.Context())), func(ctx context.Context) error {
		begun := time.Now()
		s = cache.read(ctx, h.system.Reachable(ctx), h.memory, e, begun)
		return nil
	})

	return s, err
}
