package join

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// This file builds the flags of updates_late.go from the servers' advisory locks. In the quick way, a run raises its flag
// and then looks whether another has raised the opposite one: of two that do so at once, at least one sees the other. In
// the slow way, it raises its flag and waits until the opposite one is gone. Newcomers of the other side fail meanwhile,
// so it cannot starve. Runs that take a flag in the slow way commit one after the other.

// flagQueries are the queries that take some flags. On MySQL they are long, so all runs share them.
type flagQueries struct {
	// try is the quick way. afterTry follows if that fails, and may still get the flags.
	try, afterTry string
	// These two are the slow way.
	waitBriefly, wait string
}

// queriesFor takes sorted flags, and the facts of any table.
func (j *Join) queriesFor(flags []tableLock, facts *tableFacts) *flagQueries {
	key := fmt.Sprint(flags, facts.database, j.wait)
	if known, found := j.rules.flags.get(key); found {
		return known
	}

	q := new(flagQueries)
	if j.postgres() {
		q.try, q.afterTry = triesOnPostgres(flags)
		q.waitBriefly = allOf(waitsOnPostgres(flags, true)...)
		q.wait = allOf(waitsOnPostgres(flags, false)...)
	} else {
		const briefly = 0.5 // MySQL rounds it to one second
		q.try, q.afterTry = triesOnMySQL(flags, facts.database)
		q.waitBriefly = allOf(waitsOnMySQL(flags, facts.database, briefly)...)
		q.wait = allOf(waitsOnMySQL(flags, facts.database, math.Ceil(j.wait.Seconds()))...)
	}
	j.rules.flags.set(key, q)
	return q
}

// tryFlags takes flags in the quick way, and never waits.
func (j *Join) tryFlags(flags []tableLock, facts *tableFacts) (taken bool, err error) {
	q := j.queriesFor(flags, facts)
	return j.takeTableLocks(flags, func() (bool, error) {
		if taken, err := j.holds(q.try); taken || err != nil {
			return taken, err
		}
		return j.holds(q.afterTry)
	})
}

// takeFlagsBriefly is for a run that holds rows, for which the holder of a flag may be waiting.
func (j *Join) takeFlagsBriefly(flags []tableLock, facts *tableFacts) (taken bool, err error) {
	if len(flags) == 0 {
		return true, nil
	}
	if !j.protection.wouldHoldBoth(flags) {
		if taken, err := j.tryFlags(flags, facts); taken || err != nil {
			return taken, err
		}
	}
	return j.awaitFlags(flags, facts, true)
}

// awaitFlags takes flags in the slow way.
func (j *Join) awaitFlags(flags []tableLock, facts *tableFacts, briefly bool) (taken bool, err error) {
	q := j.queriesFor(flags, facts)
	query := q.wait
	if briefly {
		query = q.waitBriefly
	}
	return j.takeTableLocks(flags, func() (bool, error) { return j.holds(query) })
}

// key returns the arguments of a flag's advisory lock on PostgreSQL. A run raises the flag by sharing that lock.
func (l tableLock) key() string { return fmt.Sprintf("%d, %d", l.class(), turnNumber(l.table)) }

func (l tableLock) class() int { return turnClass + int(l.kind-turn) }

// triesOnPostgres looks for the opposite flags by taking their locks for an instant. That also fails while another run
// looks, or has taken its flag in the slow way, so pg_locks then has the last word. It is too costly to ask every time.
func triesOnPostgres(flags []tableLock) (try, afterTry string) {
	const isNotRaised = `NOT EXISTS (SELECT FROM pg_catalog.pg_locks WHERE locktype = 'advisory' AND classid = %d
		AND objid = %d AND objsubid = 2 AND mode = 'ShareLock' AND granted
		AND database = (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database()))`

	var glances, looks, raises []string
	for _, flag := range flags {
		opposite := flag.opposite()
		glances = append(glances, fmt.Sprintf("CASE WHEN pg_try_advisory_lock(%[1]s) THEN pg_advisory_unlock(%[1]s) END", opposite.key()))
		looks = append(looks, fmt.Sprintf(isNotRaised, opposite.class(), turnNumber(flag.table)))
		raises = append(raises, fmt.Sprintf("pg_try_advisory_xact_lock_shared(%s)", flag.key()))
	}

	// A flag cannot be lowered. So a run also looks before it raises its own, and only a race leaves one raised in vain.
	return allOf(slices.Concat(glances, raises, glances)...), allOf(slices.Concat(looks, raises, looks)...)
}

// blocksOthers finds a transaction that waits for the run's rows. The server could fail it for a deadlock even within a
// brief wait of the run.
const blocksOthers = `EXISTS (SELECT FROM pg_catalog.pg_locks WHERE locktype = 'transactionid' AND NOT granted
	AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))`

// waitsOnPostgres shares the lock of each flag, and takes the lock of its opposite alone.
func waitsOnPostgres(flags []tableLock, briefly bool) (conditions []string) {
	suffixes := map[tableLock]string{}
	for _, flag := range flags {
		suffixes[flag] = "_shared"
	}
	for _, flag := range flags {
		suffixes[flag.opposite()] = ""
	}

	for _, l := range sortedLocks(slices.Collect(maps.Keys(suffixes))) {
		call := fmt.Sprintf("advisory_xact_lock%s(%s)", suffixes[l], l.key())
		wait := "pg_" + call + " IS NOT NULL"
		if briefly {
			wait = fmt.Sprintf("CASE WHEN pg_try_%s THEN true WHEN NOT %s THEN %s END", call, blocksOthers, wait)
		}
		conditions = append(conditions, wait)
	}
	if !briefly {
		return conditions
	}
	return slices.Concat([]string{shortenLockWait + " IS NOT NULL"}, conditions, []string{restoreLockWait + " IS NOT NULL"})
}

// The named locks of MySQL cannot be shared. So a flag has many, its slots, and a run raises it by holding one of them.
const (
	// flagSlots limits the runs that can share a flag.
	flagSlots = 64
	// triedSlots is how many a run tries, beginning with one that depends on its connection.
	triedSlots = 8
)

// slotPrefix returns the beginning of the names of a flag's slots. Like key, it must be the same in all releases.
func (l tableLock) slotPrefix(database string) string {
	return fmt.Sprintf("sk%s.%d.%d.", cmp.Or(database, "0"), l.kind, turnNumber(l.table))
}

// onOwnSlots returns a format with the name of each slot that the run tries.
func (l tableLock) onOwnSlots(database, format string) (calls []string) {
	for n := range triedSlots {
		name := fmt.Sprintf("CONCAT('%s', (CONNECTION_ID() + %d) %% %d)", l.slotPrefix(database), n, flagSlots)
		calls = append(calls, fmt.Sprintf(format, name))
	}
	return calls
}

// onAllSlots returns a format with the name of each slot.
func (l tableLock) onAllSlots(database, format string) (calls []string) {
	prefix := l.slotPrefix(database)
	for n := range flagSlots {
		calls = append(calls, fmt.Sprintf(format, fmt.Sprintf("'%s%d'", prefix, n)))
	}
	return calls
}

// triesOnMySQL lowers the flags again after a try that has failed.
func triesOnMySQL(flags []tableLock, database string) (try, afterTry string) {
	var raises, looks, lowerings []string
	for _, flag := range flags {
		raises = append(raises, strings.Join(flag.onOwnSlots(database, "GET_LOCK(%s, 0)"), " OR "))
		// MySQL would evaluate "IS_USED_LOCK(name) IS NULL" while it prepares the statement, and so before the raise.
		looks = append(looks, strings.Join(flag.opposite().onAllSlots(database, "IS_FREE_LOCK(%s)"), " AND "))
		lowerings = append(lowerings, flag.onOwnSlots(database, "RELEASE_LOCK(%s)")...)
	}
	return allOf(slices.Concat(raises, looks)...), allOf("CONCAT_WS('', " + strings.Join(lowerings, ", ") + ") = 'never'")
}

// waitsOnMySQL first takes a gate for each table. Two runs with opposite flags would otherwise wait for each other.
func waitsOnMySQL(flags []tableLock, database string, seconds float64) (conditions []string) {
	await := fmt.Sprintf("GET_LOCK(%%[1]s, %g)", seconds)
	for _, flag := range flags {
		gate := fmt.Sprintf(await, "'"+turnAt(flag.table).slotPrefix(database)+"gate'")
		raise := append(flag.onOwnSlots(database, "GET_LOCK(%s, 0)"), flag.onOwnSlots(database, await)[0])
		drain := flag.opposite().onAllSlots(database, await+" AND RELEASE_LOCK(%[1]s)")
		conditions = append(conditions, gate, strings.Join(raise, " OR "), strings.Join(drain, " AND "))
	}
	return conditions
}
