package sqldb

import (
	"database/sql"
	"reflect"
	"sync"
	"sync/atomic"
	"time"
)

// This file reads unexported fields of database/sql, which has setters for a pool's limits but no getters. If a field
// is missing, no connection is handed on or keeps prepared statements. See ADR 19.

// pooled returns the pool's record of the connection, or the zero Value. It lives until the connection is closed.
func (c *Conn) pooled() reflect.Value { return exported(field(reflect.ValueOf(c.Conn), "dc")) }

// AttachedToConn returns the value that all has for the driver's connection, until that is closed, or nil. The value
// may refer to Conn.Driver, but not to c.
func AttachedToConn[V any](all *sync.Map, c *Conn) *V {
	pooled := c.pooled()
	if !pooled.IsValid() {
		return nil
	}
	return AttachedTo[V](all, (*byte)(pooled.UnsafePointer()))
}

// ReuseRules are the facts by which a pool decides what becomes of a returned connection.
type ReuseRules struct {
	mu          *sync.Mutex // of the pool; it guards the other fields
	closed      *bool
	maxIdle     *int // negative after SetMaxIdleConns(0)
	maxLifetime *time.Duration
	created     *time.Time
	waiters     reflect.Value // a slice
}

// ReuseRules returns nil if the rules cannot be read, or if a hook of the user must see each reuse.
func (c *Conn) ReuseRules() *ReuseRules {
	if mayHaveResetHook(c.Driver) {
		return nil
	}

	db := reflect.ValueOf(c.db)
	r := &ReuseRules{
		mu:          pointerTo[sync.Mutex](db, "mu"),
		closed:      pointerTo[bool](db, "closed"),
		maxIdle:     pointerTo[int](db, "maxIdleCount"),
		maxLifetime: pointerTo[time.Duration](db, "maxLifetime"),
		created:     pointerTo[time.Time](c.pooled(), "createdAt"),
		waiters:     field(field(db, "connRequests"), "s"),
	}
	missing := r.mu == nil || r.closed == nil || r.maxIdle == nil || r.maxLifetime == nil || r.created == nil
	if missing || r.waiters.Kind() != reflect.Slice {
		return nil
	}
	return r
}

// Allow reports whether the pool would keep the connection now, and no one waits for one. Nil rules allow nothing.
func (r *ReuseRules) Allow() bool {
	if r == nil {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()

	expired := *r.maxLifetime > 0 && time.Since(*r.created) > *r.maxLifetime
	return !*r.closed && *r.maxIdle >= 0 && !expired && r.waiters.Len() == 0
}

// pointerTo returns the address of a field of the struct behind v, or nil if it has no such field of type T.
func pointerTo[T any](v reflect.Value, name string) *T {
	address := exported(field(v, name))
	if !address.IsValid() {
		return nil
	}
	pointer, _ := reflect.TypeAssert[*T](address)
	return pointer
}

var (
	forcedPools sync.Map // see AttachedTo
	forceAll    string   // make test-handon sets it with the linker
)

// ForceHandOn is for tests. Inboxes that are opened on db from now on hand each connection on to the next message, even
// if messages are rare or the pool is full.
func ForceHandOn(db *sql.DB) { AttachedTo[atomic.Bool](&forcedPools, db).Store(true) }

// HandOnForced reports whether a test has asked for ForceHandOn.
func HandOnForced(db *sql.DB) bool {
	return forceAll != "" || AttachedTo[atomic.Bool](&forcedPools, db).Load()
}
