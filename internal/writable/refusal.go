package writable

// RefusedError means that a write failed because of one of our tables, not because of the message. The consumer waits.
type RefusedError struct {
	// Certain: the run is no attempt, even if other messages succeed. It is false if only a sample row was refused,
	// perhaps by a constraint that other rows meet.
	Certain bool
	// Err names the table and the fix.
	Err error
}

func (e *RefusedError) Error() string { return e.Err.Error() }
func (e *RefusedError) Unwrap() error { return e.Err }
