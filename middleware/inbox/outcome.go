package inbox

// Outcome is the result of one run of a handler. The zero value is Failed, so that
// a forgotten return is never read as success.
type Outcome uint8

const (
	// Failed: nothing was committed, or it is not known whether anything was. With ErrSplit, the handler has
	// committed a part of its writes itself.
	Failed Outcome = iota
	// Processed: the claim and the business writes were committed together.
	Processed
	// Duplicate: the claim was committed before with the same content. The handler was
	// not called. In mode Observe it is called: the outcome is then Processed, and Event.WouldBe is Duplicate.
	Duplicate
	// Conflict: the key was claimed before with other content, or its claim is marked
	// split, or its call is uncertain. A Conflict must never be acknowledged silently.
	Conflict
	// Later: another transaction holds the claim and did not end in time, or the handler has returned
	// service.NotYet. It does not count as an attempt.
	Later
	// Unclaimed: handled without a claim, or a key or handler returned Skip.
	Unclaimed
)

// String returns the word used in logs, hooks and metrics.
func (o Outcome) String() string {
	return [...]string{"failed", "processed", "duplicate", "conflict", "later", "unclaimed"}[o%6]
}
