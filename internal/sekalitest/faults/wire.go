package faults

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// wire is the way of all requests to the database of one test. It notes them, and cuts a connection
// at one of them.
type wire struct {
	mu       sync.Mutex
	requests []*request
	armed    bool
	ours     bool           // requests of the inbox count, too
	counts   map[origin]int // of requests since it was armed
	story    story
	cut      *request
	noticed  bool // the handler wanted to undo what was cut

	silent bool                    // the answer to the next call of another service is lost
	hangUp context.CancelCauseFunc // ends the context of the handler that makes it
	gone   <-chan struct{}         // that handler has returned

	returned atomic.Bool // the handler

	lasting atomic.Bool // the handler has goroutines that do not end
	started atomic.Bool // the handler has sent something on a goroutine of its own
}

// request is one round trip.
type request struct {
	statement string
	site      site
	claimed   bool // it is in the transaction of the message
	cut       bool
	err       error
	point     point // zero if it cannot be cut
	commits   bool
	counted   bool // by the gate
	late      bool // it is in the transaction of the message, after the handler has returned
}

var (
	locks = regexp.MustCompile(`(?i)\bFOR\s+(NO\s+KEY\s+)?UPDATE\b`)
	reads = regexp.MustCompile(`(?i)\bSELECT\b`)
	// commitWord is also in what MariaDB gets: BEGIN NOT ATOMIC ...; COMMIT; END.
	commitWord = regexp.MustCompile(`(?i)\bCOMMIT\b`)
	verbs      = regexp.MustCompile(`(?i)\b(INSERT|UPDATE|DELETE|MERGE|REPLACE|TRUNCATE|COPY|CALL)\b`)
)

// writes reports whether the request may change a table. An empty name stands for any table.
func (r *request) writes(table string) bool {
	return verbs.MatchString(locks.ReplaceAllString(r.statement, "")) &&
		(table == "" || regexp.MustCompile(`(?i)\b`+regexp.QuoteMeta(table)+`\b`).MatchString(r.statement))
}

// link is one connection. A request on it waits for the answer to the one before.
type link struct {
	claimed bool
	dead    bool
}

// The requests that have no text of their own.
const (
	begin    = "BEGIN"
	commit   = "COMMIT"
	rollback = "ROLLBACK"
)

// fate says what happens to a request.
type fate uint8

const (
	pass        fate = iota
	loseRequest      // the connection is lost before the database gets it
	loseAnswer       // only the answer is lost, with the connection
	refuse           // it fails, and the connection stays
)

// errCut is what a client gets when its connection is lost.
var errCut = lost{errors.New("the test kit cut the connection")}

type lost struct{ error }

// Unwrap makes it the error of a real connection.
func (lost) Unwrap() error { return syscall.ECONNRESET }

// arm makes the wire forget everything. From now on it counts, and does what happens in the story. If ours is
// false, only requests of the handler count.
func (w *wire) arm(s story, ours bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.requests, w.counts, w.story, w.cut, w.noticed, w.armed = nil, make(map[origin]int), s, nil, false, true
	w.silent, w.ours = s.silent, ours
}

// disarm makes the wire pass everything. It returns what was sent, in its own copy.
func (w *wire) disarm() (requests []*request, cut *request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.armed = false
	for _, r := range w.requests {
		sent := *r
		requests = append(requests, &sent)
	}
	return requests, w.cut
}

// answered notes the result of a request.
func (w *wire) answered(r *request, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	r.err = err
}

// send asks what happens to a request.
func (w *wire) send(l *link, statement string, at site) (*request, fate) {
	if at.goroutine { // let the handler return first, if it does not wait for its goroutine
		w.started.Store(true)
		time.Sleep(lateBy)
	}
	w.undoes(statement)

	r, fate := w.record(l, statement, at)
	w.hold(r)
	return r, fate
}

func (w *wire) record(l *link, statement string, at site) (*request, fate) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if at.file == "" && strings.Contains(statement, "processed_messages") {
		l.claimed = true
	}
	r := &request{statement: statement, site: at, claimed: l.claimed, late: l.claimed && at.goroutine && w.returned.Load()}
	r.commits = strings.EqualFold(statement, commit) || at.file == "" && hasCommit(statement)
	if r.commits || strings.EqualFold(statement, rollback) {
		l.claimed = false
	}
	if !w.armed {
		return r, pass
	}
	w.requests = append(w.requests, r)
	if at.file == "" && !w.ours || at.goroutine && w.lasting.Load() { // such a goroutine may never end
		return r, pass
	}

	from := origin{at.file, r.claimed}
	w.counts[from]++
	if r.point = (point{from, w.counts[from]}); w.cut != nil || !w.story.cuts(r.point, r.commits) {
		return r, pass
	}
	w.cut, r.cut, r.err, l.dead = r, true, errCut, w.story.fate != refuse
	return r, w.story.fate
}

// hasCommit reports whether a statement has the word COMMIT. The regular expression alone is slow on long statements.
func hasCommit(statement string) bool {
	return strings.Contains(strings.ToUpper(statement), "COMMIT") && commitWord.MatchString(statement)
}

// note keeps a request that is never cut.
func (w *wire) note(l *link, statement string, at site) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.armed {
		w.requests = append(w.requests, &request{statement: statement, site: at, claimed: l.claimed})
	}
}

// undoes notes that the handler has noticed the failure, if the statement returns to a savepoint.
func (w *wire) undoes(statement string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	const undo = "ROLLBACK TO"
	w.noticed = w.noticed || len(statement) > len(undo) && strings.EqualFold(statement[:len(undo)], undo)
}

// forget takes a request back that the driver did not send.
func (w *wire) forget(r *request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if i := slices.Index(w.requests, r); i >= 0 {
		w.requests = slices.Delete(w.requests, i, i+1)
		if r.point.number > 0 {
			w.counts[r.point.origin]--
		}
	}
	if r.counted {
		w.story.gate.passed--
	}
	if w.cut == r {
		w.cut = nil
	}
}

// lost returns the request at which the connection was cut, unless a ROLLBACK TO SAVEPOINT followed: then
// the handler has noticed.
func (w *wire) lost() *request {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.noticed {
		return nil
	}
	return w.cut
}

// hasStruck reports whether the fault of the story has happened.
func (w *wire) hasStruck() bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.cut != nil || w.story.silent && !w.silent
}

// errSilent is the result of a call whose answer is lost.
var errSilent = errors.New("the test kit lost the answer of the other service")

// listen returns the context of a handler. It ends when the other service has done its work, if the answer
// is to be lost. answered reports that to a handler that has not noticed. The caller closes gone when the handler returns.
func (w *wire) listen(ctx context.Context, gone <-chan struct{}) (listening context.Context, answered func() error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.silent {
		return ctx, func() error { return nil }
	}
	ctx, w.hangUp = context.WithCancelCause(ctx)
	w.gone = gone
	return ctx, func() error { return context.Cause(ctx) }
}

// called loses the answer of the other service, if the story says so.
func (w *wire) called() {
	w.mu.Lock()
	lose, gone := w.silent && w.hangUp != nil, w.gone
	if lose {
		w.silent = false
		w.hangUp(errSilent)
	}
	w.mu.Unlock()
	if !lose {
		return
	}

	// No answer may come before the handler has noticed. One that ignores its context waits for the answer, though.
	select {
	case <-gone:
	case <-time.After(answerTimeout / 2):
	}
}
