package sqldb

import (
	"context"

	"github.com/sekali-mq/sekali/internal/storage/format/outage"
)

// OutageStore is an inbox's store that remembers when consumers did not work. Until its columns are migrated, it
// records nothing, and knows no outages. If they are not granted, only RecordStates fails.
type OutageStore interface {
	// Outages returns the log of a consumer.
	Outages(ctx context.Context, consumer string) (outage.Log, error)
	// RecordStates adds the states of this instance to the logs of its consumers.
	RecordStates(ctx context.Context, states map[string]outage.State) error
}
