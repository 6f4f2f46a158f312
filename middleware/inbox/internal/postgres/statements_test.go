package postgres

import (
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
)

// TestWords checks what the beginning of a statement says: it is refused, it cannot end the
// transaction, or it is not known.
func TestWords(t *testing.T) {
	const known, unknown, refused = sqltest.Known, sqltest.Unknown, sqltest.Refused
	sqltest.Judge(t, Words, map[string]string{
		"SELECT 1": known, "  insert\tinto t VALUES (1);\n": known, "with x AS (SELECT 1) SELECT 1": known, "SET LOCAL ROLE r": known,
		"-- name: AddOrder :exec\nINSERT INTO orders VALUES ($1)": known, "ROLLBACK TO SAVEPOINT s": known, "rollback work to s": known,
		"COMMIT": refused, "commit;": refused, "End": refused, "BEGIN": refused, "START TRANSACTION": refused, "ROLLBACK AND CHAIN": refused, "ROLLBACK": refused,
		"PREPARE TRANSACTION 'x'": refused, "-- x\rABORT": refused, "RESET ALL": refused, "RESET all;": refused,
		"/* x */ COMMIT": refused, "/* /* */ SELECT */ COMMIT": refused, "/*x*/ ROLLBACK TO s": known, "/* COMMIT": unknown,
		"SELECT 1; COMMIT": unknown, "CALL f()": unknown, "DO $$ $$": unknown, "(SELECT 1)": unknown, "": unknown, "--": unknown,
		"SELECT(1)": unknown, "COMMITS": unknown, "prepare x AS SELECT 1": unknown, "RESET ROLE": unknown,
	})
	if !Words.Classify("ROLLBACK TO s").Undoes || Words.Classify("SAVEPOINT to").Undoes {
		t.Error("ROLLBACK TO is what undoes an error")
	}
}
