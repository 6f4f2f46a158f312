package blackbox

import (
	"context"
	"database/sql"
	"path/filepath"
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// Eight services have fifty copies at the same time. There is one effect.
func TestFiftyCopiesAtOnceOverEightConsumers(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const copies, consumers = 50, 8
	levels := []sql.IsolationLevel{sql.LevelReadCommitted, sql.LevelSerializable, sql.LevelRepeatableRead}
	for _, isolation := range testkit.Size(levels[:2], levels) {
		t.Run("postgres "+isolation.String(), func(t *testing.T) {
			r := newRig(t)
			fiftyCopies(r, copies, consumers, func() inbox.Database {
				return pginbox.Database(r.pool(8), pginbox.Config{Isolation: isolation})
			})
			r.effects(1)
		})
	}
	t.Run("sqlite", func(t *testing.T) {
		r := newRig(t)
		path := filepath.Join(t.TempDir(), "test.db")
		open := func() *sql.DB {
			return testkit.Pool(t, "sqlite", sqliteinbox.DSN(path))
		}
		r.db = open() // where effects counts
		r.exec("CREATE TABLE effects (name TEXT NOT NULL)")
		fiftyCopies(r, copies, consumers, func() inbox.Database { return sqliteinbox.Database(open(), sqliteinbox.Config{}) })
		r.effects(1)
	})
}

func fiftyCopies(r *rig, copies, consumers int, open func() inbox.Database) {
	r.Helper()
	calls := make(chan struct{}, copies)
	var stops []func()
	// The first handler waits until every service has a copy.
	release := make(chan struct{})
	var reached sync.WaitGroup
	for range consumers {
		reached.Add(1)
		noteCopy := sync.OnceFunc(reached.Done)
		c := service.Config{Concurrency: 8}
		c.Router.Stack.Fingerprint = func(msg *message.Message) []byte { // it runs before the claim
			noteCopy()
			return inbox.Fingerprint(msg.Payload)
		}
		stops = append(stops, r.start(open(), c, func(ctx context.Context, body []byte) error {
			calls <- struct{}{}
			<-release
			return effect(ctx, body)
		}))
	}
	for range copies {
		r.send(event("event", "effect"))
	}
	reached.Wait()
	close(release)
	r.eventually("all copies are settled", func() bool { return r.settled() == copies })
	var ending sync.WaitGroup
	for _, stop := range stops {
		ending.Go(stop)
	}
	ending.Wait()
	if r.of(inbox.Processed) != 1 || r.of(inbox.Duplicate) != copies-1 {
		r.Errorf("%d processed, %d duplicates, want 1 and %d", r.of(inbox.Processed), r.of(inbox.Duplicate), copies-1)
	}
	// The database may have undone a run.
	if n := len(calls); n < 1 || n > consumers {
		r.Errorf("the handler was called %d times", n)
	}
	r.nothingLeft()
}
