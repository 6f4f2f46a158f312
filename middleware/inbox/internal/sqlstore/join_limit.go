package sqlstore

import (
	"context"
	"database/sql"
	"log/slog"
	"math"
	"sync"
)

// joinLimit takes over the limit that SetMaxOpenConns has put on a joining pool, as applications do through their ORM.
//
// Package sql would count joined statements, too. Statements that wait for a row lock could then take all places, and
// leave none for the transaction that has the lock. So the limit counts only borrowed connections.
type joinLimit struct {
	joining *sql.DB
	log     *slog.Logger

	mu     sync.Mutex
	places chan struct{} // has an element for each borrowed connection; nil without a limit
}

// adopt moves a new limit from package sql to l. It returns the places.
func (l *joinLimit) adopt(ctx context.Context) chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()

	limit := l.joining.Stats().MaxOpenConnections
	if limit == 0 {
		return l.places
	}

	if l.places == nil {
		l.log.WarnContext(ctx, "SetMaxOpenConns was called on the pool of App.DB or Inbox.DB, perhaps through an ORM, "+
			"where it does not limit the connections of handlers: call it on a *sql.DB that you give to the store's function Database",
			"limit", limit)
	}
	if limit != cap(l.places) {
		l.places = make(chan struct{}, limit)
	}
	l.joining.SetMaxOpenConns(0)
	l.joining.SetMaxIdleConns(math.MaxInt) // the limit has lowered it

	return l.places
}

// enter waits until a connection may be borrowed.
func (l *joinLimit) enter(ctx context.Context) (leave func(), err error) {
	places := l.adopt(ctx)
	if places == nil {
		return func() {}, nil
	}

	select {
	case places <- struct{}{}:
		return func() { <-places }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
