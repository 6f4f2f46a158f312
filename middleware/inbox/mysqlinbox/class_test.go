package mysqlinbox_test

import (
	"context"
	driversql "database/sql/driver"
	"errors"
	"fmt"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

// TestClasses checks the classes of errors, wrapped or not.
func TestClasses(t *testing.T) {
	t.Parallel()
	box, db, _ := stock(t, variant{}, mysqlinbox.Config{})
	check := func(err error, want driver.Class) {
		t.Helper()
		for _, err := range []error{err, fmt.Errorf("do it: %w", err), errors.Join(errors.New("x"), err)} {
			if got := private.Of(box).Class(err); got != want {
				t.Errorf("%v: class %s, want %s", err, got, want)
			}
		}
	}
	for want, numbers := range map[driver.Class][]uint16{
		driver.Transient: {1205, 1020, 1206, 3572, 3100},
		driver.Down:      {1203, 1226, 1290, 1836, 1792, 1927, 1021, 1114},
		driver.Config:    {1044, 1049, 1142, 1227},
		driver.Permanent: {1265, 1366, 1048, 3819, 4025},
		driver.Plain:     {1062, 1451, 1452, 1064, 9999},
	} {
		for _, n := range numbers {
			check(&mysql.MySQLError{Number: n, SQLState: [5]byte([]byte("HY000"))}, want)
		}
	}
	for state, want := range map[string]driver.Class{"08S01": driver.Down, "08004": driver.Down, "42S02": driver.Config, "42000": driver.Plain, "22007": driver.Permanent, "40001": driver.Transient, "28000": driver.Config, "HY000": driver.Plain} {
		check(&mysql.MySQLError{Number: 9999, SQLState: [5]byte([]byte(state))}, want)
	}
	check(mysql.ErrInvalidConn, driver.Down)
	check(driversql.ErrBadConn, driver.Down)
	check(mysql.ErrBusyBuffer, driver.Plain)
	check(context.Canceled, driver.Cancelled)

	// As the server sends them.
	exec(t, db, "CREATE TABLE parent (id INT PRIMARY KEY)", "CREATE TABLE child (id INT PRIMARY KEY, s VARCHAR(3) NOT NULL, n TINYINT CHECK (n < 100), p INT, FOREIGN KEY (p) REFERENCES parent (id))", "INSERT INTO child (id, s) VALUES (1, 'a')")
	for statement, want := range map[string]driver.Class{
		"INSERT INTO child (id, s) VALUES (1, 'a')":                              driver.Plain,
		"INSERT INTO child (id, s, p) VALUES (2, 'a', 7)":                        driver.Plain,
		"INSERT INTO child (id, s) VALUES (2, NULL)":                             driver.Permanent,
		"INSERT INTO child (id, s) VALUES (2, 'long')":                           driver.Permanent,
		"INSERT INTO child (id, s, n) VALUES (2, 'a', 1000)":                     driver.Permanent,
		"INSERT INTO child (id, s, n) VALUES (2, 'a', 'abc')":                    driver.Permanent,
		"INSERT INTO child (id, s, n) VALUES (2, 'a', 100)":                      driver.Permanent,
		"INSERT INTO child (id, s) VALUES (2, x'ff')":                            driver.Permanent,
		"INSERT INTO nothing VALUES (1)":                                         driver.Config,
		"SELECT nothing FROM child":                                              driver.Config,
		"CALL nothing()":                                                         driver.Config,
		"SELEKT 1":                                                               driver.Plain,
		"SET STATEMENT max_statement_time = 0.01 FOR DO 1":                       driver.Plain,
		"SET STATEMENT max_statement_time = 0.01 FOR SELECT SLEEP(1) FROM child": driver.Plain,
	} {
		_, err := db.ExecContext(t.Context(), statement)
		if err == nil {
			continue
		}
		check(err, want)
	}
}
