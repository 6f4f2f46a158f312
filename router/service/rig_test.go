package service_test

import (
	"context"
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func sqlite(t *testing.T) inbox.Database {
	db := testinbox.Open(t, "sqlite", testinbox.NewServiceSource(t, "sqlite"))
	return sqliteinbox.Database(db, sqliteinbox.Config{})
}

func open(t *testing.T, db inbox.Database, broker string, c service.Config) *service.App {
	c.Migrate = true
	app, err := service.Open(t.Context(), db, broker, c)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, app.Close()) })

	return app
}

var start = testkit.Serve

func until(t *testing.T, what string, condition func() bool) {
	t.Helper()
	testkit.Until(t, what, func() bool {
		if t.Failed() {
			t.Fatalf("gave up waiting until %s", what)
		}
		return condition()
	})
}

func count(t *testing.T, db *sql.DB, from string) int {
	t.Helper()
	return testkit.Count(t, db, "SELECT count(*) FROM "+from)
}

func send(t *testing.T, app *service.App, topic string, bodies ...string) {
	for _, body := range bodies {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
			return service.Topic[[]byte]{Name: topic}.Publish(ctx, app, []byte(body))
		}))
	}
}

func ignore(context.Context, Order) error { return nil }
