package service_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// release opens an instance of a service with one handler.
func release(t *testing.T, db inbox.Database, name, topic string, o *order.Config) *service.App {
	app := open(t, db, service.InProcess, service.Config{Name: name})
	service.Handle(app, service.Topic[Order]{Name: topic}, ignore, service.Options{Order: o})
	return app
}

func wantRefusedStart(t *testing.T, app *service.App, want string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	ended := make(chan error, 1)
	go func() { ended <- app.Run(ctx) }()
	until(t, "the service runs or has ended", func() bool { return len(ended) > 0 || app.Ready() == nil })
	cancel()
	if err := <-ended; err == nil || !strings.Contains(err.Error(), want) {
		t.Fatalf("the start ended with %v, want a refusal with %q", err, want)
	}
}

func TestTheOldReleaseIsRefusedAfterARenameAndAMove(t *testing.T) {
	db, ctx := sqlite(t), t.Context()
	old := release(t, db, "shop", "changes", nil)
	start(t, old)()

	note := inbox.Note{Who: "ana", Why: "clearer", Stopped: true}
	_, renamed := old.Inbox().Rename(ctx, "changes", "stock", note)
	_, moved := old.Inbox().Change(ctx, "stock", inbox.Change{Queue: new("stock")}, note)
	testkit.Must(t, errors.Join(renamed, moved))

	wantRefusedStart(t, release(t, db, "shop", "changes", nil), `renamed to "stock"`)
	start(t, release(t, db, "shop", "stock", nil))()
	start(t, release(t, db, "audit", "changes", nil))()
}

func TestARollingDeployCannotTurnOrderingOnOrOff(t *testing.T) {
	db := sqlite(t)
	stop := start(t, release(t, db, "shop", "plain", nil))
	wantRefusedStart(t, release(t, db, "shop", "plain", &order.Config{}), "sekali inbox accept-key-rule --order 'group ")
	stop()

	start(t, release(t, db, "shop", "sorted", &order.Config{}))()
	wantRefusedStart(t, release(t, db, "shop", "sorted", nil), "--order 'off'")
}
