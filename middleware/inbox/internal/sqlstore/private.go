package sqlstore

import (
	"database/sql"
	"reflect"
)

// This file reads what the standard library keeps private, see ADR 19.

// text returns the text of a prepared statement. Package sql does not tell it. Should it rename the field, the text is
// empty, and the proof before COMMIT decides.
func text(stmt *sql.Stmt) string {
	if query := reflect.ValueOf(stmt).Elem().FieldByName("query"); query.Kind() == reflect.String {
		return query.String()
	}
	return ""
}
