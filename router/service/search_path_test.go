package service_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAChangedSearchPathMakesNoEmptyTables(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	dsn := testinbox.NewSource(t, "postgres")
	on := func(path string) inbox.Database {
		return pginbox.Database(testinbox.Open(t, "postgres", dsn+"&search_path="+path), pginbox.Config{})
	}
	c := service.Config{Name: "shop", Migrate: true}
	public := on("public")
	open(t, public, service.InProcess, c)
	testkit.Exec(t, public.Pool, "CREATE SCHEMA billing")

	both := on("billing,public")
	_, err := service.Open(t.Context(), both, service.InProcess, c)
	for _, err := range []error{err, outbox.Migrate(t.Context(), both.Pool)} {
		if err == nil {
			t.Fatal("new tables hide the old ones")
		}
		testkit.Says(t, err.Error(), "search_path", "only the new schema")
	}
	if n := count(t, public.Pool, "pg_tables WHERE schemaname = 'billing'"); n != 0 {
		t.Errorf("%d tables were made", n)
	}

	// Both fixes work.
	open(t, on("public,billing"), service.InProcess, c)
	open(t, on("billing"), service.InProcess, c)
	open(t, both, service.InProcess, c)
}
