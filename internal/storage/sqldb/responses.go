package sqldb

import (
	"context"
	"time"
)

// ResponsesTable belongs to package endpoint. The inbox purges and renames its rows with their claims.
const ResponsesTable = "sekali_responses"

// ResponsePurger is a store that can delete from ResponsesTable.
type ResponsePurger interface {
	// PurgeResponses deletes some of a consumer's responses from before cutoff. more reports that others may be left.
	PurgeResponses(ctx context.Context, consumer string, cutoff time.Time) (more bool, err error)
}
