package faults

import (
	"context"
	"regexp"
	"slices"
	"strings"
)

// gate holds one request of a handler, or its COMMIT, before the database gets it.
type gate struct {
	at      int // among these requests, from 1
	passed  int
	reached chan struct{}
	open    chan struct{}

	request *request   // that stands there; nil until then
	before  []*request // all earlier ones

	timedOut bool // it was opened because the other job sent nothing for a while
}

func newGate(at int) *gate {
	return &gate{at: at, reached: make(chan struct{}), open: make(chan struct{})}
}

// hold waits while the request stands at the gate of the story.
func (w *wire) hold(r *request) {
	w.mu.Lock()
	g := w.story.gate
	stands := false
	if w.armed && g != nil && g.request == nil && (r.site.file != "" || r.claimed && r.commits) {
		g.passed++
		r.counted = true
		if stands = g.passed == g.at; stands {
			g.request, g.before = r, slices.Clone(w.requests[:max(0, slices.Index(w.requests, r))])
		}
	}
	w.mu.Unlock()

	if stands {
		close(g.reached)
		<-g.open
	}
}

// sent counts the requests of handlers since the wire was armed.
func (w *wire) sent() (n int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range w.requests {
		if r.site.file != "" {
			n++
		}
	}

	return n
}

// waitsInPostgres reports whether a session of the database waits for a lock.
func waitsInPostgres(ctx context.Context, d *database) (bool, error) {
	found, err := d.query(ctx, "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'")
	return err == nil && len(found.rows) > 0, err
}

// waitsInInnoDB reads the engine's status, because the tables of information_schema are stale while they are polled. A
// user without the privilege PROCESS sees no wait.
func waitsInInnoDB(ctx context.Context, d *database) (bool, error) {
	const namedLocks = "SELECT id FROM information_schema.processlist WHERE db = DATABASE() AND state = 'User lock'"
	if found, err := d.query(ctx, namedLocks); err == nil && len(found.rows) > 0 {
		return true, nil
	}

	found, denied := d.query(ctx, "SHOW ENGINE INNODB STATUS")
	if denied != nil || len(found.rows) == 0 {
		return false, context.Cause(ctx)
	}

	_, now, _ := strings.Cut(found.rows[0][2], "\nLIST OF TRANSACTIONS") // the latest deadlock comes before
	return regexp.MatchString("(?m)`"+d.schema+"`\\..* waiting$", now)
}
