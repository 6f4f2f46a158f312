package sqldb

// A service opens eight components on one pool, and each of them would ask which database it is, which settings its
// sessions have, and whether its tables are complete and writable. With ShareReads, each of these is read once for all.
//
// A shared read can only confirm that all is well. For any other answer, the component asks the database itself, so
// every refusal and every migration rests on a fresh read.

import (
	"database/sql"
	"sync"
	"sync/atomic"
)

// An opening has what was read since ShareReads, or since the last migration. Each field is nil until it is read.
type opening struct {
	dialect  atomic.Pointer[Dialect]
	snapshot atomic.Pointer[snapshot]
	session  atomic.Pointer[session]
	live     atomic.Pointer[map[string]liveTable] // by name
}

var openings sync.Map // by weak pointer

// currentOpening points to nil unless pool shares its reads.
func currentOpening(pool *sql.DB) *atomic.Pointer[opening] {
	return AttachedTo[atomic.Pointer[opening]](&openings, pool)
}

// ShareReads lets the components that open pool share what they read, until end is called. Call end as soon as they are
// open, because a shared read does not show what another process changes. Nothing is shared with an earlier call.
func ShareReads(pool *sql.DB) (end func()) {
	current := currentOpening(pool)
	current.Store(new(opening))

	return func() { current.Store(nil) }
}

// forgetReads follows a migration. A read that is still under way goes to the old opening.
func forgetReads(pool *sql.DB) {
	current := currentOpening(pool)
	for {
		old := current.Load()
		if old == nil || current.CompareAndSwap(old, new(opening)) {
			return
		}
	}
}

// forgetSession drops the reads that depend on the settings of a session.
func forgetSession(pool *sql.DB) {
	if o := currentOpening(pool).Load(); o != nil {
		o.session.Store(nil)
		o.live.Store(nil)
	}
}

// remember returns the value of a field of an opening, or reads it. It does not remember an error.
func remember[T any](field *atomic.Pointer[T], read func() (*T, error)) (*T, error) {
	if known := field.Load(); known != nil {
		return known, nil
	}

	value, err := read()
	if err == nil {
		field.Store(value)
	}
	return value, err
}
