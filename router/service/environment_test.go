package service_test

import (
	"fmt"
	"log/slog"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// openIn opens and closes a service without handlers, and returns its warnings.
func openIn(t *testing.T, db inbox.Database, name, environment string) (*testkit.Log, error) {
	log := &testkit.Log{Level: slog.LevelWarn}
	app, err := service.OpenOn(t.Context(), db, memorybroker.New(memorybroker.Faults{}).Connect(name),
		service.Config{Name: name, Environment: environment, Logger: log.Logger()})
	if err != nil {
		return log, err
	}

	return log, app.Close()
}

func onUnmarkedStores(t *testing.T, test func(t *testing.T, db inbox.Database)) {
	t.Parallel()
	for name, store := range testkit.SampleMap(t, untunedStores) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := store(t)
			db.OwnsPool = false
			t.Cleanup(func() { db.Pool.Close() })
			open(t, db, service.InProcess, service.Config{Name: "shop"})
			test(t, db)
		})
	}
}

func TestOneEnvironmentWinsAmongSimultaneousFirstStarts(t *testing.T) {
	onUnmarkedStores(t, func(t *testing.T, db inbox.Database) {
		environments := []string{"blue", "green", "blue", "green", "blue", "green"}
		errs := make([]error, len(environments))
		var starts sync.WaitGroup
		for i, environment := range environments {
			starts.Go(func() { _, errs[i] = openIn(t, db, fmt.Sprint("shop ", i), environment) })
		}
		starts.Wait()

		var winner string
		testkit.Must(t, db.Pool.QueryRow("SELECT environment FROM sekali_outbox_relay WHERE id = 0").Scan(&winner))
		for i, err := range errs {
			if environments[i] == winner {
				testkit.Must(t, err)
				_, err = openIn(t, db, fmt.Sprint("shop ", i), "")
			}
			mentions(t, err, `belongs to the environment "`+winner)
		}
	})
}

func TestAnotherServiceOfTheDatabaseStillStartsWithoutAnEnvironment(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	c := quiet(t)
	c.Environment = "production"
	open(t, db, service.InProcess, c)

	log, err := openIn(t, db, "mail", "")
	testkit.Must(t, err)
	if log.Count("nvironment") > 0 {
		t.Errorf("it warns: %s", log)
	}
}

func TestAnUnreadableEnvironmentRefusesTheStart(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	open(t, db, service.InProcess, service.Config{Name: "shop", Environment: "production"})

	testkit.Exec(t, db.Pool, "UPDATE sekali_outbox_relay SET environment_services = '%'")
	_, err := openIn(t, db, "shop", "")
	mentions(t, err, "read the database's environment")
}

func TestAGarbledEnvironmentIsRefused(t *testing.T) {
	t.Parallel()
	for _, environment := range []string{"production\n", "$(STAGE)", " "} {
		_, err := openIn(t, sqlite(t), "shop", environment)
		mentions(t, err, "Environment is", "ASCII letters")
	}
}
