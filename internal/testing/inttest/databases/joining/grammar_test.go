package joining

import (
	"fmt"
	"slices"
)

// A generator writes a program for one database.
type generator struct {
	*tape
	program

	dialect  dialect
	family   family
	tag      string // a format that adds a comment to a statement
	careless bool   // every error is ignored
	demoted  bool   // a transaction has set a role that owns no table
	steps    int
	writes   int
	handles  int
	open     []*scope // the transactions of the current actor, oldest first
	late     []func() // ends of transactions that outlive an older one
}

// A family is a kind of program. Each leaves out what has no defined result on a plain pool.
type family int

const (
	sequential  family = iota // one transaction at a time
	overlapping               // statements and transactions beside an open transaction
	oneSession                // as sequential, with state that outlasts transactions
	goroutines
	twoMessages
)

// A scope is a handle that statements run on.
type scope struct {
	name         string
	tx, readOnly bool
	names        int // cursors and temporary tables so far
	savepoints   int
	foreign      int // writes on other handles while this one was open
}

func newGenerator(t *tape, d dialect) *generator {
	g := &generator{tape: t, dialect: d, tag: "%s"}
	g.program = program{actors: [][]step{nil}, constructs: map[construct]bool{}, level: d.levels()[0]}
	return g
}

func draw(t *tape, d dialect) program {
	g := newGenerator(t, d)
	g.family = []family{
		sequential, sequential, sequential, overlapping, overlapping, overlapping,
		oneSession, goroutines, goroutines, twoMessages, twoMessages,
	}[t.pick(11)]

	g.level = d.levels()[t.pick(len(d.levels()))]
	if d == mysqlDialect && g.level == serializable && g.family == overlapping {
		g.level = repeatableRead // or the plain pool would wait for its own read locks
	}
	if g.level != readCommitted && d != sqliteDialect {
		g.uses(strongerDefault)
	}
	if tag := t.pick(8); tag >= 5 {
		g.tag = []string{"/*tag*/ %s", "-- name: Step :exec\n%s", "%s /*route='commit'*/"}[tag-5]
		g.uses("comment tag")
	}
	if g.careless = t.chance(10); g.careless {
		g.uses("*every error ignored")
	}

	switch g.family {
	case goroutines:
		g.uses("goroutines")
		g.concurrently(2+t.pick(4)/3, func() { g.many(2, g.goroutineUnit) })
	case twoMessages:
		g.uses("two messages")
		g.messages = true
		g.concurrently(2, g.messageUnit)
	default:
		g.many(4, func() { g.unit(pool()) })
		if t.chance(8) {
			g.fail(pool())
		}
	}
	return g.program
}

func pool() *scope { return &scope{name: "db"} }

func (g *generator) postgres() bool { return g.dialect == postgresDialect }
func (g *generator) server() bool   { return g.dialect != sqliteDialect }
func (g *generator) alone() bool    { return g.family < goroutines }

func (g *generator) uses(c construct) { g.constructs[c] = true }

// emit appends a step to the current actor, and returns its id.
func (g *generator) emit(s step) int {
	g.steps++
	s.id = g.steps
	s.ignored = s.ignored || g.careless && s.verb != begin && s.verb != acquire && s.verb != giveUp
	s.yields = !g.alone() && g.chance(50)
	if s.sql != "" && s.verb != peek {
		s.sql = fmt.Sprintf(g.tag, s.sql)
	}
	last := len(g.actors) - 1
	g.actors[last] = append(g.actors[last], s)
	return s.id
}

func (g *generator) concurrently(actors int, body func()) {
	g.actors = nil
	for range actors {
		g.actors = append(g.actors, nil)
		body()
	}
}

// unit is something that a repository's method does on a pool or a connection.
func (g *generator) unit(on *scope) {
	lasting, db := g.family == oneSession, on.name == "db"
	g.oneOf(
		option{3, true, func() { g.statement(on) }},
		option{9, true, func() { g.transaction(on, func(tx *scope) { g.body(tx) }) }},
		option{2, db && g.server(), func() { g.sessionLock(func(conn *scope) { g.lockedUnits(conn) }) }},
		option{1, true, func() { g.ignoredFailure(on) }},
		option{1, true, func() { g.endedStatement(on) }},
		option{1, db && !lasting, g.endedTransaction},
		option{1, true, g.peek},
		option{1, true, func() { g.many(3, func() { g.transaction(on, g.page) }) }},
		option{1, g.family == sequential && g.dialect != mysqlDialect, func() { g.deferredConstraint(on) }},
		option{4, lasting && db && g.server(), g.sessionSetting},
		option{3, lasting && g.postgres(), func() { g.localOutside(on) }},
		option{2, lasting && g.postgres(), func() { g.storedFunction(on) }},
		option{1, lasting, func() { g.savepointOutside(on) }},
		option{1, lasting && db, g.transactionAsText},
	)
}

// page is one of several transactions of an import.
func (g *generator) page(tx *scope) {
	if tx.readOnly {
		g.read(tx)
	} else {
		g.staging(tx)
	}
}

func (g *generator) lockedUnits(conn *scope) {
	g.many(2, func() { g.unit(conn) })
	if g.chance(15) {
		g.fail(conn)
	}
}

// body is the inside of a transaction.
func (g *generator) body(tx *scope) {
	overlaps := g.family == overlapping
	g.many(4, func() {
		g.oneOf(
			option{8, true, func() { g.statement(tx) }},
			option{2, tx.savepoints < 2, func() { g.savepoint(tx) }},
			option{3, g.postgres(), func() { g.setLocal(tx) }},
			option{2, !tx.readOnly, func() { g.staging(tx) }},
			option{1, g.postgres(), func() { g.cursor(tx) }},
			option{1, g.alone(), func() { g.ignoredFailure(tx) }},
			option{1, g.alone() && g.chance(30), func() { g.endedStatement(tx) }},
			option{5, overlaps, g.beside},
			option{4, overlaps && len(g.open) < 3, g.nested},
			option{2, overlaps, func() { g.spawn(tx) }},
		)
	})
}

func (g *generator) transaction(on *scope, body func(tx *scope)) {
	readOnly, rollsBack, failsFirst := g.chance(12), g.chance(25), g.chance(25)
	tx, began := g.begin(on, readOnly && g.family != twoMessages)
	outlives := len(g.open) > 1 && g.chance(20)
	body(tx)

	late := g.late
	g.late = nil
	end := func() {
		if rollsBack && failsFirst && g.family != twoMessages {
			g.uses("rollback after an error")
			g.failure(tx)
		}
		g.end(tx, began, rollsBack)
	}
	if outlives {
		g.uses("*transactions that end in the order of their beginning")
		g.late = slices.Concat(late, []func(){end})
		return
	}
	end()
	for _, end := range late {
		end()
	}
}

func (g *generator) begin(on *scope, readOnly bool) (tx *scope, id int) {
	g.uses("transaction")
	if readOnly {
		g.uses("read-only transaction")
	}
	g.handles++
	tx = &scope{name: fmt.Sprint("tx", g.handles), tx: true, readOnly: readOnly}
	g.open = append(g.open, tx)
	return tx, g.emit(step{verb: begin, on: on.name, opens: tx.name, readOnly: readOnly, private: true})
}

func (g *generator) end(tx *scope, began int, rollsBack bool) {
	g.open = slices.DeleteFunc(g.open, func(s *scope) bool { return s == tx })
	if !rollsBack {
		g.emit(step{verb: commit, on: tx.name, deferred: began})
		return
	}
	g.uses("rollback")
	if tx.foreign > 0 {
		g.uses("*rollback around a write of another handle")
	}
	g.emit(step{verb: rollback, on: tx.name, deferred: began})
}

func (g *generator) savepoint(tx *scope) {
	g.uses("savepoint")
	tx.savepoints++
	name, foreign := fmt.Sprint("SAVEPOINT s", tx.savepoints), tx.foreign
	g.emit(step{verb: exec, on: tx.name, sql: name, savepoint: +1, private: true})
	g.body(tx)

	if ending := g.pick(3); ending > 0 {
		if ending == 2 {
			g.uses("rollback after an error")
			g.failure(tx)
		}
		if tx.foreign > foreign {
			g.uses("*rollback around a write of another handle")
		}
		g.emit(step{verb: exec, on: tx.name, sql: "ROLLBACK TO " + name, savepoint: -1})
	}
	g.emit(step{verb: exec, on: tx.name, sql: "RELEASE " + name, savepoint: -2, private: true})
	tx.savepoints--
}

// beside is a statement on the pool or on an older transaction.
func (g *generator) beside() {
	on, writes := pool(), g.writes
	if len(g.open) > 1 && g.chance(40) {
		g.uses("*statement of an older transaction")
		on = g.open[0]
	}
	g.statement(on)
	if g.writes > writes {
		g.uses("write beside a transaction")
	} else {
		g.uses("read beside a transaction")
	}
}

func (g *generator) nested() {
	g.uses("nested transaction")
	g.transaction(pool(), g.body)
}

// spawn waits for a goroutine while a transaction is open.
func (g *generator) spawn(tx *scope) {
	g.oneOf(
		option{2, true, func() { g.uses("goroutine on its parent's transaction"); g.statement(tx) }},
		option{3, true, func() { g.uses("*awaited goroutine beside a transaction"); g.read(pool()) }},
		option{1, g.server(), func() { g.uses("*awaited goroutine beside a transaction"); g.insert(pool()) }},
	)
	steps := g.actors[0]
	steps[len(steps)-1].spawned = true
}

func (g *generator) connection(body func(conn *scope)) {
	g.handles++
	conn := &scope{name: fmt.Sprint("conn", g.handles)}
	id := g.emit(step{verb: acquire, on: "db", opens: conn.name, private: true})
	body(conn)
	g.emit(step{verb: release, on: conn.name, deferred: id, private: true})
}

func (g *generator) sessionLock(body func(conn *scope)) {
	g.uses("session lock")
	g.stateful = true
	lock, unlock := "SELECT pg_advisory_lock(7)", "SELECT pg_advisory_unlock(7)"
	take := exec
	if !g.postgres() {
		lock, unlock, take = "SELECT GET_LOCK(DATABASE(), 5)", "SELECT RELEASE_LOCK(DATABASE())", query
	}
	g.connection(func(conn *scope) {
		id := g.emit(step{verb: take, on: conn.name, sql: lock, locks: "session"})
		body(conn)
		g.emit(step{verb: query, on: conn.name, sql: unlock, unlocks: true, deferred: id})
	})
}

// goroutineUnit is what a goroutine of an errgroup does.
func (g *generator) goroutineUnit() {
	g.oneOf(
		option{3, true, func() { g.statement(pool()) }},
		option{4, true, func() { g.transaction(pool(), g.body) }},
		option{2, true, func() { g.transaction(pool(), func(tx *scope) { g.contend(tx) }) }},
		option{2, g.server(), func() { g.sessionLock(g.lockedContention) }},
		option{3, true, func() { g.many(3, func() { g.read(pool()) }) }},
		option{3, true, func() {
			tx, began := g.begin(pool(), false)
			g.transfer(tx)
			g.end(tx, began, g.chance(25))
		}},
	)
}

// messageUnit commits once, so that a plain pool has no state in between to show to the other message.
func (g *generator) messageUnit() {
	g.oneOf(
		option{5, true, func() { g.transaction(pool(), g.contend) }},
		option{3, g.server(), func() { g.sessionLock(g.lockedContention) }},
		option{1, true, func() { g.withdraw(pool()) }},
	)
	if g.chance(8) {
		g.uses("handler fails")
		g.emit(step{verb: giveUp})
	}
}

func (g *generator) lockedContention(conn *scope) {
	g.oneOf(
		option{3, true, func() { g.transaction(conn, g.contend) }},
		option{1, true, func() { g.withdraw(conn) }},
	)
}

// contend works on the rows that the other actors want, too.
func (g *generator) contend(tx *scope) {
	g.many(2, func() {
		g.oneOf(
			option{1, true, func() { g.read(tx) }},
			option{4, !tx.readOnly, func() { g.withdraw(tx) }},
			option{3, !tx.readOnly, func() { g.book(tx) }},
			option{1, !tx.readOnly, func() { g.transfer(tx) }},
			option{1, g.postgres(), func() {
				g.uses("transaction lock")
				g.emit(step{verb: exec, on: tx.name, sql: "SELECT pg_advisory_xact_lock(8)", locks: "key"})
			}},
		)
	})
}
