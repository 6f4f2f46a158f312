package sekalitest

import (
	"context"
	"database/sql"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/sekalitest/faults"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Service is what the tests of one service have in common. DB is its pool of connections.
type Service[DB any] struct {
	// Key is the rule that gives the idempotency key. Defaults to inbox.DefaultKey.
	Key inbox.Key
	// Metadata is what service.Metadata returns in a handler that takes a value of your own type. A message or an AMQP
	// delivery has its own. Defaults to none.
	Metadata map[string]string

	t         testing.TB
	url, seed string
	connect   func(p *faults.Place) (DB, error)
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
	return &Service[*sql.DB]{t: t, url: url, seed: seed, store: store(migrate, open), connect: (*faults.Place).SQL}
}

// NewPool is New for a service that uses pgx without database/sql. Its connect is pgxpool.New, and the store
// is pgxinbox. The test server must accept connections without TLS.
func NewPool[DB, C any](t testing.TB, connect func(ctx context.Context, url string) (DB, error), url string, migrate func(ctx context.Context, db DB, c C) error, open func(ctx context.Context, db DB, c C) (*inbox.Inbox, error), seed string) *Service[DB] {
	return &Service[DB]{t: t, url: url, seed: seed, store: store(migrate, open), connect: func(p *faults.Place) (DB, error) {
		return faults.Pool(p, connect)
	}}
}

func store[DB, C any](migrate func(ctx context.Context, db DB, c C) error, open func(ctx context.Context, db DB, c C) (*inbox.Inbox, error)) func(ctx context.Context, db DB) (*inbox.Inbox, error) {
	return func(ctx context.Context, db DB) (*inbox.Inbox, error) {
		c := faults.StoreConfig[C]("sekalitest")
		if err := migrate(ctx, db, c); err != nil {
			return nil, err
		}
		return open(ctx, db, c)
	}
}

// place is a database with an inbox. One test at a time uses it.
type place[DB any] struct {
	*faults.Place

	db  DB
	box *inbox.Inbox
}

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
	p = &place[DB]{}
	if p.Place, err = faults.NewPlace(s.t, s.url); err != nil {
		return nil, err
	}

	return p, p.Prepare(s.seed, func(ctx context.Context) (err error) {
		if p.db, err = s.connect(p.Place); err != nil {
			return err
		}
		if p.box, err = s.store(ctx, p.db); err != nil {
			return err
		}
		if db, ok := any(p.db).(*sql.DB); ok {
			s.boxes.Store(db, p.box)
		}

		return p.box.Register(ctx, inbox.Consumer{Name: faults.Consumer})
	})
}
