package driver

import "context"

// OrderStore is a Store whose database can have the tables of package order.
type OrderStore interface {
	// OrderRows reports whether there are positions under one of the names, and counts the held messages. Missing
	// tables are no error.
	OrderRows(ctx context.Context, consumers ...string) (positions bool, held int64, err error)
}
