package endpoint

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// A request is abandoned when its client leaves while the handler runs.

// maxAbandoned is how many abandoned requests one middleware finishes at once. Most pools allow fewer.
const maxAbandoned = 100

var (
	errAbandonedKeyless = errors.New("the client left, and had sent no idempotency key")
	errAbandonedEarly   = errors.New("the client left while the request waited for a database connection or its key")
	errAbandonedTooLong = errors.New("the client left, and the handler did not end within FinishWithin of " +
		"endpoint.Config: raise it, or publish a message for the slow work")
	errAbandonedTooMany = fmt.Errorf("the client left, and %d such requests were already running: "+
		"raise the clients' timeout, or publish a message for the slow work", maxAbandoned)
)

// clientLeft reports whether ctx was cancelled as net/http does it for a closed connection: without a cause.
func clientLeft(ctx context.Context) bool {
	return context.Cause(ctx) == context.Canceled //nolint:errorlint // a cause that wraps it is the server's
}

// outliveClient gives the request a context that lasts FinishWithin longer than its client, and keeps its deadline.
func (x *exchange) outliveClient() (release func()) {
	client := x.r.Context()
	if x.claim.Key == "" || client.Err() != nil {
		return func() {}
	}

	ctx, cancel := context.WithCancelCause(context.WithoutCancel(client))
	stopDeadline := func() {}
	if deadline, ok := client.Deadline(); ok {
		ctx, stopDeadline = context.WithDeadline(ctx, deadline)
	}
	x.r = x.r.WithContext(ctx)

	stop := context.AfterFunc(client, func() {
		if clientLeft(client) {
			cancel(x.awaitAbandoned(ctx.Done()))
		} else {
			cancel(context.Cause(client))
		}
	})

	return func() {
		stop()
		stopDeadline()
		cancel(nil)
	}
}

// awaitAbandoned waits until an abandoned request is done, or returns why it must be rolled back.
func (x *exchange) awaitAbandoned(done <-chan struct{}) error {
	if !x.started.Load() {
		return errAbandonedEarly
	}

	select {
	case x.abandoned <- struct{}{}:
		defer func() { <-x.abandoned }()
	default:
		return errAbandonedTooMany
	}

	select {
	case <-done:
		return nil
	case <-time.After(x.FinishWithin):
		return errAbandonedTooLong
	}
}

// whyEnded explains the end of the request's context.
func (x *exchange) whyEnded() error {
	switch ctx := x.r.Context(); {
	case !clientLeft(ctx):
		return fmt.Errorf("the request ended before the commit: %w", context.Cause(ctx))
	case x.started.Load() && x.claim.Key == "":
		return errAbandonedKeyless
	default: // the context of a started request with a key ends with a cause, see outliveClient
		return errAbandonedEarly
	}
}
