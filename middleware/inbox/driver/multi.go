package driver

import (
	"context"
	"time"
)

// MultiSession is a Session that can hold several claims for one message. Without it, a message that has an alias
// (see inbox.Reading) becomes a dead letter.
type MultiSession interface {
	Session

	// Claim inserts or reads one more claim, by the rules of Store.Begin. It is called before the handler.
	// Rollback follows an error.
	Claim(ctx context.Context, c Claim, wait time.Duration) (Record, error)
}
