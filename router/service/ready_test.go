package service_test

import (
	"context"
	"log/slog"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// atLogLine calls do in the goroutine that logs a message.
type atLogLine struct {
	slog.Handler

	message string
	do      func()
}

// Handle implements slog.Handler.
func (h atLogLine) Handle(_ context.Context, r slog.Record) error {
	if r.Message == h.message {
		h.do()
	}

	return nil
}

// The log line is the last step of a start. The heartbeat takes longer than the second for which it may hold up messages.
func TestAServiceIsReadyOnlyAfterItsWholeStart(t *testing.T) {
	t.Parallel()
	for name, handles := range map[string]bool{"with a handler": true, "without handlers": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres"))

			var app *service.App
			readyAtLastStep := make(chan error, 1)
			log := atLogLine{Handler: new(testkit.Log).Logger().Handler(), message: "the service runs"}
			log.do = func() { readyAtLastStep <- app.Ready() }

			config := service.Config{Name: "shop", Logger: slog.New(log)}
			app = open(t, pginbox.Database(db, pginbox.Config{}), service.InProcess, config)
			heartbeats := "sekali_instances"
			if handles {
				service.Handle(app, placed, ignore, byID)
				heartbeats = "sekali_processes"
			}
			testkit.Exec(t, db,
				"CREATE FUNCTION linger() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1.5); RETURN NEW; END'",
				"CREATE TRIGGER linger AFTER INSERT ON "+heartbeats+" FOR EACH ROW EXECUTE FUNCTION linger()")

			testkit.Serve(t, app)
			if count(t, db, heartbeats) == 0 {
				t.Error("the service is ready before its first heartbeat")
			}
			if <-readyAtLastStep == nil {
				t.Error("the service is ready before the last step of its start")
			}
		})
	}
}
