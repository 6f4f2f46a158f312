package joining

import (
	"fmt"
	"slices"
)

const sumOfLedger = "SELECT sum(n) FROM ledger"

func (g *generator) statement(on *scope) {
	writes := !on.readOnly && g.writes < 55
	first := len(g.open) == 0 || on == g.open[0] && len(g.open) == 1 && g.family != overlapping
	g.oneOf(
		option{5, true, func() { g.read(on) }},
		option{4, writes, func() { g.add(on) }},
		option{2, writes, func() { g.insert(on) }},
		option{2, writes && g.postgres(), func() { g.tenantWrite(on, first) }},
	)
}

func (g *generator) read(on *scope) {
	sum := func(sql string) { g.emit(step{verb: query, on: on.name, sql: sql, sums: true}) }
	g.oneOf(
		option{4, true, func() { sum(sumOfLedger) }},
		option{2, true, func() {
			g.uses("read with functions")
			reads := g.dialect.readsWithFunctions()
			sum(reads[g.pick(len(reads))])
		}},
		option{2, g.postgres() || g.server() && g.family == oneSession, func() {
			g.emit(step{verb: query, on: on.name, sql: g.dialect.showSettings(), private: true})
		}},
		option{2, g.postgres(), func() {
			g.uses("row-level security")
			g.emit(step{verb: query, on: on.name, sql: "SELECT count(*) FROM docs", private: true})
		}},
		option{1, g.postgres() && g.family == sequential, func() { g.clock(on) }},
	)
}

func (g *generator) clock(on *scope) {
	g.uses("now()")
	g.emit(step{verb: query, on: on.name, sql: "SELECT now()::text", clock: true})
}

// amount returns a bit that no other write has, so a sum shows which writes it includes.
func (g *generator) amount(on *scope) int64 {
	for _, tx := range g.open {
		if tx != on {
			tx.foreign++
		}
	}
	g.writes++
	return 1 << min(g.writes-1, 56)
}

func (g *generator) add(on *scope) {
	row, n := 1+g.pick(2), g.amount(on)
	id, arg := fmt.Sprint(row), ""
	if g.writes%2 == 1 { // a connection keeps such a statement prepared for later programs
		id, arg = g.dialect.number(), id
	}
	sql := fmt.Sprintf("UPDATE ledger SET n = n + %d WHERE id = %s", n, id)
	g.emit(step{verb: write, on: on.name, sql: sql, arg: arg, amount: n, locks: fmt.Sprint("row ", row)})
}

// transfer makes two writes, of which no one may see only the first.
func (g *generator) transfer(tx *scope) {
	g.add(tx)
	g.add(tx)
}

func (g *generator) insert(on *scope) {
	n := g.amount(on)
	sql := fmt.Sprintf("INSERT INTO ledger VALUES (%d, %d)", 10+g.writes, n)
	g.emit(step{verb: write, on: on.name, sql: sql, amount: n})
}

// tenantWrite depends on the tenant. Only the first open transaction locks rows for it.
func (g *generator) tenantWrite(on *scope, locks bool) {
	g.uses("row-level security")
	n := g.amount(on)
	sql := fmt.Sprintf("INSERT INTO notes SELECT %d, count(*) FROM docs", g.writes)
	if locks {
		sql = fmt.Sprintf("UPDATE docs SET n = n + %d", n)
	}
	g.emit(step{verb: write, on: on.name, sql: sql})
}

// withdraw reads a row and writes it back.
func (g *generator) withdraw(on *scope) {
	g.uses("read, then write back")
	get := step{verb: query, on: on.name, sql: "SELECT n FROM ledger WHERE id = 1"}
	if on.tx && g.server() && g.chance(25) {
		g.uses("locking read")
		get.sql, get.locks = get.sql+" FOR UPDATE", "row 1"
	}
	g.emit(get)
	sql := fmt.Sprintf("UPDATE ledger SET n = %d + %s WHERE id = 1", g.amount(on), g.dialect.number())
	g.emit(step{verb: write, on: on.name, sql: sql, arg: lastValue, locks: "row 1"})
}

// book counts the bookings of a room, and inserts one that records the count. Two with 0 are a double booking.
func (g *generator) book(tx *scope) {
	g.uses("count, then insert")
	count := "SELECT count(*) FROM bookings WHERE room = 1"
	g.oneOf(
		option{1, true, func() {}},
		option{3, g.dialect == mysqlDialect, func() { g.uses("locking read"); count += " FOR UPDATE" }},
		option{2, g.server(), func() {
			g.uses("locking read")
			g.emit(step{verb: query, on: tx.name, sql: "SELECT id FROM ledger WHERE id = 2 FOR UPDATE", locks: "row 2"})
		}},
	)
	g.emit(step{verb: query, on: tx.name, sql: count})
	g.amount(tx)
	sql := fmt.Sprintf("INSERT INTO bookings VALUES (%d, 1, %s)", g.writes, g.dialect.number())
	g.emit(step{verb: write, on: tx.name, sql: sql, arg: lastValue})
}

func (g *generator) tenant() string { return []string{"a", "b"}[g.pick(2)] }

func (g *generator) setLocal(tx *scope) {
	g.uses("SET LOCAL")
	g.stateful = true
	s, tenant := step{verb: exec, on: tx.name, private: true}, g.tenant()
	switch g.pick(7) {
	case 2:
		s.sql = fmt.Sprintf("SELECT set_config('app.tenant', '%s', true)", tenant)
	case 3:
		s.verb, s.sql, s.arg = query, "SELECT set_config('app.tenant', $1, true)", tenant
	case 4:
		s.sql = "SET LOCAL TIME ZONE 'Asia/Jakarta'"
	case 5:
		s.sql, g.demoted = "SET LOCAL ROLE pg_monitor", true
	default:
		s.sql = fmt.Sprintf("SET LOCAL app.tenant = '%s'", tenant)
	}
	g.emit(s)
}

// staging fills a temporary table and applies it.
func (g *generator) staging(tx *scope) {
	g.uses("temporary table")
	if g.demoted { // a plain pool can deny it, too
		g.uses("*temporary table after SET LOCAL ROLE")
	}
	g.stateful = true
	tx.names++
	table, create, drop := "work", "CREATE TEMPORARY TABLE work (n bigint)", "DROP TABLE work"
	if g.dialect == mysqlDialect {
		drop = "DROP TEMPORARY TABLE work"
	}
	if form := g.pick(4); g.postgres() && form > 0 {
		g.uses("ON COMMIT")
		g.sharedName(tx)
		table, drop = "staged", ""
		create = "CREATE TEMP TABLE IF NOT EXISTS staged (n bigint) ON COMMIT DELETE ROWS"
		if form == 3 {
			table = fmt.Sprint("page", tx.names)
			create = "CREATE TEMP TABLE " + table + " (n bigint) ON COMMIT DROP"
		}
	}

	g.emit(step{verb: exec, on: tx.name, sql: create, private: true})
	g.emit(step{verb: write, on: tx.name, sql: fmt.Sprintf("INSERT INTO %s VALUES (%d)", table, g.amount(tx)), private: true})
	if g.family == overlapping {
		g.emit(step{verb: query, on: tx.name, sql: "SELECT sum(n) FROM " + table, private: true})
	} else {
		sql := fmt.Sprintf("UPDATE ledger SET n = n + (SELECT sum(n) FROM %s) WHERE id = 2", table)
		g.emit(step{verb: write, on: tx.name, sql: sql, locks: "row 2"})
	}
	if drop != "" {
		g.emit(step{verb: exec, on: tx.name, sql: drop, private: true})
	}
}

// sharedName notes that two open transactions, which have a session each on a plain pool, may use one name.
func (g *generator) sharedName(tx *scope) {
	if slices.ContainsFunc(g.open, func(other *scope) bool { return other != tx && other.names > 0 }) {
		g.uses("*one name for cursors or tables of two open transactions")
	}
}

func (g *generator) cursor(tx *scope) {
	g.uses("cursor")
	g.sharedName(tx)
	tx.names++
	name := fmt.Sprint("c", tx.names)
	g.emit(step{verb: exec, on: tx.name, sql: "DECLARE " + name + " CURSOR FOR SELECT id FROM ledger ORDER BY id"})
	g.emit(step{verb: query, on: tx.name, sql: "FETCH 2 FROM " + name, private: true})
	if g.chance(40) {
		g.emit(step{verb: exec, on: tx.name, sql: "CLOSE " + name, private: true})
	}
}

// failure is a statement that fails, and whose error the program handles.
func (g *generator) failure(on *scope) {
	s := step{verb: query, on: on.name, sql: g.dialect.failingRead(), ignored: true}
	// On SQLite, a second transaction cannot even try to write.
	if !g.chance(40) && !on.readOnly && (g.server() || g.family != overlapping) {
		s.verb, s.sql = write, "INSERT INTO parents VALUES (1)"
	}
	g.emit(s)
}

func (g *generator) ignoredFailure(on *scope) {
	if on.readOnly && g.family != overlapping && g.chance(50) {
		g.uses("*write in a read-only transaction")
		g.add(on)
		steps := g.actors[len(g.actors)-1]
		steps[len(steps)-1].ignored = true
		return
	}
	g.uses("*ignored error")
	g.failure(on)
}

// fail ends the handler with an error of its own, or of the server.
func (g *generator) fail(on *scope) {
	g.uses("handler fails")
	if g.chance(50) {
		g.emit(step{verb: write, on: on.name, sql: "INSERT INTO parents VALUES (1)"})
	}
	g.emit(step{verb: giveUp})
}

func (g *generator) endedStatement(on *scope) {
	g.uses("*statement on an ended context")
	g.statement(on)
	s := &g.actors[0][len(g.actors[0])-1]
	s.ended, s.ignored = true, true
}

func (g *generator) endedTransaction() {
	g.uses("*transaction whose context ends")
	tx, began := g.begin(pool(), false)
	g.many(2, func() { g.statement(tx) })
	g.emit(step{verb: cancelTx, on: tx.name})
	g.end(tx, began, false)
	g.actors[0][len(g.actors[0])-1].ignored = true
}

// peek looks from outside, when no transaction is open.
func (g *generator) peek() {
	g.uses("look from another pool")
	if g.server() && g.chance(40) {
		g.emit(step{verb: peek, sql: g.dialect.lockIsHeld()})
		return
	}
	g.emit(step{verb: peek, sql: sumOfLedger, sums: true})
}

// deferredConstraint inserts a child before its parent, which comes in the same transaction or in the next.
func (g *generator) deferredConstraint(on *scope) {
	g.uses("deferred constraint")
	tx, began := g.begin(on, false)
	id := 10 + g.handles
	g.emit(step{verb: write, on: tx.name, sql: fmt.Sprintf("INSERT INTO children VALUES (%d)", id), dangling: true})
	ending := g.pick(3)
	if ending > 0 {
		g.uses("*commit that violates a deferred constraint")
		g.end(tx, began, false)
		g.actors[0][len(g.actors[0])-1].ignored = true
		tx, began = g.begin(on, false)
	}
	if ending < 2 {
		g.emit(step{verb: write, on: tx.name, sql: fmt.Sprintf("INSERT INTO parents VALUES (%d)", id)})
	}
	g.end(tx, began, false)
}

func (g *generator) sessionSetting() {
	g.uses("session setting")
	g.stateful = true
	set, reset := g.dialect.sessionSetting(g.pick(2), g.tenant())
	g.connection(func(conn *scope) {
		id := g.emit(step{verb: exec, on: conn.name, sql: set, setting: true})
		g.many(2, func() {
			if g.chance(30) {
				g.read(pool())
			} else {
				g.unit(conn)
			}
		})
		if g.chance(15) {
			g.fail(conn)
		}
		if g.chance(25) {
			g.uses("*session setting that is not reset")
			g.leaves = true
			return
		}
		g.emit(step{verb: exec, on: conn.name, sql: reset, setting: true, deferred: id})
	})
}

// localOutside is what a repository does that was written for inbox.Tx.
func (g *generator) localOutside(on *scope) {
	g.uses("*SET LOCAL, DECLARE, SAVEPOINT or ON COMMIT outside BeginTx")
	g.stateful = true
	name := fmt.Sprint("outside", g.steps)
	switch g.pick(4) {
	case 2:
		const rest = " FOR SELECT id FROM ledger ORDER BY id"
		declare := "DECLARE " + name + " CURSOR"
		g.emit(step{verb: exec, on: on.name, sql: declare + rest, lasting: declare + " WITH HOLD" + rest})
		g.emit(step{verb: query, on: on.name, sql: "FETCH 2 FROM " + name})
	case 3:
		create := "CREATE TEMP TABLE " + name + " (n bigint)"
		g.emit(step{verb: exec, on: on.name, sql: create + " ON COMMIT DROP", lasting: create})
		g.emit(step{verb: write, on: on.name, sql: "INSERT INTO " + name + " VALUES (1)"})
	default:
		g.setLocalOutside(on)
		g.tenantWrite(on, true)
	}
}

func (g *generator) setLocalOutside(on *scope) {
	value := fmt.Sprintf("app.tenant = '%s'", g.tenant())
	g.emit(step{verb: exec, on: on.name, sql: "SET LOCAL " + value, lasting: "SET " + value})
}

func (g *generator) savepointOutside(on *scope) {
	g.uses("*SET LOCAL, DECLARE, SAVEPOINT or ON COMMIT outside BeginTx")
	id := g.emit(step{verb: exec, on: on.name, sql: "SAVEPOINT outside", lasting: "BEGIN"})
	g.add(on)
	if g.chance(50) {
		g.emit(step{verb: exec, on: on.name, sql: "ROLLBACK TO SAVEPOINT outside", lasting: "ROLLBACK", deferred: id})
		return
	}
	g.emit(step{verb: exec, on: on.name, sql: "RELEASE SAVEPOINT outside", lasting: "COMMIT", deferred: id})
}

func (g *generator) storedFunction(on *scope) {
	g.uses("*setting in a stored function")
	g.stateful = true
	tx, began := g.begin(on, false)
	tenant := g.tenant()
	g.emit(step{
		verb: exec, on: tx.name, sql: fmt.Sprintf("SELECT enter_tenant('%s')", tenant),
		inFunction: true, lasting: fmt.Sprintf("SET app.tenant = '%s'", tenant),
	})
	g.tenantWrite(tx, true)
	g.end(tx, began, g.chance(25))
}

func (g *generator) transactionAsText() {
	g.uses("*BEGIN and COMMIT as text")
	g.connection(func(conn *scope) {
		id := g.emit(step{verb: exec, on: conn.name, sql: "BEGIN"})
		g.add(conn)
		g.emit(step{verb: exec, on: conn.name, sql: []string{"COMMIT", "ROLLBACK"}[g.pick(2)], deferred: id})
	})
}
