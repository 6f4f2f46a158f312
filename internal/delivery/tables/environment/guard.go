package environment

// A database can be replaced between any two statements, and a client need not notice: a pooler keeps its connections
// open, and a dump can be loaded into the same database. A check before the work is taken would cost a round trip, and
// still leave a gap. So the statement that reads waiting work also selects a guard. That is true as long as the database
// has the record with which the process has last compared itself.

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// State is what a process must leave alone.
type State struct {
	Withheld

	// Topics have withheld events, so their new events wait, too. They are percent-encoded, as in sekali_outbox.
	Topics []string

	guards     map[string]sqldb.Guard // by table
	sameServer string
}

// Guard returns what a statement must select with the waiting work that it reads from a table.
func (s State) Guard(table string) sqldb.Guard { return s.guards[table] }

// AndSameServer continues a condition, which then fails on a server that the process has not seen. It is for a periodic
// statement, so that an idle process also notices an upgrade. It reads none of our tables.
func (s State) AndSameServer() string { return s.sameServer }

// newState takes the last view of each server that a process has reached, with the newest at the end. There are several
// after a failover, and on a cluster with several writers.
func newState(db *sqldb.DB, views []view) State {
	newest := views[len(views)-1]
	s := State{guards: make(map[string]sqldb.Guard)}
	if newest.record.Withheld != nil {
		s.Withheld = *newest.record.Withheld
	}

	isSeen := func(stamp string, value func(view) string) string {
		var values []string
		for _, v := range views {
			values = append(values, value(v))
		}
		return " AND " + stamp + " IN ('" + strings.Join(values, "', '") + "')"
	}
	s.sameServer = isSeen(newest.serverStamp, func(v view) string { return v.server })

	sameRecord := hasText(db, storedRecord(db), newest.stored)
	if newest.environment != "" {
		sameRecord += " AND " + hasText(db, storedMark(db), newest.mark)
	}
	for _, table := range watchedTables {
		guard := sameRecord
		if db.MySQL() { // its dumps replace one table at a time, so the work can arrive before the record
			guard += isSeen("concat("+newest.serverStamp+", ' ', "+tableStamp(db, table)+")",
				func(v view) string { return fmt.Sprint(v.server, " ", v.tables[table]) })
		}
		s.guards[table] = sqldb.Guard(guard)
	}

	return s
}

// hasText is the condition that an expression has a text. It compares digests, which are short and need no escaping.
func hasText(db *sqldb.DB, expression, text string) string {
	digest := "encode(sha256(convert_to(" + expression + ", 'UTF8')), 'hex')"
	if db.MySQL() {
		digest = "sha2(" + expression + ", 256)"
	}

	return fmt.Sprintf("%s = '%x'", digest, sha256.Sum256([]byte(text)))
}
