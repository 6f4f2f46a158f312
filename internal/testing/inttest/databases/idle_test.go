package databases

import (
	"errors"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// The instances run on the fake clock of synctest. It stands still while they wait for the database, so load changes
// neither the counts nor the delays.
func TestIdleServiceIsQuietAndNoticesWork(t *testing.T) {
	for _, driver := range testkit.Sample(t, testkit.Size([]string{"pgx", "mariadb"}, slices.Collect(maps.Keys(drivers)))...) {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			first, second := routes(t, driver)

			synctest.Test(t, func(t *testing.T) {
				s := newIdleService("shop", service.InProcess, testkit.Size(2, 48))
				apps := []*service.App{s.start(t, first), s.start(t, second)}
				recordRestore(t, apps[0], recovery.Done) // its row stays forever
				s.publish(t, apps[0])                    // its claim is checked for an hour
				checkRates(t, first, second, mostTrips)

				for _, app := range apps {
					before := app.Outbox().Sent()
					delay, limit := s.publish(t, app), 400*time.Millisecond
					if time.Sleep(settling); app.Outbox().Sent() > before { // this one leads
						limit = 0
					}
					if delay > limit {
						t.Errorf("an event took %s, want at most %s", delay, limit)
					}
				}

				recordRestore(t, apps[0], recovery.Hold)
				time.Sleep(recovery.Notice)
				for _, app := range apps {
					if err := app.Outbox().Ready(); !errors.Is(err, recovery.ErrInProgress) {
						t.Errorf("an instance has not noticed a restore: %v", err)
					}
				}
			})
		})
	}
}

// The README's program has handled a message, so it also checks for lost commits.
func TestAnIdleServiceSharesItsPolls(t *testing.T) {
	t.Parallel()
	const mostTransactions, mostWrites = 219, 36
	r, counts := countedRoute(t)

	synctest.Test(t, func(t *testing.T) {
		s := newIdleService("shop", service.InProcess, 0)
		s.publish(t, s.start(t, r))

		transactions, writes := counts.inAnIdleMinute(t)
		if transactions > mostTransactions || writes > mostWrites {
			t.Errorf("want at most %d and %d", mostTransactions, mostWrites)
		}
	})
}

func recordRestore(t *testing.T, app *service.App, phase recovery.Phase) {
	store, err := outboxlink.Of(app.Outbox()).Recovery.Store(t.Context())
	testkit.Must(t, err)
	testkit.Must(t, store.DB.Write(t.Context(), func(q *sqldb.Tx) error {
		store.BeginRestore(q, time.Time{})
		store.SetPhase(q, store.RestoreIn(q).ID, phase)
		return nil
	}))
}
