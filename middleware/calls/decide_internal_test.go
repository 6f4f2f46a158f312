package calls

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/callanswer"
)

// situation has the arguments of policy.decide.
type situation struct {
	policy
	callFacts
	clocks
}

// moment returns the time so long after the first request of a call.
func moment(age time.Duration) time.Time { return time.Unix(1e9, 0).Add(age) }

// Each case changes this situation: a request with a key got no answer, its timeout of a minute has just ended, and the
// provider promises nothing any more. When the request left, keys were remembered for an hour.
func TestDecisionForEachBranchAndBoundary(t *testing.T) {
	const timeout, hour, lastRepeat = time.Minute, time.Hour, time.Hour - time.Minute - 1
	type change = func(*situation)
	type given = []change

	ages := func(database, process time.Duration) change {
		return func(s *situation) { s.clocks = clocks{moment(database), moment(process - time.Millisecond)} }
	}
	state := func(name string) change { return func(s *situation) { s.state = name } }
	learned := func(d time.Duration) change { return func(s *situation) { s.learningFor = d } }
	var (
		remembers  = func(s *situation) { s.remembers = true }
		searches   = func(s *situation) { s.searches = true }
		lags       = func(s *situation) { s.searches, s.findAfter = true, hour-timeout }
		mayRepeat  = func(s *situation) { s.mayRepeat = true }
		sawKeyed   = func(s *situation) { s.sawKeyed = true }
		sawUnkeyed = func(s *situation) { s.sawUnkeyed = true }
		edited     = func(s *situation) { s.otherContent = true }
		notMade    = func(s *situation) { s.firstAt = time.Time{} }
		onlyLocked = func(s *situation) { s.firstAt, s.requests = time.Time{}, 0 }
		crashed    = func(s *situation) { s.journal.Keyed = false }
		idle       = func(s *situation) { s.journal.Idle = true }
		unkeyed    = func(s *situation) { s.journal.Unkeyed = true }
		doubted    = func(s *situation) { s.journal.Doubted = true }
		unrecorded = func(s *situation) { s.journal.Unrecorded = true }
		searchable = func(s *situation) { s.searches, s.journal.Searchable = true, true }
		changed    = func(s *situation) { s.journal.Changed = true }
		refused    = func(s *situation) { s.journal.Refused = true }
		unfound    = func(s *situation) { s.journal.Unfound = true }
		inFlight   = ages(timeout-1, timeout-1)
	)

	repeats, begins := decision{step: request}, decision{step: request, first: true}
	replaces := decision{step: request, first: true, edited: true}
	asks, givesUp, waits := decision{step: search}, decision{step: lost}, decision{step: wait, inFlight: 1}
	learns := func(d time.Duration) decision {
		return decision{step: wait, learning: true, until: moment(timeout + d)}
	}

	for _, test := range []struct {
		name  string
		given given
		want  decision // until defaults to the deadline; a negative inFlight counts as 0
	}{
		{"no promise", nil, givesUp},
		{"committed", given{mayRepeat, state("done")}, decision{step: settled}},
		{"an operator's answer", given{mayRepeat, state("made")}, decision{step: answered}},

		{"edited", given{edited, remembers}, decision{step: conflict}},
		{"edited, never made", given{edited, notMade}, begins},
		{"edited, no request yet", given{edited, onlyLocked, mayRepeat}, decision{step: conflict, first: true}},
		{"edited, MayRepeat", given{edited, mayRepeat}, replaces},
		{"edited, MayRepeat, uncertain", given{edited, mayRepeat, state("uncertain")}, replaces},
		{"edited, MayRepeat, in flight", given{edited, mayRepeat, inFlight}, decision{step: conflict, inFlight: 1}},
		{"edited, MayRepeat, committed", given{edited, mayRepeat, state("done")}, decision{step: conflict}},

		{"in flight by the database", given{remembers, ages(timeout-1, timeout)}, waits},
		{"in flight by the process", given{remembers, ages(timeout, timeout-1)}, waits},
		{"in flight, MayRepeat", given{mayRepeat, inFlight}, waits},
		{"in flight, nothing sent yet", given{idle, inFlight}, waits},
		{"not made", given{notMade}, begins},
		{"nothing sent", given{idle}, begins},

		{"MayRepeat", given{mayRepeat}, repeats},
		{"MayRepeat, keys refused", given{mayRepeat, refused}, begins},
		{"MayRepeat searches first", given{mayRepeat, searches}, asks},
		{"MayRepeat, not found", given{mayRepeat, searches, unfound}, repeats},
		{"MayRepeat, remembered keys refused", given{mayRepeat, searches, remembers, refused}, asks},
		{"MayRepeat was removed", given{searches, remembers, refused}, repeats},

		{"learning begins", given{crashed, remembers}, learns(3 * timeout)},
		{"learning is about to end", given{crashed, remembers, learned(3*timeout - 1)}, learns(1)},
		{"learning has ended", given{crashed, remembers, learned(3 * timeout)}, givesUp},
		{"learning for a search", given{crashed, searchable}, learns(3 * timeout)},
		{"no learning once uncertain", given{crashed, searchable, state("uncertain")}, asks},
		{"no learning with MayRepeat", given{crashed, searchable, mayRepeat}, asks},
		{"no learning without a promise", given{crashed}, givesUp},
		{"no learning if doubted", given{crashed, remembers, doubted}, givesUp},
		{"no learning if unkeyed", given{crashed, remembers, unkeyed}, givesUp},
		{"other runs had keys", given{crashed, remembers, sawKeyed}, repeats},
		{"other runs had keys, but doubted", given{crashed, remembers, sawKeyed, doubted}, givesUp},
		{"other runs had no keys", given{crashed, remembers, sawUnkeyed}, givesUp},
		{"some runs had no keys", given{crashed, remembers, sawKeyed, sawUnkeyed}, givesUp},

		{"remembered", given{remembers, searches}, repeats},
		{"the key just outlives a repeat", given{remembers, ages(lastRepeat, lastRepeat)}, repeats},
		{"the key expires by the database", given{remembers, ages(lastRepeat+1, lastRepeat)}, givesUp},
		{"the key expires by the process", given{remembers, ages(lastRepeat, lastRepeat+1)}, givesUp},
		{"a request had no key", given{remembers, unkeyed}, givesUp},
		{"older release", given{remembers, unrecorded}, repeats},
		{"older release, no run had keys", given{remembers, unrecorded, sawUnkeyed}, givesUp},
		{"older release, some runs had keys", given{remembers, unrecorded, sawUnkeyed, sawKeyed}, repeats},
		{"changed request", given{remembers, changed}, givesUp},
		{"changed request, redriven", given{remembers, changed, state("uncertain")}, repeats},

		{"search lags by the database", given{lags, ages(hour-1, hour)}, decision{step: wait, until: moment(hour)}},
		{"search lags by the process", given{lags, ages(hour, hour-1)}, decision{step: wait, until: moment(hour)}},
		{"search has caught up", given{lags, ages(hour, hour)}, asks},
	} {
		var s situation
		s.timeout, s.state, s.requests, s.firstAt, s.deadline = timeout, "open", 1, moment(0), moment(timeout)
		s.journal = callanswer.Journal{Remembers: hour, Keyed: true}
		ages(timeout, timeout)(&s)
		for _, apply := range test.given {
			apply(&s)
		}
		if test.want.until.IsZero() {
			test.want.until = s.deadline
		}

		got := s.decide(s.callFacts, s.clocks)
		if got.inFlight = max(0, got.inFlight); got != test.want {
			t.Errorf("%s: %+v, want %+v", test.name, got, test.want)
		}
	}
}

// drawSituation draws times on and around whole minutes, so that they often meet a limit exactly.
func drawSituation(r *rand.Rand) (s situation) {
	oneIn := func(n int) bool { return r.IntN(n) == 0 }
	minutes := func(n int) time.Duration { return time.Duration(r.IntN(n)) * time.Minute }
	reading := func() time.Time { return moment(minutes(6) + time.Duration(r.IntN(3)-1)) }

	s.policy = policy{
		timeout: time.Minute + minutes(2), findAfter: minutes(3), learningFor: minutes(8),
		remembers: oneIn(2), searches: oneIn(2), mayRepeat: oneIn(4), sawKeyed: oneIn(3), sawUnkeyed: oneIn(3),
	}
	s.clocks = clocks{database: reading(), process: reading().Add(-time.Millisecond)}
	s.state = []string{"open", "open", "open", "uncertain", "uncertain", "made", "done"}[r.IntN(7)]
	s.requests, s.deadline, s.otherContent = r.IntN(3), moment(minutes(3)), oneIn(6)
	s.journal = callanswer.Journal{
		Remembers: minutes(12), Searchable: oneIn(2), Keyed: oneIn(2), Unkeyed: oneIn(4), Doubted: oneIn(4),
		Unrecorded: oneIn(4), Idle: oneIn(8), Changed: oneIn(4), Refused: oneIn(4), Unfound: oneIn(4),
	}
	if !oneIn(8) {
		s.firstAt = moment(0)
	}
	return s
}

func TestEveryRequestHasAGroundInI12(t *testing.T) {
	r, grounds := rand.New(rand.NewPCG(12, 0)), make(map[string]int)
	for range 50_000 {
		s := drawSituation(r)
		d, j := s.decide(s.callFacts, s.clocks), s.journal
		if d.step != request && d.step != search {
			continue
		}

		process := s.process.Add(time.Millisecond)
		passed := func(limit time.Time) bool { return !s.database.Before(limit) && !process.Before(limit) }
		lastRepeat := s.firstAt.Add(j.Remembers - s.timeout)
		promised := s.remembers && s.database.Before(lastRepeat) && process.Before(lastRepeat)
		hadKey := !j.Unkeyed && (j.Keyed || s.sawKeyed && !s.sawUnkeyed && !j.Doubted)

		switch {
		case s.state == "done", s.state == "made":
			t.Fatalf("%+v follows a recorded success: %+v", d, s)
		case !passed(s.deadline):
			t.Fatalf("%+v overlaps the last request: %+v", d, s)
		case s.otherContent && !d.first:
			t.Fatalf("%+v gives the key to another message: %+v", d, s)
		case d.step == search: // an empty result would count as proof of no effect
			if !s.searches || !passed(s.deadline.Add(s.findAfter)) {
				t.Fatalf("%+v trusts a search that can miss the effect: %+v", d, s)
			}
		case s.firstAt.IsZero(), j.Idle:
			grounds["no effect"]++
		case s.mayRepeat:
			grounds["MayRepeat"]++
		case promised && hadKey && !d.first:
			grounds["recognised key"]++
		default:
			t.Fatalf("%+v can take effect twice: %+v", d, s)
		}
	}

	if len(grounds) != 3 {
		t.Errorf("the drawn situations reach only %v", grounds)
	}
}
