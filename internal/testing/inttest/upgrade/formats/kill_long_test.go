//go:build long

package formats

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
)

// TestServiceOfFormat3Continues covers the same tables in make test-full.
func TestFormat3OpensWholeWithoutMigrate(t *testing.T) {
	eachRecording(t, release3, func(t *testing.T, r recording) { r.checkAll(t, r.loadTables(t), shop.VirtualHost) })
}

// TestServiceOfFormat4Continues covers the same tables in make test-full.
func TestFormat4OpensWholeWithoutMigrate(t *testing.T) {
	eachRecording(t, release4, func(t *testing.T, r recording) { r.checkAll(t, r.loadTables(t), shop.VirtualHost) })
}

func TestMigrationKilledBeforeEachWriteRunsAgain(t *testing.T) {
	for _, release := range releases {
		eachRecording(t, release, func(t *testing.T, r recording) {
			undisturbed := r.loadTables(t)
			migrate(t, undisturbed)
			rows := rowsOf(t, undisturbed)

			for write, killed := 1, true; killed; write++ {
				killed = false
				t.Run(strconv.Itoa(write), func(t *testing.T) {
					d := r.loadTables(t)
					killed = killMigration(t, d, write)
					checkRefusedOrWhole(t, d)

					migrate(t, d)
					r.checkView(t, shop.Open(t, d))
					want(t, "rows", rowsOf(t, d), rows)
				})
			}
		})
	}
}

// rowsOf reads the tables with columns that the API does not show.
func rowsOf(t *testing.T, d shop.Database) (all []string) {
	t.Helper()
	for _, table := range []string{"sekali_consumers", "sekali_dead_letters", "sekali_runs"} {
		rows, err := d.DB.Query("SELECT * FROM " + table + " ORDER BY 1") //nolint:unqueryvet // every column is compared
		shop.Must(t, err)
		columns, err := rows.Columns()
		shop.Must(t, err)

		values, into := make([]any, len(columns)), make([]any, len(columns))
		for i := range values {
			into[i] = &values[i]
		}
		for rows.Next() {
			shop.Must(t, rows.Scan(into...))
			all = append(all, fmt.Sprintf("%q\n", values))
		}
		shop.Must(t, rows.Err())
	}
	return append(all, d.Column(t, "SELECT action FROM sekali_actions ORDER BY id")...)
}
