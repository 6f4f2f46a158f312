package dlq_test

import (
	"database/sql"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// oldTables are tables of format 1.
type oldTables struct {
	*rig

	dialect string
}

// columns are values in SQL, by column.
type columns map[string]string

// oldEnvelope has only the header "a", which is true.
const oldEnvelope = "\x01\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00nF\x01\x01a1"

func newOldTables(t testing.TB, d database) oldTables {
	dialects := map[string]string{"postgres": "postgres", "pgx": "postgres", "mariadb": "mysql", "sqlite": "sqlite"}
	o := oldTables{&rig{TB: t, of: d, db: d.empty(t)}, dialects[d.name]}

	text, err := os.ReadFile("testdata/format1/" + o.dialect + ".sql")
	o.must(err)
	o.script(string(text))
	return o
}

func (o oldTables) script(text string) {
	o.Helper()
	for statement := range strings.SplitSeq(text, ";\n") {
		if statement != "" {
			_, err := o.db.Exec(statement)
			o.must(err)
		}
	}
}

// upgrade migrates the tables, and opens them beside a new inbox.
func (o oldTables) upgrade() *rig {
	d := o.of
	d.open = func(testing.TB) *sql.DB { return o.db }
	return newRig(o.TB, d, dlq.Config{})
}

func (o oldTables) bytes(text string) string {
	if o.dialect == "postgres" {
		return fmt.Sprintf(`'\x%x'`, text)
	}
	return fmt.Sprintf("x'%x'", text)
}

func (o oldTables) time() string {
	if o.dialect == "sqlite" {
		return "1767225600000"
	}
	return "'2026-01-01 00:00:00'"
}

// insert adds n equal rows.
func (o oldTables) insert(table string, n int, row, changes columns) {
	o.Helper()
	maps.Copy(row, changes)

	var values []string
	names := slices.Sorted(maps.Keys(row))
	for _, name := range names {
		values = append(values, row[name])
	}
	o.script("INSERT INTO " + table + " (" + strings.Join(names, ", ") + ") VALUES " +
		strings.Repeat(", ("+strings.Join(values, ", ")+")", n)[2:])
}

func (o oldTables) add(n int, key string, changes columns) {
	fingerprint := o.bytes(string(inbox.Fingerprint([]byte("body"))))
	o.insert("sekali_dead_letters", n, columns{
		"state": "'waiting'", "queue": "'orders'", "source": "'orders.dlq'", "consumer_name": "'orders'",
		"message_key": "'" + key + "'", "no_key": "''", "fingerprint": fingerprint, "body_print": fingerprint,
		"guessed": "0", "content": "''", "token": "'c0ffee'", "reason": "'failed'", "error_text": "'no stock'",
		"kind": "'old'", "shape": "'old'", "attempts": "3", "collected_at": o.time(), "changed_at": o.time(),
		"sent_key": "''", "size": "4", "amqp": "1", "envelope": o.bytes(oldEnvelope), "body": o.bytes("body"),
	}, changes)
}

func (o oldTables) event(id, what, text string) {
	o.insert("sekali_dead_letter_events", 1, columns{
		"letter_id": id, "at": o.time(), "what": "'" + what + "'", "state": "'sending'", "run_id": "'first'", "n": "2",
		"who": "'ops'", "why": "'fixed'", "note": "'" + text + "'",
	}, nil)
}

// run adds a paused run.
func (o oldTables) run(id, filter string, changes columns) {
	o.insert("sekali_runs", 1, columns{
		"id": "'" + id + "'", "state": "'paused'", "reason": "'stopped'", "who": "'Zoë'", "why": "'fixed'",
		"config": `'{"Filter":` + filter + `,"Rate":-1,"Cap":3,"Batch":500,"AcceptUnknown":true,` +
			`"PublishTimeout":30000000000,"Lease":60000000000}'`,
		"counts": "'{}'", "queues": `'["orders"]'`, "bound": "100000", "last_id": "0",
		"begun_at": o.time(), "changed_at": o.time(),
	}, changes)
}

// fill adds ten letters, in every state, and a run that has looked at the first five. Letter 11 was deleted.
func (o oldTables) fill() {
	o.add(1, "sent", columns{"state": "'sent'", "run_id": "'first'", "redrives": "2", "spared": "1"})
	o.add(1, "sending", columns{"state": "'sending'", "run_id": "'first'", "sent_key": "'sending#redrive-first'"})
	o.add(1, "resolved", columns{"state": "'resolved'", "run_id": "'first'"})
	o.add(1, "refused", columns{"run_id": "'first'"})
	o.add(1, "", columns{"state": "'parked'", "identity": "'content:old'", "guessed": "1"})
	o.add(1, "reopened", columns{"redrives": "3", "spared": "3"})
	o.add(1, "other", columns{"kind": "'other'"})
	o.add(1, "", columns{"copy_of": "5"})
	o.add(1, "discarded", columns{"state": "'discarded'"})
	o.add(2, "damaged", columns{"state": "'discarded'", "envelope": o.bytes(oldEnvelope[:9])})
	o.script("DELETE FROM sekali_dead_letters WHERE id = 11")

	for _, id := range []string{"1", "2", "4"} {
		o.event(id, "sending", "verdict: new")
	}
	o.event("4", "failed", "unroutable")
	o.event("5", "sending", "verdict: unknown, under key sekali-letter:5.c0ffee")
	o.event("5", "failed", "unroutable")

	o.run("first", `{"Kind":"old"}`, columns{
		"last_id": "5", "counts": `'{"Looked":5,"Sent":1,"Resolved":1,"Failed":1,"Unconfirmed":2,"Held":1}'`,
	})
}

// dump returns the sorted rows of queries as text.
func (o oldTables) dump(db *sql.DB, queries ...string) string {
	var lines []string
	for _, query := range queries {
		rows, err := db.Query(query)
		o.must(err)

		names, _ := rows.Columns()
		for rows.Next() {
			values, into := make([]sql.NullString, len(names)), make([]any, len(names))
			for i := range values {
				into[i] = &values[i]
			}
			o.must(rows.Scan(into...))
			lines = append(lines, fmt.Sprint(values))
		}
		o.must(rows.Err())
	}

	slices.Sort(lines)
	return strings.Join(lines, "\n")
}
