package join

import (
	"database/sql"
	"reflect"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// execution is one statement of the user with its arguments. The reads of its tables share it.
type execution struct {
	// statement has the sender's own arguments until it is recorded. Those may be read only while Protect runs.
	statement Statement
	recorded  bool

	text   *parsedText
	access *Access
	tokens tokens

	// step is when it was sent, and trueAt the last step at which it is known to have had the same result.
	step, trueAt int
	// overwritten reports that the run has written one of its tables since. The result of a second execution can then
	// differ without any other transaction.
	overwritten bool

	// Most statements have few arguments, and read one table. This is the memory for them.
	fewArgs   [4]any
	firstRead unlockedRead
}

// record asks the sender to record the result, and keeps the arguments for a second execution.
func (e *execution) record() {
	if e.recorded {
		return
	}
	e.recorded = true
	if e.statement.Result == nil {
		e.statement.Result = new(Result)
	}

	copies := slices.Grow(e.fewArgs[:0], len(e.statement.Args))
	for _, arg := range e.statement.Args {
		copies = append(copies, copyOf(arg))
	}
	e.statement.Args = copies
}

func (e *execution) result() digest { return e.statement.Result.get() }

// foundNothing reports whether the statement has no row that could be locked.
func (e *execution) foundNothing() bool {
	d := e.result()
	return d.complete && d.rows == 0
}

// copyOf returns a shallow copy of an argument, because the handler may reuse a variable, a slice or a map for its next
// statement.
func copyOf(arg any) any {
	if named, ok := arg.(sql.NamedArg); ok {
		return sql.Named(named.Name, copyOf(named.Value))
	}

	v := reflect.ValueOf(arg)
	switch kind := v.Kind(); {
	case kind == reflect.Pointer && !v.IsNil():
		pointer := reflect.New(v.Type().Elem())
		pointer.Elem().Set(v.Elem())
		return pointer.Convert(v.Type()).Interface()
	case kind == reflect.Slice && !v.IsNil():
		return reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v).Interface()
	case kind == reflect.Map && !v.IsNil():
		entries := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			entries.SetMapIndex(key, value)
		}
		return entries.Interface()
	}
	return arg
}

// unlockedRead is one table of a statement whose result the run may rely on, although no lock may protect it.
type unlockedRead struct {
	*execution

	table string
	facts *tableFacts // see factsOfRead
	// key is valid with knowsKey, see keyOf.
	key      []equality
	knowsKey bool

	// isWrite reports that the statement is an UPDATE or DELETE, and its result the number of rows that it has found.
	isWrite bool
	// underLock reports that the handler had taken a lock of its own.
	underLock bool
	// earlierTables is how many of protection.written the run had written before. Above 0, this is a late read.
	earlierTables int
	// ownWriteStep is the step of the last write to its table before it, or 0.
	ownWriteStep int
	// firstStep is the step of the first execution of its statement, as in a loop.
	firstStep int

	// needsRows reports that a write has relied on the rows that it has found.
	needsRows bool
	// lockStep is the step of a lock that covers all rows from which it has read, or 0. locksOwnResult reports that these
	// are just the rows of its result, and not those under an aggregate, or the whole table.
	lockStep       int
	locksOwnResult bool
	// lostLockFirst reports that a rollback to a savepoint has released a lock which was taken before the read.
	lostLockFirst bool
	// savedAlone reports that a write has saved the row of this read, while no other read of the table was pending.
	savedAlone bool
	// insert is the result of the INSERT of the unique key that it has looked for in vain, or nil.
	insert *Result
	// witness is set by takeWitness, or nil.
	witness *Statement
	// flagsPostponed reports that a late read was sent without an attempt to take its flags.
	flagsPostponed bool
}

func (j *Join) factsOfRead(r *unlockedRead) *tableFacts {
	if r.facts == nil {
		r.facts = j.factsOf(r.tokens, r.table)
	}
	return r.facts
}

func (r *unlockedRead) noteLockedRows(step int) {
	r.lockStep = step
	r.locksOwnResult = true
}

func (r *unlockedRead) hasSameStatement(other *unlockedRead) bool {
	return other.table == r.table && other.access.Shape == r.access.Shape && other.isWrite == r.isWrite
}

// standFor makes r represent a later execution of its statement, too. Its result then cannot be compared.
func (r *unlockedRead) standFor(later *unlockedRead) {
	unknown := *r.execution
	unknown.statement.Result = nil
	r.execution = &unknown

	r.earlierTables = max(r.earlierTables, later.earlierTables)
	r.underLock = r.underLock && later.underLock
	if later.lockStep == 0 {
		r.lockStep = 0
	}
}

// isSettled reports whether the read needs no further protection. An UPDATE that has found rows holds their locks, and
// an INSERT that has succeeded shows that its key was free.
func (r *unlockedRead) isSettled() bool {
	return r.isWrite && r.result().rows > 0 || r.insert.get().complete
}

// isDone reports whether the run holds the rows that the statement has found, and has written them.
func (r *unlockedRead) isDone() bool {
	return r.isSettled() || r.overwritten && (r.lockStep != 0 || r.savedAlone)
}

// clocks has the built-in functions that give another value at each execution, also within a transaction.
var clocks = map[*sqldb.Dialect]map[string]bool{
	sqldb.Postgres: setOf(`clock_timestamp statement_timestamp timeofday random gen_random_uuid uuidv4 uuidv7`),
	sqldb.MySQL: setOf(`now sysdate curtime current_time current_timestamp localtime localtimestamp unix_timestamp utc_time
		utc_timestamp rand uuid uuid_short`),
}

// isComparable reports whether a second execution shows what other transactions have changed, and nothing else.
func (j *Join) isComparable(r *unlockedRead) bool {
	return !r.overwritten && !j.readsClock(r) && j.canRepeat(r)
}

func (j *Join) readsClock(r *unlockedRead) bool {
	return r.text.statement.names(clocks[j.rules.Words.Dialect])
}

// canRepeat reports whether a read has a known result, and can be executed a second time. So can an UPDATE that has
// found no row: if it finds one then, the run is rolled back.
func (j *Join) canRepeat(r *unlockedRead) bool {
	return r.result().complete && j.isHarmless(r)
}

// isHarmless reports whether a further execution of a statement leaves nothing behind.
func (j *Join) isHarmless(r *unlockedRead) bool {
	s := &r.text.statement
	ts := r.tokens
	switch {
	case len(s.parts) != 1 || s.opaque || s.locks != 0:
		return false
	case !j.postgres() && (ts.has("@") || ts.has("into")): // it may set a variable
		return false
	case r.isWrite:
		showsRows := r.result().counted || ts.has("returning")
		if !showsRows || !ts.is(0, "update") && !ts.is(0, "delete") {
			return false
		}
	case s.effect != reads && (s.effect != changesState || !s.locksRows):
		return false
	}
	return !slices.ContainsFunc(s.calls, j.mayHaveEffect)
}

// mayHaveEffect asks the catalog about a function, once a minute. An error fails the run.
func (j *Join) mayHaveEffect(function string) bool {
	if has, known := j.rules.effects.get(function); known {
		return has
	}

	e, err := j.effectOf([]string{function})
	if j.Refuse(err) != nil {
		return true
	}
	j.rules.effects.set(strings.Clone(function), e != reads)
	return e != reads
}
