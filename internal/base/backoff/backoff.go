// Package backoff has the waits between tries that everything here uses: exponential, and
// drawn at random, so that instances that failed together do not try again together.
package backoff

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/cenkalti/backoff/v7"

	"github.com/sekali-mq/sekali/internal/base/jitter"
)

// shortest is the shortest wait. Without it, a random wait could be no wait at all.
const shortest = time.Millisecond

// Backoff returns one wait after the other. It is not safe for concurrent use.
type Backoff struct{ b *backoff.ExponentialBackOff }

// New returns steps that double from first to limit. Each wait is a random part of its
// step.
func New(first, limit time.Duration) *Backoff {
	b := backoff.NewExponentialBackOff()
	// Next draws from 0 to twice the interval.
	b.InitialInterval = max(first/2, shortest)
	b.MaxInterval = max(limit/2, shortest)
	b.Multiplier = 2
	b.RandomizationFactor = 0
	b.Reset()
	return &Backoff{b: b}
}

// Next returns the next wait: at least a millisecond, at most the limit.
func (b *Backoff) Next() time.Duration { return max(jitter.Below(2*b.b.NextBackOff()), shortest) }

// Reset starts again with the first step.
func (b *Backoff) Reset() { b.b.Reset() }

// Permanent marks an error that ends Retry.
func Permanent(err error) error { return backoff.Permanent(err) }

// Retry calls try until it succeeds or returns a Permanent error, with the waits of New(first, limit). If ctx ends
// first, the error has its cause, and the last failure that the end of ctx has not caused.
func Retry(ctx context.Context, first, limit time.Duration, try func() error) error {
	var last error
	_, err := backoff.Retry(ctx, func() (struct{}, error) {
		err := try()
		if last == nil || ctx.Err() == nil {
			last = err
		}
		return struct{}{}, err
	}, backoff.WithBackOff(policy{New(first, limit)}), backoff.WithMaxElapsedTime(0))
	if err == nil || errors.Is(err, backoff.ErrPermanent) {
		return backoff.LastError(err)
	}

	return fmt.Errorf("%w: %w", context.Cause(ctx), last)
}

// policy gives the library our waits, whose jitter a simulation can seed.
type policy struct{ *Backoff }

func (p policy) NextBackOff() time.Duration { return p.Next() }

// Sleep waits for d. It returns the cause of ctx if that ends first.
func Sleep(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
