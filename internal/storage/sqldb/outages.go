package sqldb

import (
	"context"

	"github.com/sekali-mq/sekali/internal/storage/format/outage"
)

// OutageStore is an inbox's store that remembers when consumers did not work.
type OutageStore interface {
	// Outages returns the log of a consumer.
	Outages(ctx context.Context, consumer string) (outage.Log, error)
	// RecordStates adds the states of this instance to the logs of its consumers.
	RecordStates(ctx context.Context, states map[string]outage.State) error
}
