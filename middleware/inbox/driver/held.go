package driver

import "context"

// HeldStore is a Store in whose database ordered consumers can hold messages.
type HeldStore interface {
	// Held returns the given keys whose messages wait for their turn at a consumer. A purge passes thousands of keys.
	Held(ctx context.Context, consumer string, keys []string) ([]string, error)
}
