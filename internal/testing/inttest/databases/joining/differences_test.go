package joining

import (
	"slices"
	"strings"
)

// A difference is an intended exception to the specification.
type difference struct {
	name     string
	sentence string // for docs/reference/joining-pools.md
	// allow rewrites the program that the plain pool runs, so that it has this difference and no other. seen is what
	// the program saw on the joining pool; the plain run checks all of it.
	allow func(p *program, d dialect, seen map[int]string)
	// promised means that programs may rely on it: the plain pool's result is then wrong.
	promised bool
	// example writes a program for PostgreSQL that shows the difference.
	example func(g *generator)
}

const snapshotDifference = "Time and snapshot"

// differences is the one list of them. The table in docs/reference/joining-pools.md is generated from it.
var differences = []difference{{
	name: "Visibility and locks",
	sentence: "Other connections see no writes until the run commits, and its row, advisory and session locks last until then. " +
		"Notify others through the [outbox](../guides/outbox.md). Equal `NOTIFY` payloads arrive once. " +
		"**A mutex is released before the commit**, so lock a row instead.",
	// Another pool sees the ledger as it was before the run, and a session lock as held once it was taken.
	allow: func(p *program, _ dialect, _ map[int]string) {
		locked := false
		p.each(func(s *step) {
			locked = locked || s.locks == "session"
			if s.verb == peek && s.sums {
				s.instead = "0"
			} else if s.verb == peek && locked {
				s.instead = "1"
			}
		})
	},
	example: func(g *generator) { g.add(pool()); g.peek() },
}, {
	name:     "Outside `BeginTx`",
	sentence: "`SET LOCAL`, `DECLARE`, `SAVEPOINT` and `ON COMMIT` tables outside `BeginTx` last until the run ends.",
	// Such a statement becomes its form for a session, and the program gets one session.
	allow: func(p *program, _ dialect, _ map[int]string) {
		p.makeLasting(func(s *step) bool { return s.lasting != "" && !s.inFunction })
	},
	promised: true,
	example:  func(g *generator) { g.localOutside(pool()) },
}, {
	name: "One goroutine, two transactions",
	sentence: "While a goroutine has a transaction open, it can also send statements on the pool, on a `db.Conn` or in a second " +
		"transaction. These are not isolated from the open transaction: both sides see each other's uncommitted writes, " +
		"and share their locks. Another goroutine that the transaction waits for can read the transaction's writes, too. " +
		"After such a read, the transaction may only commit. A warning is logged.",
	allow: shareWithinGoroutine,
	example: func(g *generator) {
		g.transaction(pool(), func(tx *scope) { g.add(tx); g.read(pool()); g.add(pool()) })
	},
}, {
	name:     "Deferred constraints",
	sentence: "Deferred constraints and `SET CONSTRAINTS` follow the run's commit, not the repository's.",
	// A row that is checked at commit is inserted when the program ends. SET CONSTRAINTS is not drawn.
	allow: func(p *program, _ dialect, _ map[int]string) {
		var last []step
		p.each(func(s *step) {
			if s.dangling {
				last = append(last, step{verb: exec, on: "db", sql: s.sql, arg: s.arg})
				s.sql, s.arg, s.instead = noWrite, "", "rows: 1"
			}
		})
		if last != nil {
			p.actors[0] = append(p.actors[0], last...)
		}
	},
	example: func(g *generator) { g.choices = []int{1}; g.deferredConstraint(pool()) },
}, {
	name: snapshotDifference,
	sentence: "`now()` and `xmin` date from the start of the run, not from the repository's `BeginTx`. " +
		"Above READ COMMITTED, so does the snapshot.",
	// The clock stands still. For the snapshot, see snapshotAtClaim.
	allow: func(p *program, _ dialect, _ map[int]string) {
		p.each(func(s *step) {
			if s.clock {
				s.instead = sameTime
			}
		})
	},
	example: func(g *generator) { g.clock(pool()); g.clock(pool()) },
}, {
	name:     "Session settings",
	sentence: "A session setting or variable (`SET` without `LOCAL`) applies to the whole run, which has one session.",
	// The program gets one session.
	allow: func(p *program, _ dialect, _ map[int]string) {
		p.makeLasting(func(s *step) bool { return s.setting })
	},
	example: func(g *generator) {
		g.stateful, g.leaves = true, true
		g.connection(func(conn *scope) {
			g.emit(step{verb: exec, on: conn.name, sql: "SET app.tenant = 'a'", setting: true})
			g.tenantWrite(pool(), true)
		})
	},
}, {
	name: "Hidden state",
	sentence: "A repository's `Commit` does not end what Sekali cannot see: the settings and locks of a stored function or " +
		"procedure, the locks and cursors of a `DO` block, and `ON COMMIT` tables that were created outside of runs.",
	// The function's setting becomes one of the session. Locks in functions and such tables are not drawn.
	allow: func(p *program, _ dialect, _ map[int]string) {
		p.makeLasting(func(s *step) bool { return s.inFunction })
	},
	example: func(g *generator) { g.storedFunction(pool()); g.tenantWrite(pool(), true) },
}}

// noWrite fails where a write would, and locks no row.
const noWrite = "UPDATE ledger SET n = n WHERE 1 = 0"

func (p *program) each(fn func(s *step)) {
	for _, steps := range p.actors {
		for i := range steps {
			fn(&steps[i])
		}
	}
}

// makeLasting gives the chosen steps their form for a session. If there is one, all steps run on one connection.
func (p *program) makeLasting(chosen func(s *step) bool) {
	found := false
	p.each(func(s *step) {
		if chosen(s) {
			found = true
			if s.lasting != "" {
				s.sql = s.lasting
			}
		}
	})
	if !found || p.actors[0][0].opens == "session" {
		return
	}

	steps := []step{{verb: acquire, on: "db", opens: "session"}}
	for _, s := range p.actors[0] {
		if s.on == "db" || strings.HasPrefix(s.on, "conn") {
			s.on = "session"
		}
		if s.verb != acquire && s.verb != release {
			steps = append(steps, s)
		}
	}
	p.actors[0] = append(steps, step{verb: release, on: "session"})
}

// shareWithinGoroutine lets a sum include the uncommitted amounts of the goroutine's other transactions. A write to
// the ledger beside an open transaction is made when none is open any more, if it was committed, so it waits for no
// lock. An awaited goroutine may see only amounts that are committed later. No setting and no rollback is shared.
func shareWithinGoroutine(p *program, d dialect, seen map[int]string) {
	if len(p.actors) != 1 {
		return
	}
	type transaction struct {
		second     bool   // began beside another
		writes     []step // not committed
		savepoints []int
	}
	sum := func(writes []step) (n int64) {
		for _, s := range writes {
			n |= s.amount
		}
		return n
	}

	open := map[string]*transaction{}
	var steps, postponed []step
	var committed int64
	for _, s := range p.actors[0] {
		tx, failed := open[s.on], strings.HasPrefix(seen[s.id], "error")
		switch {
		case s.verb == begin:
			open[s.opens] = &transaction{second: len(open) > 0}
		case s.verb == commit || s.verb == rollback:
			if s.verb == commit && !failed {
				committed |= sum(tx.writes)
				if tx.second {
					postponed = append(postponed, tx.writes...)
				}
			}
			delete(open, s.on)
		case s.savepoint == +1 && !failed:
			tx.savepoints = append(tx.savepoints, len(tx.writes))
		case s.savepoint == -1 && !failed:
			tx.writes = tx.writes[:tx.savepoints[len(tx.savepoints)-1]]
		case s.savepoint == -2 && !failed:
			tx.savepoints = tx.savepoints[:len(tx.savepoints)-1]
		case s.sums && s.verb == query:
			s.must = sum(postponed)
			if tx != nil && tx.second { // an older transaction may have committed since its snapshot
				s.must |= committed
			}
			for _, other := range open {
				if other == tx && tx.second {
					s.must |= sum(tx.writes)
				} else if other != tx {
					s.may |= sum(other.writes)
				}
			}
		case s.amount != 0 && !failed:
			if tx != nil {
				tx.writes = append(tx.writes, s)
			}
			if tx == nil && len(open) > 0 && !s.spawned || tx != nil && tx.second {
				if tx == nil {
					postponed = append(postponed, s)
				}
				s.sql, s.arg, s.instead = noWrite, "", "rows: 1"
				if d == sqliteDialect { // even that takes the one write lock
					s.sql = "SELECT 1"
				}
			}
		}

		steps = append(steps, s)
		if len(open) == 0 {
			for _, w := range postponed {
				steps = append(steps, step{verb: exec, on: "db", sql: w.sql, arg: w.arg})
			}
			postponed = nil
		}
	}
	for i, s := range steps {
		if s.spawned && s.on == "db" {
			steps[i].may &= committed
		}
	}
	p.actors[0] = steps
}

func (s step) takesSnapshot() bool {
	return s.sql != "" && s.savepoint == 0 && !s.ended && !strings.Contains(s.sql, "SET LOCAL")
}

// snapshotAtClaim moves the beginning of each message's transaction, and its snapshot, before its first step.
func snapshotAtClaim(p program, d dialect, allowed []difference) (early program, ok bool) {
	if !p.messages || d != postgresDialect || p.level == readCommitted ||
		!slices.ContainsFunc(allowed, func(d difference) bool { return d.name == snapshotDifference }) {
		return p, false
	}

	early = p.clone()
	for i, steps := range p.actors {
		if steps == nil {
			continue
		}
		first := []step{
			{verb: acquire, on: "db", opens: "session", private: true},
			{verb: begin, on: "session", opens: "tx", private: true},
			{verb: exec, on: "tx", sql: "SELECT 1"},
		}
		last := []step{{verb: commit, on: "tx"}}
		for _, s := range steps {
			switch {
			case s.verb == rollback:
				last[0].verb = rollback
			case s.unlocks:
				s.on = "session"
				last = append(last, s)
			case s.sql != "":
				s.on = "tx"
				first = append(first, s)
			}
		}
		early.actors[i] = slices.Concat(first, last, []step{{verb: release, on: "session", private: true}})
	}
	return early, true
}
