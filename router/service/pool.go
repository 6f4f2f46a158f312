package service

import (
	"cmp"
	"time"
)

const (
	// backgroundConnections serve the relay, retries, dead letters, heartbeats and the purge.
	backgroundConnections = 5
	// requestConnections serve endpoints, jobs and the outcomes of calls, whose number no setting tells.
	requestConnections = 10
	// longestIdle returns the connections of a past peak to the server.
	longestIdle = 5 * time.Minute
)

// sizePool lets a pool from a store's Connect keep as many connections as the service uses when all its handlers are busy.
// Package sql would keep two, and open a new connection for most messages.
//
// The pool opens only what is needed, and gets no upper limit: at a limit, handlers that need a second connection would
// wait for each other.
func (a *App) sizePool() {
	if !a.sizesPool {
		return
	}

	idle := backgroundConnections + requestConnections
	for _, r := range a.routes {
		if r.Call == nil { // a call holds no connection
			handlers := cmp.Or(r.Config.Concurrency, a.config.Router.Concurrency, 1)
			idle += handlers + 1 // one more stores retries and lanes
		}
	}
	a.pool.SetMaxIdleConns(idle)
	a.pool.SetConnMaxIdleTime(longestIdle)
}
