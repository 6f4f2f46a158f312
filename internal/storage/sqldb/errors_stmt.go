package sqldb

import "strings"

// IsForeignStmt reports whether Tx.Stmt has refused a statement of another pool. Package sql has no value for that error.
func IsForeignStmt(err error) bool {
	return err != nil && strings.Contains(err.Error(), "sql: Tx.Stmt: statement from different database used")
}
