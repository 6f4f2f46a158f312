package service_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// Such a pool closes each connection on which the server refuses a write.
func TestAServiceStartsOnThePoolThatMySQLInboxRecommends(t *testing.T) {
	t.Parallel()
	dsn, err := mysqlinbox.DSN(testkit.NewMariaDBDatabase(t), mysqlinbox.Config{})
	testkit.Must(t, err)
	db := mysqlinbox.Database(testkit.Pool(t, "mysql", dsn), mysqlinbox.Config{})

	for _, migrate := range []bool{true, false} {
		app, err := service.Open(t.Context(), db, service.InProcess, service.Config{Name: "shop", Migrate: migrate})
		testkit.Must(t, err)
		service.Handle(app, service.Topic[Order]{Name: "orders"}, ignore, service.Options{})
		testkit.Must(t, app.Start(t.Context()))
		testkit.Must(t, app.Stop(t.Context()))
		testkit.Must(t, app.Close())
	}
}
