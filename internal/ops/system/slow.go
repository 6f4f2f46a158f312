package system

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// RowLimit is how many rows of a queue or table an operator's bounded read takes.
const RowLimit = 5000

// probeTimeout is how long a server has to show that it answers, after a request has timed out.
const probeTimeout = 2 * time.Second

// SlowError is a timeout on a server that answers other requests.
type SlowError struct{ Err error }

func (SlowError) Error() string {
	return "the server is up, but a request got no answer in time: look for locks and load on the server"
}

func (e SlowError) Unwrap() error { return e.Err }

// MarkSlow wraps a timeout in a SlowError if the server answers a probe. Other errors stay as they are.
func MarkSlow(err error, probe func(context.Context) error) error {
	if !timedOut(err) || IsSlow(err) {
		return err
	}

	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	if answers := probe(ctx) == nil && ctx.Err() == nil; !answers {
		return err
	}

	return SlowError{err}
}

// IsSlow reports whether err has a SlowError.
func IsSlow(err error) bool { return errors.As(err, new(SlowError)) }

// timedOut reports whether a server may have been slow. A client that reconnects also ends with a timeout, and adds why
// its last try has failed, such as a refused connection.
func timedOut(err error) bool {
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "dial" && !failed.Timeout() {
		return false
	}

	const queryCancelled = "57014" // PostgreSQL's statement_timeout, and lib/pq's answer to a deadline
	network, ok := errors.AsType[net.Error](err)

	return ok && network.Timeout() || errors.Is(err, context.DeadlineExceeded) || sqldb.HasCode(err, queryCancelled)
}
