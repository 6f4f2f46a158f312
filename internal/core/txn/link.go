package txn

import (
	"database/sql"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Ruled is one of our SQL stores.
type Ruled interface{ Rules() *Rules }

// Link is embedded in an inbox. It shows our packages the Rules of the store, and adds no exported name.
type Link struct{ rules *Rules }

// LinkTo returns the Link of a store, which need not be Ruled.
func LinkTo(store any) (l Link) {
	if s, ok := store.(Ruled); ok {
		l.rules = s.Rules()
	}
	return l
}

func (l Link) storeRules() *Rules { return l.rules }

// IsolationOf names the level that the repositories of an inbox get, for the log.
func IsolationOf(inbox interface{ storeRules() *Rules }) string {
	name := func(level Level) string { return strings.ToUpper(level.String()) }

	switch r := inbox.storeRules(); {
	case r == nil:
		return "the store's own"
	case r.Words.Dialect == sqldb.SQLite:
		return name(sql.LevelSerializable)
	case r.Isolation.Declared != sql.LevelDefault:
		return name(r.Isolation.Declared)
	case r.Words.Dialect == sqldb.Postgres, r.Isolation.Pool == sql.LevelSerializable:
		return name(max(r.Isolation.Pool, sql.LevelReadCommitted)) + " (not declared)"
	}
	return name(sql.LevelReadCommitted) + " (not declared)"
}
