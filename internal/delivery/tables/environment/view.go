package environment

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// The tables from which a process takes waiting work, for State.Guard.
const (
	Events   = "sekali_outbox"
	Timers   = "sekali_outbox_later"
	Queued   = queued.Table
	Held     = "sekali_order_held"
	Redrives = "sekali_runs"
)

const recordTable = "sekali_outbox_relay"

var watchedTables = []string{recordTable, Events, Timers, Queued, Held, Redrives}

// Service describes a process. Its zero value is a relay that a program has wired by hand.
type Service struct {
	Name string
	// Environment is the name with which it has marked the database, if any.
	Environment string
	// Brokers has the address of each node of its broker, and is empty if they are unknown.
	Brokers []string
}

// view is what a process sees of its database at one moment.
type view struct {
	here   place
	record record
	stored string // the record; empty if there is none

	// environment is the process's own, and mark is the database's. Both are empty if the process has none.
	environment, mark string

	serverStamp string // an expression, see place.addFacts
	server      string // its value
	// tables has a number for each watched table that is complete. It changes if the table is created anew.
	tables map[string]int64
}

// look reads a view in one statement, so all its parts are from one server.
func look(ctx context.Context, db *sqldb.DB, s Service) (view, error) {
	v := view{here: place{service: s.Name, brokers: digests(s.Brokers)}, environment: s.Environment}
	tables := make([]int64, len(watchedTables))

	err := db.ReadAlone(ctx, func(q *sqldb.Tx) {
		var all selection
		v.serverStamp = v.here.addFacts(q, &all)
		all.add(&v.server, v.serverStamp)
		all.add(&v.stored, storedRecord(db))
		if s.Environment != "" {
			all.add(&v.mark, storedMark(db))
		}
		for i, table := range watchedTables {
			all.add(&tables[i], tableStamp(db, table))
		}
		all.read(q)
	})
	if err != nil {
		return view{}, err
	}

	v.tables = make(map[string]int64)
	for i, stamp := range tables {
		if stamp != 0 {
			v.tables[watchedTables[i]] = stamp
		}
	}
	v.record, err = decodeRecord(v.stored)

	return v, err
}

func storedRecord(db *sqldb.DB) string {
	return "coalesce((SELECT holder FROM " + db.Schema + recordTable + recordRow + "), '')"
}

func storedMark(db *sqldb.DB) string {
	return "coalesce((SELECT environment FROM " + db.Schema + recordTable + " WHERE id = 0), '')"
}

// tableStamp is an expression for view.tables, which is 0 for a table that is missing or incomplete. A dump of PostgreSQL
// adds a table's primary key after its rows.
func tableStamp(db *sqldb.DB, table string) string {
	stamp := "SELECT conrelid::bigint FROM pg_catalog.pg_constraint WHERE contype = 'p' AND conrelid = to_regclass('" + table + "')"
	if db.MySQL() {
		stamp = "SELECT floor(unix_timestamp(create_time))" + mysqlTables(db) + " AND table_name = '" + table + "'"
	}

	return "coalesce((" + stamp + "), 0)"
}

// mysqlTables continues a SELECT of the database's tables. It names the database if it can, because the application may
// have chosen another one on a pooled connection.
func mysqlTables(db *sqldb.DB) string {
	name := strings.Trim(strings.TrimSuffix(db.Schema, "."), "`")
	schema := "'" + name + "'"
	if sqldb.NeedsEscape(name) || strings.ContainsAny(name, "`?") {
		schema = "database()"
	}

	return " FROM information_schema.tables WHERE table_schema = " + schema
}

// whyCopy says what shows that the database is a copy. It is empty if nothing does. before is the last view of a running
// process, and nil at its start.
//
// A running process knows more than the record. If its own record has moved with it, the database has been upgraded or
// moved. If its record has given way to another one, the database is a copy, even on the same address.
func (v *view) whyCopy(before *view) string {
	if before == nil {
		return v.record.whyCopy(v.here)
	}

	// Another process may have noticed the replacement first. Withholding again would also catch its new work.
	isNews := v.replaces(before) && v.record.Withheld == nil
	isOfOtherEnvironment := v.mark != before.mark && v.mark != "" && v.mark != v.environment
	if isNews && isOfOtherEnvironment {
		return fmt.Sprintf("it belongs to the environment %q, and has replaced the database of %q", v.mark, v.environment)
	}
	if v.hasRecordOf(before) {
		return ""
	}
	if reason := v.record.whyCopy(v.here); reason != "" {
		return reason
	}
	if isNews && before.knowsProcess() && !v.knowsProcess() {
		return "it has replaced the database of a running service, and does not know that service"
	}

	return ""
}

// hasRecordOf reports whether the record is the one of an earlier view. Other processes may have added addresses to it.
func (v *view) hasRecordOf(before *view) bool {
	sameDatabase := v.record.Cluster == before.record.Cluster && v.record.Database == before.record.Database
	return v.stored == before.stored || sameDatabase && v.knowsProcess()
}

func (v *view) knowsProcess() bool { return v.stored != "" && v.record.mayHaveBroker(v.here) }

// replaces reports whether the server or a table is another one than in an earlier view.
func (v *view) replaces(before *view) bool {
	return v.server != before.server || v.hasLostTableOf(before)
}

// hasLostTableOf reports whether a table of an earlier view of the same server is gone, or has been created anew.
func (v *view) hasLostTableOf(before *view) bool {
	return slices.ContainsFunc(watchedTables, func(table string) bool {
		return before.tables[table] != 0 && before.tables[table] != v.tables[table]
	})
}

// awaitedTable returns a table that a restore has yet to complete, or "". A table that is missing beside the same table of
// the record has been dropped on purpose.
func (v *view) awaitedTable(before *view) string {
	if v.server == before.server && v.tables[recordTable] == before.tables[recordTable] {
		return ""
	}

	for _, table := range watchedTables {
		if before.tables[table] != 0 && v.tables[table] == 0 {
			return table
		}
	}

	return ""
}
