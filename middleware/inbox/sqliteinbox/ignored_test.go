package sqliteinbox_test

import (
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

func TestAHandlerMayIgnoreOnlyBusinessAnswers(t *testing.T) {
	t.Parallel()
	db := newFile(t)
	box := boxOn(t, db, sqliteinbox.Config{})
	run(t, db,
		`CREATE TABLE t (id INTEGER PRIMARY KEY, s TEXT NOT NULL CHECK (s <> 'bad'), r INTEGER REFERENCES t, u TEXT UNIQUE)`,
		`INSERT INTO t VALUES (1, 'a', NULL, 'u')`,
		`CREATE TRIGGER refuses BEFORE DELETE ON t BEGIN SELECT RAISE(ABORT, 'sold out'); END`)

	sqltest.IgnoredErrors(t, db, box, sqltest.Errors{
		Answers: []string{
			`INSERT INTO t VALUES (1, 'a', NULL, 'v')`,
			`INSERT INTO t VALUES (2, 'a', NULL, 'u')`,
			`INSERT INTO t VALUES (2, 'a', 3, 'v')`,
			`INSERT INTO t VALUES (2, 'bad', NULL, 'v')`,
			`DELETE FROM t`,
		},
		Faults: []string{
			`SELEKT 1`,
			`UPDATE t SET missing = 1`,
			`UPDATE t SET id = 'two'`,
			`UPDATE t SET s = NULL`,
			`UPDATE t SET s = ?`,
		},
		Invalid: `UPDATE t SET s = NULL RETURNING id`,
	})
}
