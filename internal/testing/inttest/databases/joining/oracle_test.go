package joining

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A verdict is the oracle's judgement of a result.
type verdict struct {
	fault   string // empty if the result meets the specification
	detail  string
	refusal error // why a run failed that succeeds on a plain pool, or may
}

var duplicate = regexp.MustCompile(`duplicate key|Duplicate entry|UNIQUE constraint`)

// vague matches errors that are only the consequence of something else.
var vague = regexp.MustCompile(`(?i)(commands ignored until end of transaction block( \(\w* ?25P02\))?|bad connection|` +
	`conn (closed|busy)|already been committed or rolled back|deadline exceeded|savepoint \S+ does not exist.*|` +
	`no such savepoint.*)$`)

// judge compares a result with the specification, apart from the allowed differences.
func (tg *target) judge(p program, got result, allowed []difference) (v verdict) {
	committed := p.clone()
	commits := 0
	for m, err := range got.errs {
		switch {
		case err == nil:
			commits++
			continue
		case p.messages:
			committed.actors[m] = nil
		default:
			committed.actors = nil
		}
		if intended := errors.Is(err, errBusiness) || p.constructs["handler fails"] && duplicate.MatchString(err.Error()); !intended {
			v.refusal = err
		}
	}
	fault := func(name, format string, args ...any) verdict {
		return verdict{name, fmt.Sprintf(format, args...), v.refusal}
	}

	switch {
	case got.claims != commits:
		return fault("wrong number of claims", "%d claims after %d successful runs", got.claims, commits)
	case got.leftovers != "" && (commits == 0 || !p.leaves):
		return fault("state left on a pooled connection", "%s", got.leftovers)
	case commits == 0 && got.tables != "":
		return fault("a failed run changed tables", "%s", got.tables)
	case v.refusal != nil && p.ordinary():
		return fault("an ordinary program is refused", "%v", v.refusal)
	case v.refusal != nil && vague.MatchString(strings.Split(v.refusal.Error(), "\n")[0]):
		return fault("the error does not name the cause", "%v", v.refusal)
	case v.refusal != nil && strings.Contains(v.refusal.Error(), "left a transaction open"): // no program does
		return fault("the error names a wrong cause", "%v", v.refusal)
	case commits == 0:
		return v
	}

	// A plain pool loses such a write, too, but pgxinbox promises more. database/sql does not show it to a driver.
	for _, s := range slices.Concat(committed.actors...) {
		if tg.driver == "" && s.verb == write && s.ended && !strings.HasPrefix(s.on, "tx") {
			return fault("the claim commits without a write on an ended context", "step %d", s.id)
		}
	}

	widest, strictest := committed.clone(), committed.clone()
	for _, d := range allowed {
		d.allow(&widest, tg.dialect, got.seen)
		if d.promised {
			d.allow(&strictest, tg.dialect, got.seen)
		}
	}
	mismatch := tg.search(widest, got)
	if mismatch == "" || !reflect.DeepEqual(widest, strictest) && tg.search(strictest, got) == "" {
		return v
	}
	if early, ok := snapshotAtClaim(committed, tg.dialect, allowed); ok && tg.search(early, got) == "" {
		return v
	}
	return fault("no plain pool gives this result", "%s", mismatch)
}

// mostSchedules bounds the search. Nearly every result is found with one of the first three.
const mostSchedules = 3000

// search looks for a schedule under which the plain pool gives a result. If there is none, it describes the first try.
func (tg *target) search(p program, got result) (mismatch string) {
	rank := map[int]int{}
	for i, id := range got.order {
		rank[id] = i
	}
	// The likely schedules: the order in which the steps returned, and one message after the other.
	guesses := []func(ready []int, next []step) int{func(ready []int, next []step) int {
		return slices.MinFunc(ready, func(a, b int) int { return cmp.Compare(rank[next[a].id], rank[next[b].id]) })
	}}
	if p.messages {
		guesses = slices.Insert(guesses, 0,
			func(ready []int, _ []step) int { return ready[0] },
			func(ready []int, _ []step) int { return ready[len(ready)-1] })
	}
	for _, guess := range guesses {
		if mismatch = tg.runPlain(p, got, guess); mismatch == "" {
			return ""
		}
	}

	// Goroutines take turns by transaction, and such schedules are few.
	if found, _ := tg.searchAll(p, got, true); found {
		return ""
	}
	found, tries := tg.searchAll(p, got, false)
	switch {
	case found:
		return ""
	case tries > mostSchedules:
		return mismatch + fmt.Sprintf(" (the search gave up after %d schedules)", mostSchedules)
	case len(p.actors) > 1:
		return mismatch + fmt.Sprintf(" (and none of the %d other ways to interleave fits)", tries)
	}
	return mismatch
}

// searchAll tries schedules depth first. A run ends at its first mismatch, which excludes all that begin like it.
// With whole, nothing comes between the statements of a transaction.
func (tg *target) searchAll(p program, got result, whole bool) (found bool, tries int) {
	type fork struct{ taken, of int }
	var path []fork
	for tries = 1; tries <= mostSchedules; tries++ {
		depth, last := 0, ""
		if tg.runPlain(p, got, func(ready []int, next []step) int {
			if i := slices.IndexFunc(ready, func(i int) bool { return next[i].on == last }); whole && i >= 0 && strings.HasPrefix(last, "tx") {
				return ready[i]
			}
			if depth++; depth > len(path) {
				path = append(path, fork{0, len(ready)})
			}
			chosen := ready[path[depth-1].taken%len(ready)]
			last = next[chosen].on
			return chosen
		}) == "" {
			return true, tries
		}

		for path = path[:depth]; len(path) > 0 && path[len(path)-1].taken+1 >= path[len(path)-1].of; {
			path = path[:len(path)-1]
		}
		if len(path) == 0 {
			break
		}
		path[len(path)-1].taken++
	}
	return false, tries
}

// runPlain runs a program on the plain pool, one step at a time, until it differs from got. A step that would wait
// for a lock does not fit: the schedule in which it comes later does.
func (tg *target) runPlain(p program, got result, choose func(ready []int, next []step) int) (mismatch string) {
	tg.ofPlain.reset()
	db, rest := tg.pool(p.level, true), slices.Clone(p.actors)
	actors := make([]*actor, len(rest))
	for i := range actors {
		actors[i] = newActor(context.Background(), db, sqlHandle{tg.ofPlain.admin})
		actors[i].plain = true
	}
	defer func() {
		for i, a := range actors {
			a.abandon(rest[i])
		}
		if p.stateful {
			db.each(tg.clean)
		}
	}()

	held := locks{}
	for {
		var ready []int
		next, unfinished := make([]step, len(rest)), false
		for i, steps := range rest {
			if len(steps) > 0 {
				unfinished = true
				if next[i] = steps[0]; !held.blocks(i, next[i]) {
					ready = append(ready, i)
				}
			}
		}
		if !unfinished {
			break
		}
		if len(ready) == 0 {
			return "the plain pool deadlocks"
		}

		// The order of a step that no other connection notices does not matter.
		i := ready[0]
		if at := slices.IndexFunc(ready, func(i int) bool {
			return next[i].private && (p.level == readCommitted || !next[i].takesSnapshot())
		}); at >= 0 {
			i = ready[at]
		} else if len(ready) > 1 {
			i = choose(ready, next)
		}
		s := next[i]
		rest[i] = rest[i][1:]
		want := actors[i].do(s)
		held.update(i, s)
		if failed := strings.HasPrefix(want, "error"); s.id == 0 && failed {
			return fmt.Sprintf("%v, which the oracle added, gives %q", s, want)
		} else if !failed && s.instead != "" {
			want = s.instead
		}
		if s.id != 0 && !s.accepts(want, got.seen[s.id]) {
			return fmt.Sprintf("step %d gives %q, on the plain pool %q", s.id, got.seen[s.id], want)
		}
	}

	if _, want := tg.ofPlain.tables(); want != got.tables {
		return fmt.Sprintf("the tables are {%s}, on the plain pool {%s}", got.tables, want)
	}
	return ""
}

func (s step) accepts(plain, joined string) bool {
	want, err1 := strconv.ParseInt(plain, 10, 64)
	got, err2 := strconv.ParseInt(joined, 10, 64)
	if s.sums && err1 == nil && err2 == nil {
		return got&^s.may == (want|s.must)&^s.may
	}
	return plain == joined
}

// locks saves the search most waits for the server. It may know fewer locks than the server, never more.
type locks map[string]holder

type holder struct {
	actor int
	on    string
}

func (l locks) blocks(actor int, s step) bool {
	h, ok := l[s.locks]
	return ok && h.actor != actor
}

func (l locks) update(actor int, s step) {
	if s.locks == "session" || s.locks != "" && strings.HasPrefix(s.on, "tx") {
		l[s.locks] = holder{actor, s.on}
	}
	ends := s.verb == commit || s.verb == rollback || s.savepoint == -1 || s.ignored && s.verb != exec && s.locks == ""
	for name, h := range l {
		if name == "session" && s.unlocks || name != "session" && ends && h == (holder{actor, s.on}) {
			delete(l, name)
		}
	}
}
