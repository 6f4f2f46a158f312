package mysqlinbox_test

import (
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

func TestAHandlerMayIgnoreOnlyBusinessAnswers(t *testing.T) {
	t.Parallel()
	statements := sqltest.Errors{
		Answers: []string{
			"INSERT INTO child VALUES (1, 'a', 0, NULL)",
			"INSERT INTO child VALUES (2, 'a', 0, 7)",
			"INSERT INTO child VALUES (2, 'a', 100, NULL)",
			"CALL refuses()",
		},
		Faults: []string{
			"SELEKT 1",
			"UPDATE child SET nothing = 1",
			"SELECT id FROM child, parent", // ambiguous, with the SQLSTATE of a duplicate key
			"UPDATE child SET s = 'too long'",
			"UPDATE child SET s = NULL",
			"UPDATE child SET s = ?",
			"SELECT (SELECT s.item FROM stock s WHERE s.item <= o.item) FROM stock o ORDER BY item", // after the first row
		},
		Invalid: "UPDATE child SET s = NULL",
	}
	if testkit.IsMariaDB(t) { // the error follows the description of the columns, so only Row.Scan returns it
		statements.Invalid = "INSERT INTO child VALUES (2, NULL, 0, NULL), (3, NULL, 0, NULL) RETURNING id"
		statements.Faults = append(statements.Faults, statements.Invalid)
	}

	for name, noShortcuts := range map[string]bool{"shortcuts": false, "the driver's transactions": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config := mysqlinbox.Config{Isolation: sql.LevelReadCommitted}
			config.Service = "shop"
			config.NoShortcuts = noShortcuts
			box, db, _ := stock(t, variant{}, config)
			exec(t, db,
				"CREATE TABLE parent (id INT PRIMARY KEY)",
				"CREATE TABLE child (id INT PRIMARY KEY, s VARCHAR(3) NOT NULL, n INT CHECK (n < 100), p INT, "+
					"FOREIGN KEY (p) REFERENCES parent (id))",
				"INSERT INTO child VALUES (1, 'a', 0, NULL)",
				"CREATE PROCEDURE refuses() SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'sold out'")

			sqltest.IgnoredErrors(t, db, box, statements)
		})
	}
}
