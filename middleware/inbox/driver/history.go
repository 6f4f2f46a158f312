package driver

import "context"

// HistoryStore is a Store that can search its audit log, in which the inbox records the virtual host and the ordering
// of each consumer. With other stores, it sees only the newest 10,000 actions.
type HistoryStore interface {
	// History returns all actions whose field Action is one of kinds, newest first.
	History(ctx context.Context, kinds ...string) ([]Action, error)
}
