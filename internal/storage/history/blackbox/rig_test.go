package blackbox

import (
	"context"
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// eachStore runs a test on SQLite, and in the long suite on all SQL stores. The inbox has the consumer "stock".
func eachStore(t *testing.T, test func(t *testing.T, db *sql.DB, box *inbox.Inbox)) {
	for _, name := range testkit.Size([]string{"sqlite"}, []string{"sqlite", "lib/pq", "pgx", "mariadb"}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, box := testinbox.New(t, name)
			register(t, box, "stock")
			test(t, db, box)
		})
	}
}

func register(t testing.TB, box *inbox.Inbox, consumers ...string) {
	t.Helper()
	for _, name := range consumers {
		testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: name}))
	}
	t.Cleanup(func() { box.Ended(context.WithoutCancel(t.Context()), consumers...) })
}

// handle runs a handler of "stock" that returns err.
func handle(ctx context.Context, box *inbox.Inbox, key string, err error) {
	_, _ = box.Do(ctx, inbox.Claim{Consumer: "stock", Key: key}, func(context.Context) error { return err })
}

// read flushes, and reads.
func read(t testing.TB, box *inbox.Inbox, span history.Span) history.Report {
	t.Helper()
	inboxlink.Of(box).History.Flush(t.Context())
	r, err := history.Read(t.Context(), inboxlink.Of(box).History, span)
	testkit.Must(t, err)
	return r
}

func total(c history.Consumer) (sum history.Counts) {
	for _, b := range c.Buckets {
		sum.Add(b.Counts)
	}
	return sum
}
