//go:build long

package formats

import (
	"strconv"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
)

func TestMigrationKilledBeforeEachWriteRunsAgain(t *testing.T) {
	for _, release := range releases {
		eachRecording(t, release, func(t *testing.T, r recording) {
			undisturbed := r.loadDump(t)
			migrateByHand(t, undisturbed)
			rows := rowsOf(t, undisturbed)

			for write, killed := 1, true; killed; write++ {
				killed = false
				t.Run(strconv.Itoa(write), func(t *testing.T) {
					d := r.loadDump(t)
					killed = killMigration(t, d, write)
					checkRefusedOrWhole(t, d)

					migrateByHand(t, d)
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
		all = append(all, tableRows(t, d, table)...)
	}
	return append(all, d.Column(t, "SELECT action FROM sekali_actions ORDER BY id")...)
}
