package keys

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

const consumer = "stock"

type event struct{ kind, body string }

func (e event) Header(name string) (any, bool) { return e.kind, name == "amqp-type" }
func (e event) MessageID() string              { return "" }
func (e event) Body() []byte                   { return []byte(e.body) }

var (
	paid      = event{"order.paid", `{"id":1,"item":"é"}`}
	respelled = event{"order.paid", `{ "item": "\u00e9", "id": 1 }` + "\n"}
	changed   = event{"order.paid", `{"id":2,"item":"é"}`}
	cancelled = event{"order.cancelled", paid.body}
)

type store struct {
	*testing.T

	kind, address string
	db            *sql.DB // nil for Redis
	box           *inbox.Inbox
	fingerprint   func(*message.Message) []byte
}

func everyStore(t *testing.T, test func(s *store)) {
	for kind, address := range testkit.SampleMap(t, map[string]func(testing.TB) string{
		"postgres": testkit.NewPostgresDatabase,
		"pgx":      testkit.NewPostgresDatabase,
		"mysql":    testkit.NewMariaDBDatabase,
		"sqlite":   func(t testing.TB) string { return sqliteinbox.DSN(filepath.Join(t.TempDir(), "db")) },
		"redis":    func(t testing.TB) string { return testkit.Start(t, "redis").URL() },
	}) {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := &store{T: t, kind: kind, address: address(t)}
			if kind != "redis" {
				db, err := sql.Open(kind, s.address)
				s.must(err)
				s.db = db
				t.Cleanup(func() { _ = db.Close() })
			}

			s.open(true)
			test(s)
		})
	}
}

func (s *store) must(err error) { s.Helper(); testkit.Must(s, err) }

func (s *store) open(migrate bool) {
	c := inbox.Config{Service: "shop", Logger: slog.New(slog.DiscardHandler)}
	switch s.kind {
	case "postgres":
		open(s, migrate, s.db, pginbox.Config{Config: c}, pginbox.Migrate, pginbox.Open)
	case "mysql":
		open(s, migrate, s.db, mysqlinbox.Config{Config: c}, mysqlinbox.Migrate, mysqlinbox.Open)
	case "sqlite":
		open(s, migrate, s.db, sqliteinbox.Config{Config: c}, sqliteinbox.Migrate, sqliteinbox.Open)
	case "pgx":
		pool, err := pgxpool.New(s.Context(), s.address)
		s.must(err)
		s.Cleanup(pool.Close)
		open(s, migrate, pool, pgxinbox.Config{Config: c}, pgxinbox.Migrate, pgxinbox.Open)
	case "redis":
		options, err := redis.ParseURL(s.address)
		s.must(err)
		client := redis.NewClient(options)
		s.Cleanup(func() { _ = client.Close() })
		open(s, false, client, redisinbox.Config{Config: c}, nil, redisinbox.Open)
	}
}

func open[DB, C any](s *store, due bool, db DB, c C,
	migrate func(context.Context, DB, C) error, open func(context.Context, DB, C) (*inbox.Inbox, error),
) {
	if due {
		s.must(migrate(s.Context(), db, c))
	}
	box, err := open(s.Context(), db, c)
	s.must(err)
	s.box = box
}

func (s *store) deliver(key string, e event) inbox.Outcome {
	config := middleware.Config{Consumer: consumer, Queue: consumer, Fingerprint: s.fingerprint}
	idempotent, err := stack.NewIdempotent(s.box, config)
	s.must(err)
	msg := message.NewMessage(key, e.Body())
	msg.Metadata.Set("amqp-type", e.kind)

	out := inbox.Duplicate
	_, err = idempotent.Middleware(func(*message.Message) ([]*message.Message, error) {
		out = inbox.Processed
		return nil, nil
	})(msg)
	if errors.Is(err, inbox.ErrConflict) {
		return inbox.Conflict
	}
	s.must(err)
	return out
}

func (s *store) want(want inbox.Outcome, key string, events ...event) {
	s.Helper()
	for _, e := range events {
		if got := s.deliver(key, e); got != want {
			s.Errorf("%s %v: %s, want %s", key, e, got, want)
		}
	}
}

// wantAsReleased checks a claim of paid, also after the user has set Fingerprint.
func (s *store) wantAsReleased(key string) {
	s.Helper()
	custom := func(m *message.Message) []byte { return inbox.Fingerprint(m.Payload[:8]) }
	for _, s.fingerprint = range []func(*message.Message) []byte{custom, nil} {
		s.want(inbox.Duplicate, key, paid)
		s.want(inbox.Conflict, key, changed)
	}
}

func (s *store) wantByValue(key string) {
	s.Helper()
	s.wantAsReleased(key)
	s.want(inbox.Duplicate, key, respelled, event{body: paid.body})
	s.want(inbox.Conflict, key, cancelled)
}

// batch claims paid, and must leave the other event to Do.
func (s *store) batch(key string) {
	s.Helper()
	cs := []inbox.Claim{{Key: key}, {Key: key}, {Key: key + " without content"}}
	cs[0].Fingerprint, cs[0].Content = inbox.Fingerprints(paid)
	cs[1].Fingerprint, cs[1].Content = inbox.Fingerprints(cancelled)

	done, err := s.box.DoBatch(s.Context(), consumer, cs, func(context.Context, []int) error { return nil })
	if err != nil || !done[0] || done[1] || !done[2] {
		s.Fatalf("batch: %v, %v", done, err)
	}
}

func TestContentIsComparedByValueAndType(t *testing.T) {
	everyStore(t, func(s *store) {
		s.want(inbox.Processed, "single", paid)
		s.wantByValue("single")
		s.batch("batch")
		s.wantByValue("batch")
		copiesAtOnce(s)

		if s.db != nil {
			olderTables(s)
		}
	})
}

func copiesAtOnce(s *store) {
	counts := map[inbox.Outcome]*atomic.Int32{inbox.Processed: {}, inbox.Duplicate: {}, inbox.Conflict: {}}
	var wg sync.WaitGroup
	for _, e := range []event{paid, respelled, cancelled, {cancelled.kind, respelled.body}} {
		wg.Go(func() { counts[s.deliver("at once", e)].Add(1) })
	}
	wg.Wait()

	if p, c := counts[inbox.Processed].Load(), counts[inbox.Conflict].Load(); p != 1 || c != 2 {
		s.Errorf("two copies each of two types: %d processed, %d conflicts", p, c)
	}
}

func olderTables(s *store) {
	alter := func(how string) error {
		_, err := s.db.ExecContext(s.Context(), "ALTER TABLE processed_messages "+how)
		return err
	}

	s.must(alter("DROP COLUMN content_print"))
	s.must(alter("ADD COLUMN own INTEGER")) // only a table of the user's opens without content_print
	s.open(false)
	s.want(inbox.Processed, "unmigrated", paid)
	s.batch("unmigrated batch")
	s.wantAsReleased("unmigrated")

	s.must(alter("DROP COLUMN own"))
	s.open(true)
	s.wantAsReleased("unmigrated batch")
	s.want(inbox.Processed, "migrated", paid)
	s.wantByValue("migrated")

	s.must(alter("DROP COLUMN content_print"))
	for _, adopted := range []string{"ADD COLUMN own INTEGER", "DROP COLUMN fingerprint", "DROP COLUMN own"} {
		s.must(alter(adopted))
		s.open(true)
		s.want(inbox.Duplicate, "single", paid)
		if alter("DROP COLUMN content_print") == nil {
			s.Errorf("after %s, Migrate altered the user's table", adopted)
		}
	}
}
