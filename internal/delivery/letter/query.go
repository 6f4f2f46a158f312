package letter

import "time"

// Query is a search for letters. All conditions must be true; an empty one does not count. Filter and Order are
// the types of package dlq, which imports this package.
type Query[Filter, Order any] struct {
	// Filter narrows the search. Its Limit is the size of a page, and defaults to 50.
	Filter Filter
	// Text that the key, the error, a header's value or the first 4 MiB of the body must contain, in any case. Bodies
	// may be compressed, in UTF-16, or JSON with escapes. Secrets in errors and headers are not searched.
	Text string
	// Since (inclusive) and Until (exclusive) limit when the letters died.
	Since, Until time.Time
	// Order defaults to dlq.OldestFirst.
	Order Order
	// After is Next of the previous page. Defaults to the first page.
	After int64
	// Budget is the time after which the search returns what it has found. Defaults to 1 s.
	Budget time.Duration
}
