package servicetest

import (
	"cmp"
	"context"
	"database/sql"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/sekalitest/faults"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
)

// Service is a service under test, with a database of its own. It is not safe for concurrent use.
type Service struct {
	t   testing.TB
	app *faults.App
}

// New starts a service that uses database/sql. It ends with t.
//
// url is that of any database on a test server, where New creates its own, or "sqlite" for a temporary file. store is
// the func Database of the store, such as pginbox.Database. It is called once, so a func around it can run your
// migrations, or change the store's Config. seed is SQL for your tables and rows.
//
// c is the Config of production. setUp adds the handlers to an App, and returns the service's HTTP handler, or nil. It
// is called again for each restart. db is the plain pool: build repositories on app.DB().
//
// effects are the Counters of your fakes. Without them, only the tables and the published messages are compared.
//
// On MySQL, the privilege PROCESS makes races faster. If the test links pgx's stdlib, the pool uses it and not lib/pq.
// The test sees one database, so replace a read replica with db. A killed test leaves its sekalitest_* database behind.
func New[C any](
	t testing.TB, url string, store func(db *sql.DB, c C) inbox.Database, seed string,
	c service.Config, setUp func(app *service.App, db *sql.DB) http.Handler, effects ...*sekalitest.Counter,
) *Service {
	t.Helper()
	return start(t, (*faults.Place).SQL, url, store, seed, c, setUp, effects)
}

// NewPool is New for a service that uses pgx without database/sql. Its connect is pgxpool.New, and its store is
// pgxinbox.Database. The test server must accept connections without TLS.
func NewPool[DB, C any](
	t testing.TB, connect func(ctx context.Context, url string) (DB, error), url string,
	store func(db DB, c C) inbox.Database, seed string,
	c service.Config, setUp func(app *service.App, db DB) http.Handler, effects ...*sekalitest.Counter,
) *Service {
	t.Helper()
	pool := func(p *faults.Place) (DB, error) { return faults.Pool(p, connect) }

	return start(t, pool, url, store, seed, c, setUp, effects)
}

func start[DB, C any](
	t testing.TB, connect func(*faults.Place) (DB, error), url string, store func(DB, C) inbox.Database, seed string,
	c service.Config, setUp func(*service.App, DB) http.Handler, effects []*sekalitest.Counter,
) *Service {
	t.Helper()
	p, err := faults.NewPlace(t, url)
	must(t, err)
	pool, err := connect(p)
	must(t, err)

	c.Migrate = true
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler)) // it would be full of the faults
	c.Router.Stack.InPlace = time.Nanosecond                   // a retry goes to the kit's broker, and does not wait there

	var db inbox.Database
	migrate := func(ctx context.Context) error {
		if db = store(pool, faults.StoreConfig[C]("")); db.OwnsPool {
			db.OwnsPool = false
			t.Cleanup(func() { _ = db.Pool.Close() })
		}

		inProcess := c // which refuses the settings of a Watermill application
		inProcess.Handlers = nil
		inProcess.Lane = nil
		inProcess.SendLane = nil
		app, err := service.Open(ctx, db, service.InProcess, inProcess)
		if err != nil {
			return err
		}
		c.Keep = 0 // it was checked; a purge at each start would run between the statements of handlers

		return app.Close()
	}

	s := &Service{t: t}
	open := func(ctx context.Context, b faults.Broker) (faults.Service, error) {
		app, err := service.OpenOn(ctx, db, transport{b}, c)
		if err != nil {
			return nil, err
		}
		c.Migrate = false // the first setUp has created the tables that are optional

		return instance{app, setUp(app, pool)}, nil
	}

	counters := make([]*faults.Counter, len(effects))
	for i, e := range effects {
		counters[i] = (*faults.Counter)(e)
	}

	s.app, err = p.Start(faults.AppConfig{
		Migrate: migrate, Seed: seed, Open: open, Effects: counters, KeepsSent: c.KeepSent > 0 || c.Outbox.KeepSent > 0,
	})
	must(t, err)
	t.Cleanup(func() {
		if names := s.Unreached(); len(names) > 0 && !t.Failed() {
			t.Logf("servicetest: not tested, because no message reached them: the handlers of %s", strings.Join(names, ", "))
		}
		if pending := s.app.Pending(); len(pending) > 0 {
			t.Logf("servicetest: still pending: %s", strings.Join(pending, ", "))
		}
	})

	return s
}

// instance is an App with its handlers.
type instance struct {
	*service.App

	handler http.Handler
}

// Relay implements faults.Service.
func (i instance) Relay(ctx context.Context, target broker.Publisher) error {
	return i.Outbox().Relay(ctx, target)
}

func instanceOf(s faults.Service) instance {
	i, _ := s.(instance)
	return i
}

// Deliver tests the inputs and all that they cause, and ends the test at the first mistake. A dead letter is one, too.
//
// The inputs of one call can overlap, so give it two or three that use the same rows. Their effects stay, and the next
// call goes on from there.
//
// In columns with random IDs, times or sequence numbers, only the stable parts are compared; go test -v lists them.
// A message that fails is retried after the others, whatever MaxAttempts says; the later messages of its
// [service.Options.Lane] wait for it. Some things fail the test although they can be harmless: an idempotent write
// through the pool, an ignored write error on PostgreSQL, an in-memory counter that ends up in a row or header, and a
// stale read that is only written to a log table.
//
// A message whose handler returns [service.NotYet] stays pending, also for later calls, and lets its lane pass. It runs again
// after each message, request or job that succeeds, and when [Elapse] has used up its delay.
//
// A message goes to its failure handler after [service.Permanent], when it still fails after all others, or when Elapse has used
// up its time for NotYet. The test logs the cause, and treats the failure handler as a handler. No injected fault leads there.
//
// A call fails the test if a repeat has no key or a new one, if different requests share a key, if the handler ignores
// a lost response, or if it becomes uncertain despite Remembers, Find or FindBy. With MayRepeat, it must take effect at
// least once, and needs a Counter, too. Timeout and FindAfter are shortened to 2 s.
//
// With KeepSent, Deliver logs the fields that differ between two runs in a message for a call with FindBy. The
// reference by which FindBy searches must not be among them, see [service.NewID].
func (s *Service) Deliver(t testing.TB, inputs ...Input) {
	t.Helper()
	all := make([]faults.Input, len(inputs))
	for i, in := range inputs {
		all[i] = in.input
	}

	must(t, s.app.Deliver(t, all))
}

// Unreached returns the topics of the handlers that no message has reached yet, each followed by its Type in
// parentheses if it has one. Handlers of a Watermill router appear by name, and failure handlers with " (OnFailure)".
// The test also logs them at its end.
func (s *Service) Unreached() []string { return s.app.Unreached() }

// DB returns a pool for looking at the tables between deliveries, or for changing them.
func (s *Service) DB() *sql.DB { return s.app.Direct() }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("servicetest: %v", err)
	}
}
