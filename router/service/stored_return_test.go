package service_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

// removeStoredRetries leaves two events of one order in the table, and takes the option out of the shop's Config.
func (s *storedShop) removeStoredRetries() {
	_, stop := s.start(byOrder)
	s.failing.Store(orderEvent{"a", 1}, nil)
	s.send(orderEvent{"a", 1}, orderEvent{"a", 2})
	s.await(2, "sekali_queued")
	stop()

	s.failing.Clear()
	s.config.StoredRetries = false
	s.config.Concurrency = 1
	s.config.Router = router.Config{}
}

func TestRemovingTheOptionGivesStoredMessagesBackToRabbitMQ(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.removeStoredRetries()

	s.start(service.Options{})
	s.wantEffects("a1 a2")
	s.await(0, "sekali_queued")
	if s.log.Count("exists with other arguments") > 0 {
		t.Error("the start warns of Sekali's own queue")
	}
}

func TestStoredMessagesGoBackAlthoughTheFirstLookForTheirTableFails(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newStoredShop(t)
	s.removeStoredRetries()

	connector, err := pq.NewConnector(s.dsn)
	testkit.Must(t, err)
	lookup := &failingLookup{Connector: connector}
	db := sql.OpenDB(lookup)
	t.Cleanup(func() { db.Close() })
	s.db = db

	s.start(service.Options{})
	s.wantEffects("a1 a2")
	if !lookup.failed.Load() {
		t.Error("no query has failed")
	}
}

// failingLookup fails the first query that asks whether the table of stored retries exists.
type failingLookup struct {
	driver.Connector

	failed atomic.Bool
}

func (f *failingLookup) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := f.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}

	return lookupConn{conn.(queryingConn), f}, nil
}

type queryingConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ExecerContext
	driver.QueryerContext
}

type lookupConn struct {
	queryingConn

	lookup *failingLookup
}

func (c lookupConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	if strings.Contains(query, "to_regclass('sekali_queued')") && c.lookup.failed.CompareAndSwap(false, true) {
		return nil, errors.New("the database is restarting")
	}

	return c.queryingConn.QueryContext(ctx, query, args)
}
