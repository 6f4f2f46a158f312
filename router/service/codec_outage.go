package service

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// encodeAgainAfter is the wait between a call's tries to encode a value.
const encodeAgainAfter = 200 * time.Millisecond

// isOutage reports whether a codec's error asks for a retry, and so says nothing about the body or value.
func isOutage(err error) bool {
	_, retry := inbox.RetryDelay(err)
	return retry && inbox.ClassOf(err) != driver.Permanent
}

// asOutage marks a codec's error, so that it pauses the consumer.
func asOutage(err error) error { return fmt.Errorf("%w: %w", txn.ErrCodecUnavailable, err) }

// writeBody encodes a value. In a call, it waits for an unavailable codec until ctx ends, because a failure would lose
// the result of the request.
func writeBody[T any](ctx context.Context, c Codec[T], v T, e event) ([]byte, error) {
	for {
		body, err := writeWith(c, v, e)
		if !isOutage(err) {
			return body, err
		}
		if txn.ScopeOf(ctx).Call == nil || backoff.Sleep(ctx, encodeAgainAfter) != nil {
			return nil, asOutage(err)
		}
	}
}
