// Package responses has the table sekali_responses. A row is the result of a run, which commits with its claim so that a
// duplicate can repeat it: the response of an HTTP endpoint, or the events that the middleware of release 44de440e
// has stored. The inbox purges and renames the rows with their claims.
package responses

import (
	"embed"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

//go:embed schema
var schema embed.FS

// Migrations create the table.
var Migrations = sqldb.NewTables("endpoint", schema, nil)

// Upsert returns the statement that writes a row, and replaces one whose claim was forgotten. Its arguments are the key,
// the consumer, the fingerprint, the status, the header and the body.
func Upsert(d *sqldb.Dialect, table string) string {
	replace := "ON CONFLICT (message_key, consumer) DO UPDATE SET fingerprint = excluded.fingerprint, " +
		"status = excluded.status, header = excluded.header, body = excluded.body, stored_at = excluded.stored_at"
	if d.MySQL() {
		replace = "ON DUPLICATE KEY UPDATE fingerprint = VALUES(fingerprint), " +
			"status = VALUES(status), header = VALUES(header), body = VALUES(body), stored_at = VALUES(stored_at)"
	}

	return "INSERT INTO " + table + " (message_key, consumer, fingerprint, status, header, body, stored_at) " +
		"VALUES (?, ?, ?, ?, ?, ?, now()) " + replace
}
