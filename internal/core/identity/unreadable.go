package identity

// UnreadableError says that a rule's source is in a message, but cannot be used. The reason stands apart from the advice,
// which is about idempotency keys, and does not fit the rules for types, lanes and groups.
type UnreadableError struct{ Reason, Advice error }

func (e *UnreadableError) Error() string   { return e.Reason.Error() + ": " + e.Advice.Error() }
func (e *UnreadableError) Unwrap() []error { return []error{e.Reason, e.Advice} }
