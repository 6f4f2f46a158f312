package calls

import (
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/callanswer"
)

// step is what to do next for a message.
type step int

const (
	request   step = iota // make the request
	search                // ask Find, because the provider may have forgotten the key
	wait                  // an earlier request can still take effect
	answered              // an operator gave the answer
	settled               // the answer was committed
	conflict              // the key came with other content
	lost                  // an operator has to find out whether the call took effect
	throttled             // the provider is to be asked, but the rate limit comes first
)

// learnTimeouts is how many times Config.Timeout a new process waits for its first run of the handler.
const learnTimeouts = 3

// policy is what the Config promises about the provider, and what this process has learned about the handler.
type policy struct {
	timeout, findAfter time.Duration
	remembers          bool // the provider recognises keys; the journal says for how long
	searches           bool // Find or FindBy is set
	mayRepeat          bool

	sawKeyed, sawUnkeyed bool          // a run of the handler has used a key, or none
	learningFor          time.Duration // since the first call began to wait for such a run
}

// callFacts is what the row of a call says when a message arrives for it. Times are by the clock of the database.
type callFacts struct {
	state        string // as in Call
	requests     int
	firstAt      time.Time // of the first request that may have taken effect, or zero if there is none
	deadline     time.Time // until then, the last request can still take effect
	journal      callanswer.Journal
	otherContent bool // the message differs from the message that began the call
}

// clocks has two readings of the present. A clock can jump, and a failover changes the clock of the database, so each
// time limit is checked against the reading that allows less.
type clocks struct {
	database time.Time
	process  time.Time // minus the lead that it had over the database at the last request
}

// bounds returns the readings in rising order. The process gains a millisecond: SQLite stores nothing finer, and a
// deadline of "now" must have passed.
func (c clocks) bounds() (earliest, latest time.Time) {
	process := c.process.Add(time.Millisecond)
	if process.Before(c.database) {
		return process, c.database
	}
	return c.database, process
}

// decision is the next step for a call.
type decision struct {
	step     step
	first    bool          // no earlier request counts, so a request begins the call anew; otherwise it keeps its key
	edited   bool          // the call begins anew because its message has changed
	learning bool          // the wait is for a run of the handler that shows whether it uses keys
	until    time.Time     // the end of a wait; for other steps, the deadline of the last request
	inFlight time.Duration // how long the last request can still take effect, or at most 0
}

// decide says what to do next for a call. It depends on nothing but its arguments.
//
// It keeps invariant I12 of docs/design/architecture.md. No request follows a recorded success or overlaps the last
// request, and each case that allows a request names its ground: no effect, MayRepeat, or a recognised key.
func (p policy) decide(call callFacts, now clocks) decision {
	j := call.journal
	earliest, latest := now.bounds()
	d := decision{first: call.firstAt.IsZero(), until: call.deadline, inFlight: call.deadline.Sub(earliest)}

	open, uncertain := call.state == "open", call.state == "uncertain"
	failed := (open || uncertain) && call.requests > 0 && d.inFlight <= 0
	neverMade := open && call.requests > 0 && d.first // so its message may have been edited
	keyOutlivesRepeat := p.remembers && latest.Add(p.timeout).Before(call.firstAt.Add(j.Remembers))
	needsNewKey := p.mayRepeat && j.Refused
	mayFitKey := !j.Changed || uncertain // a redrive may have the fix for a changed request
	searchAt := call.deadline.Add(p.findAfter)

	switch {
	case call.otherContent && failed && p.mayRepeat: // I12, MayRepeat: an edited mail must not pass for a copy
		d.step, d.first, d.edited = request, true, true
	case call.otherContent && !neverMade:
		d.step = conflict
	case call.state == "done":
		d.step = settled
	case call.state == "made":
		d.step = answered
	case d.inFlight > 0:
		d.step = wait
	case d.first, j.Idle: // I12, no effect
		d.step, d.first = request, true

	// From here on, an earlier request may have taken effect.
	case p.mayRepeat && (!p.searches || j.Unfound): // I12, MayRepeat
		d.step, d.first = request, needsNewKey
	case (keyOutlivesRepeat || open && j.Searchable) && p.learningLeft(j) > 0:
		d.step, d.learning, d.until = wait, true, earliest.Add(p.learningLeft(j))
	case keyOutlivesRepeat && p.keyed(j) && mayFitKey && !needsNewKey: // I12, a recognised key
		d.step = request
	case !p.searches:
		d.step = lost
	case earliest.Before(searchAt):
		d.step, d.until = wait, searchAt
	default:
		d.step = search
	}
	return d
}

// keyed reports whether the requests of a call had keys. A process can die before its handler gets to the key. Then,
// and for calls of older releases, the other runs of the handler decide.
func (p policy) keyed(j callanswer.Journal) bool {
	if j.Unkeyed || j.Unrecorded && p.sawUnkeyed && !p.sawKeyed {
		return false
	}
	return j.Keyed || !j.Doubted && p.sawKeyed && !p.sawUnkeyed
}

// learningLeft returns how long a call should still wait for a run of the handler that decides keyed, or at most 0.
// After a restart, the interrupted calls arrive before any such run.
func (p policy) learningLeft(j callanswer.Journal) time.Duration {
	if p.mayRepeat || j.Keyed || j.Unkeyed || j.Doubted || p.sawKeyed || p.sawUnkeyed {
		return 0
	}
	return learnTimeouts*p.timeout - p.learningFor
}
