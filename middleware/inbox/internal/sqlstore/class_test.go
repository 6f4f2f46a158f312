package sqlstore

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// TestLost checks that lost connections are known by type or value, wrapped or not, and that the end
// of a context is not a lost connection.
func TestLost(t *testing.T) {
	addr := testkit.ClosedAddress(t)
	_, refused := net.Dial("tcp", addr)
	db := sql.OpenDB(noConnector{})
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{driversql.ErrBadConn, io.EOF, io.ErrUnexpectedEOF, net.ErrClosed, sql.ErrConnDone, refused, db.PingContext(t.Context())} {
		if !Lost(err) || !Lost(fmt.Errorf("wrapped: %w", err)) {
			t.Errorf("%v is not a lost connection", err)
		}
	}
	for _, err := range []error{nil, context.Canceled, context.DeadlineExceeded, errors.New("no"), sql.ErrNoRows, sql.ErrTxDone} {
		if Lost(err) {
			t.Errorf("%v is a lost connection", err)
		}
	}
}

// TestCommon checks the classes that every store has.
func TestCommon(t *testing.T) {
	for _, c := range []struct {
		err  error
		want driver.Class
		ok   bool
	}{
		{nil, driver.Plain, true},
		{errors.New("no"), driver.Plain, false},
		{fmt.Errorf("x: %w", context.Canceled), driver.Cancelled, true},
		{fmt.Errorf("%w: %w", driver.ErrUnknownCommit, io.EOF), driver.Unknown, true},
		{fmt.Errorf("%w: x", driver.ErrBusy), driver.Transient, true},
		{fmt.Errorf("x: %w", driver.ConfigErrorf("op", "no")), driver.Config, true},
	} {
		if got, ok := Common(c.err); got != c.want || ok != c.ok {
			t.Errorf("%v: %s, %v; want %s, %v", c.err, got, ok, c.want, c.ok)
		}
	}
}
