package joining

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A verb is what a step calls.
type verb string

const (
	exec     verb = "Exec"
	write    verb = "Write" // Exec whose number of rows is observed
	query    verb = "Query"
	begin    verb = "BeginTx"
	commit   verb = "Commit"
	rollback verb = "Rollback"
	cancelTx verb = "CancelContext" // ends the context of a transaction
	acquire  verb = "Conn"
	release  verb = "Close"
	peek     verb = "QueryOnAnotherPool"
	giveUp   verb = "return errBusiness"
)

// lastValue as an argument stands for what the goroutine's last query returned.
const lastValue = "last"

// A step is one call of a repository.
type step struct {
	id    int // from 1; 0 for a step that the oracle added
	verb  verb
	on    string // the handle: "db", or what an earlier step opened
	opens string
	sql   string
	arg   string

	readOnly bool // of BeginTx
	ignored  bool // the program goes on after an error
	ended    bool // the context has ended
	spawned  bool // runs in a new goroutine, for which the program waits
	yields   bool // the next goroutine or message has its turn afterwards
	deferred int  // also runs after a failure, if the step with this id succeeded

	// What the step means, for the oracle.
	amount     int64  // added to the ledger; each write has its own bit
	sums       bool   // returns the sum of the ledger
	locks      string // a row or "key" until the transaction ends, or "session" until unlocks
	unlocks    bool
	savepoint  int    // +1 sets one, -1 rolls back to it and keeps it, -2 releases it
	clock      bool   // observes whether now() has moved since the first such step
	dangling   bool   // violates a deferred constraint until its parent is inserted
	setting    bool   // a setting of the session
	inFunction bool   // a stored function makes a local setting
	lasting    string // the same statement for a whole session
	private    bool   // no other connection can notice it

	// Set by intended differences.
	instead   string // the result, whatever the server says
	may, must int64  // amounts that a sum may or must have, beyond the plain one
}

// A program is what one or two handlers do.
type program struct {
	actors     [][]step // goroutines of one handler, or messages
	messages   bool
	level      level
	constructs map[construct]bool
	leaves     bool // a setting stays on the connection of a plain pool, too
	stateful   bool // connections need cleaning afterwards
}

// A level is the default isolation level of a pool.
type level string

const (
	readCommitted  level = "read committed"
	repeatableRead level = "repeatable read"
	serializable   level = "serializable"
)

// A construct is a feature of programs. Those that begin with "*" are not ordinary: a run with one may be refused.
type construct string

const strongerDefault construct = "stronger default isolation"

func (c construct) ordinary() bool { return c[0] != '*' }

func (p program) names() []construct { return slices.Sorted(maps.Keys(p.constructs)) }

func (p program) has(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !p.constructs[construct(name)] })
}

func (p program) ordinary() bool {
	return !slices.ContainsFunc(p.names(), func(c construct) bool { return !c.ordinary() })
}

func (p program) clone() program {
	p.actors = slices.Clone(p.actors)
	for i := range p.actors {
		p.actors[i] = slices.Clone(p.actors[i])
	}
	return p
}

// schedule returns whose turn each step is.
func (p program) schedule() (turns []int) {
	next := make([]int, len(p.actors))
	for more := true; more; {
		more = false
		for a, steps := range p.actors {
			for next[a] < len(steps) {
				turns, more = append(turns, a), true
				next[a]++
				if steps[next[a]-1].yields {
					break
				}
			}
		}
	}
	return turns
}

func (s step) String() string {
	var text string
	switch s.verb {
	case begin, acquire:
		text = fmt.Sprintf("%s := %s.%s()", s.opens, s.on, s.verb)
	case exec, write, query:
		text = fmt.Sprintf("%s: %s", s.on, strings.ReplaceAll(s.sql, "\n", `\n`))
	case peek:
		text = "another pool: " + s.sql
	case giveUp:
		text = string(s.verb)
	default:
		text = fmt.Sprintf("%s.%s()", s.on, s.verb)
	}

	for _, note := range []struct {
		applies bool
		text    string
	}{
		{s.arg != "", s.arg}, {s.readOnly, "read-only"}, {s.ignored, "error ignored"}, {s.ended, "ended context"},
		{s.spawned, "in a new goroutine, awaited"},
	} {
		if note.applies {
			text += " [" + note.text + "]"
		}
	}
	return text
}

// format lists the steps in the order of the schedule, each with what it returned.
func (p program) format(seen map[int]string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "  the pool's default is %s\n", p.level)
	next := make([]int, len(p.actors))
	for _, a := range p.schedule() {
		s := p.actors[a][next[a]]
		next[a]++

		who := ""
		if p.messages {
			who = fmt.Sprintf("message %c  ", 'A'+a)
		} else if len(p.actors) > 1 {
			who = fmt.Sprintf("goroutine %c  ", 'A'+a)
		}
		fmt.Fprintf(&b, "  %2d  %s%s", s.id, who, s)
		if result := seen[s.id]; result != "" {
			fmt.Fprintf(&b, "  -> %s", result)
		}
		b.WriteString("\n")
	}
	return b.String()
}
