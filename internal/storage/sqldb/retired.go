package sqldb

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// RetirementStore is an inbox's store that records which consumers have no handler any more. A retirement ends with the
// consumer's next heartbeat, so a release that knows nothing of retirements ends it, too.
type RetirementStore interface {
	// Retirements returns when each retired consumer was retired.
	Retirements(ctx context.Context) (map[string]time.Time, error)
	// Retire retires a consumer whose row is still c, and adds the action to the audit log in the same transaction.
	Retire(ctx context.Context, c driver.Consumer, action driver.Action) error
}
