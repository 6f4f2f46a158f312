package service_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAServiceStartsOnEmptiedTablesWithAWarning(t *testing.T) {
	t.Parallel()
	for name, store := range testkit.SampleMap(t, untunedStores) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := store(t)
			db.OwnsPool = false
			app := keyedBy(t, db, "json:/id")
			stop := start(t, app)
			send(t, app, "orders", `{"id":"1"}`)
			until(t, "it is handled", func() bool { return count(t, db.Pool, "processed_messages") == 1 })
			stop()

			testkit.Exec(t, db.Pool, "DELETE FROM sekali_outbox", "DELETE FROM sekali_outbox_relay", "DELETE FROM sekali_schema",
				"DELETE FROM sekali_receipts")
			for _, table := range []string{"sekali_consumers", "processed_messages"} {
				_, err := service.Open(t.Context(), db, service.InProcess, service.Config{Name: "shop"})
				mentions(t, err, table+" has rows", "#reset-the-database")
				testkit.Exec(t, db.Pool, "DELETE FROM "+table)
			}

			for _, migrate := range []bool{false, true} {
				testkit.Exec(t, db.Pool, "DELETE FROM sekali_outbox_relay")
				log := new(testkit.Log)
				app, err := service.Open(t.Context(), db, service.InProcess,
					service.Config{Name: "shop", Migrate: migrate, Logger: log.Logger()})
				testkit.Must(t, err)
				send(t, app, "orders", `{"id":"1"}`)
				testkit.Must(t, app.Close())
				if log.Count("tables were emptied") != 1 {
					t.Errorf("with Migrate %t, the log is: %s", migrate, log)
				}
			}
		})
	}
}
