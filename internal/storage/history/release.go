package history

import (
	"context"
	"time"
)

// Release is what package releases stores in the row of an instance. Instances with one Digest have the same handlers.
type Release struct {
	Digest   string
	Handlers []byte
}

// SeenRelease is a release whose instances have written their rows within CrashWindow.
type SeenRelease struct {
	Release

	// Silent is the time since any of its instances last wrote.
	Silent time.Duration
	// Unended reports that one of its instances has not shut down: it runs, or it was killed.
	Unended bool
	// UnendedSilent is the time since such an instance last wrote.
	UnendedSilent time.Duration
}

// SetRelease adds a release to all later writes of this instance's row.
func (r *Recorder) SetRelease(release Release) { r.release.Store(&release) }

// WriteInstance writes the row of this instance. It waits for a running Flush, whose row may be outdated.
func (r *Recorder) WriteInstance(ctx context.Context) error {
	select {
	case r.writing <- struct{}{}:
		defer func() { <-r.writing }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}

	return r.Write(ctx, nil)
}

// Releases is Store.Releases for the service of this instance.
func (r *Recorder) Releases(ctx context.Context, except string) ([]SeenRelease, error) {
	if r.store == nil {
		return nil, ErrNoStore
	}

	return r.store.Releases(ctx, r.instance.Service, except)
}
