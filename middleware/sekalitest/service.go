package sekalitest

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"reflect"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Service is what the tests of one service have in common. DB is its pool of connections.
type Service[DB any] struct {
	// Key is the rule that gives the idempotency key. Defaults to inbox.DefaultKey.
	Key inbox.Key

	t         testing.TB
	url, seed string
	connect   func(d *database, w *wire) (DB, error)
	store     func(ctx context.Context, db DB) (*inbox.Inbox, error)

	boxes sync.Map // *inbox.Inbox by *sql.DB, for Join

	mu   sync.Mutex
	free []*place[DB] // to be used again, because it takes long to create a database
}

// New describes a service that uses database/sql. Several tests can share it, also in parallel, if they are
// subtests of t.
//
// url is that of any database on a test server: the tests create databases of their own there, and drop them
// at the end of t. "sqlite" stands for files in a temporary folder. migrate and open are those of the store that the service uses,
// for example pginbox.Migrate and pginbox.Open. migrate can also be a func that calls the one of the store
// and then runs your own migrations. seed is SQL that creates more tables, or the rows that the handlers
// need.
func New[C any](t testing.TB, url string, migrate func(ctx context.Context, db *sql.DB, c C) error, open func(ctx context.Context, db *sql.DB, c C) (*inbox.Inbox, error), seed string) *Service[*sql.DB] {
	return &Service[*sql.DB]{t: t, url: url, seed: seed, store: store(migrate, open), connect: func(d *database, w *wire) (*sql.DB, error) {
		db, err := d.pool(w)
		if err == nil {
			t.Cleanup(func() { _ = db.Close() })
		}
		return db, err
	}}
}

// NewPool is New for a service that uses pgx without database/sql. Its connect is pgxpool.New, and the store
// is pgxinbox. The test server must accept connections without TLS.
func NewPool[DB, C any](t testing.TB, connect func(ctx context.Context, url string) (DB, error), url string, migrate func(ctx context.Context, db DB, c C) error, open func(ctx context.Context, db DB, c C) (*inbox.Inbox, error), seed string) *Service[DB] {
	return &Service[DB]{t: t, url: url, seed: seed, store: store(migrate, open), connect: func(d *database, w *wire) (DB, error) {
		return connectPool(t.Context(), t, connect, w, d.dsn)
	}}
}

func store[DB, C any](migrate func(ctx context.Context, db DB, c C) error, open func(ctx context.Context, db DB, c C) (*inbox.Inbox, error)) func(ctx context.Context, db DB) (*inbox.Inbox, error) {
	return func(ctx context.Context, db DB) (*inbox.Inbox, error) {
		var c C
		configure(reflect.ValueOf(&c).Elem())
		if err := migrate(ctx, db, c); err != nil {
			return nil, err
		}
		return open(ctx, db, c)
	}
}

// configure sets what a test needs in the Config of a store. Each store has its own type for it.
func configure(c reflect.Value) {
	if f := c.FieldByName("Config"); f.IsValid() && f.Type() == reflect.TypeFor[inbox.Config]() {
		f.Set(reflect.ValueOf(inbox.Config{Service: "sekalitest", LockWait: 2 * lockWait, Deadline: 4 * lockWait, Logger: slog.New(slog.DiscardHandler)}))
	}
	for _, name := range []string{"AllowLossOnCrash", "AllowLossOnPowerFailure"} { // many test servers do not sync
		if f := c.FieldByName(name); f.Kind() == reflect.Bool {
			f.SetBool(true)
		}
	}
}

// place is a database with an inbox. One test at a time uses it.
type place[DB any] struct {
	database *database
	wire     *wire
	db       DB
	box      *inbox.Inbox
}

const consumer = "sekalitest"

// take returns a place that no other test uses.
func (s *Service[DB]) take() (*place[DB], error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.free); n > 0 {
		p := s.free[n-1]
		s.free = s.free[:n-1]
		return p, nil
	}
	return s.create()
}

func (s *Service[DB]) leave(p *place[DB]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.free = append(s.free, p)
}

func (s *Service[DB]) create() (p *place[DB], err error) {
	ctx := s.t.Context()
	p = &place[DB]{wire: &wire{}}
	if p.database, err = create(s.t, s.url); err != nil {
		return nil, err
	}
	if p.db, err = s.connect(p.database, p.wire); err != nil {
		return nil, err
	}
	if p.box, err = s.store(ctx, p.db); err != nil {
		return nil, err
	}
	if db, ok := any(p.db).(*sql.DB); ok {
		s.boxes.Store(db, p.box)
	}
	if s.seed != "" {
		if _, err := p.database.direct.ExecContext(ctx, s.seed); err != nil {
			return nil, fmt.Errorf("run the seed: %w", err)
		}
	}
	if err := p.box.Register(ctx, inbox.Consumer{Name: consumer}); err != nil {
		return nil, err
	}
	return p, p.database.remember(ctx)
}
