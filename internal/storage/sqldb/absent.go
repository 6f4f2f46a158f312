package sqldb

import "errors"

// The Open of a part returns one of these if the database lacks that part altogether, so that the operators' tools can go
// on without it.
var (
	ErrNoLettersTable   = errors.New("there is no table sekali_dead_letters")
	ErrNoOutboxTable    = errors.New("there is no table sekali_outbox")
	ErrNoCallsTable     = errors.New("there is no table sekali_calls")
	ErrNoOrderTable     = errors.New("there is no table sekali_order_held")
	ErrNoResponsesTable = errors.New("there is no table " + ResponsesTable)
)
