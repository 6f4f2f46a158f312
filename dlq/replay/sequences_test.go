package replay_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestThePrintedSQLAdvancesEachKindOfSequence(t *testing.T) {
	t.Parallel()
	type column struct {
		definition string
		gap        int
	}
	for driver, columns := range map[string][]column{
		"sqlite":   {{"INTEGER PRIMARY KEY AUTOINCREMENT", 1e6}},
		"mysql":    {{"SERIAL", 1e6}, {"SMALLINT AUTO_INCREMENT PRIMARY KEY", 1000}, {"BIGINT DEFAULT nextval(own)", 1e6}},
		"postgres": {{"SERIAL", 1e6}, {"SMALLSERIAL", 1000}, {"BIGINT GENERATED ALWAYS AS IDENTITY (INCREMENT -2)", 2e6}},
	} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			pool := testinbox.Open(t, driver, testinbox.NewSource(t, driver))
			quote := `"`
			if driver == "mysql" {
				quote = "`"
				if testkit.Count(t, pool, "SELECT version() LIKE '%MariaDB%'") == 1 {
					testkit.Exec(t, pool, "CREATE SEQUENCE own")
				} else {
					columns = columns[:2]
				}
			}

			gaps := make(map[string]int) // by table
			for i, c := range columns {
				for _, state := range []string{"used", "empty"} {
					table := fmt.Sprintf("%sAda's %s %d%[1]s", quote, state, i)
					gaps[table] = c.gap
					testkit.Exec(t, pool, "CREATE TABLE "+table+" (id "+c.definition+", n INT)")
					if state == "used" {
						testkit.Exec(t, pool, "INSERT INTO "+table+" (n) VALUES (0), (0), (0)")
						gaps[table] += 3
					}
				}
			}

			testkit.Exec(t, pool, "CREATE TABLE anchor (n INT)")
			db, err := sqldb.Open(t.Context(), pool, "anchor")
			testkit.Must(t, err)
			all, err := recovery.Sequences(t.Context(), db)
			testkit.Must(t, err)
			for _, s := range all {
				testkit.Exec(t, pool, strings.Split(s.Advance, "; ")...)
			}

			for table, gap := range gaps {
				testkit.Exec(t, pool, "INSERT INTO "+table+" (n) VALUES (1)")
				if id := testkit.Count(t, pool, "SELECT abs(id) FROM "+table+" WHERE n = 1"); id <= gap {
					t.Errorf("the next ID of %s is %d, want more than %d", table, id, gap)
				}
			}
		})
	}
}
