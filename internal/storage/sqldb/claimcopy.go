package sqldb

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ClaimCopier is an inbox's store that can give one consumer the claims of another.
type ClaimCopier interface {
	// CopyClaims gives to the claims of from that it lacks, with their times and fingerprints, unless one of the two
	// rows has changed. It adds the action to the audit log in the same transaction.
	CopyClaims(ctx context.Context, from, to driver.Consumer, action driver.Action) (copied int64, err error)
}
