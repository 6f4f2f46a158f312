package service

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

// This file has the names of other packages that most programs need, so that they import only this one and a store.

type (
	// CallConfig says what the other service of a [HandleCall] promises. [calls.Config] documents its fields.
	CallConfig = calls.Config
	// EndpointConfig configures [App.Idempotent]. [endpoint.Config] documents its fields.
	EndpointConfig = endpoint.Config
	// OrderConfig configures the ordering of [Options]. [order.Config] documents its fields.
	OrderConfig = order.Config
)

// Skip is what a handler returns to roll back and acknowledge its message. It is [inbox.Skip].
var Skip = inbox.Skip //nolint:errname // an instruction, not a failure

// Permanent marks an error that no retry can help, so the message becomes a dead letter at once. It is [inbox.Permanent].
func Permanent(err error) error { return inbox.Permanent(err) }

// RetryAfter marks an error whose message should be retried after d. It is [inbox.RetryAfter].
func RetryAfter(err error, d time.Duration) error { return inbox.RetryAfter(err, d) }

// AllowPool returns a context for GET routes and jobs. Its statements on [App.DB] or pgxinbox.DB join a transaction if
// there is one, and otherwise use the pool. It is [inbox.AllowPool].
func AllowPool(ctx context.Context) context.Context { return inbox.AllowPool(ctx) }
