// Package faultdb gives tests a pool on a real database whose requests fail where the test says.
package faultdb

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
)

// ErrLost is the error of a lost connection.
var ErrLost = fmt.Errorf("the test cut the connection: %w", io.ErrUnexpectedEOF)

// Faults decide about the requests of a Pool. A nil func changes nothing.
type Faults struct {
	// Statement is called before a statement runs. Its error takes the place of the result.
	Statement func(ctx context.Context, text string) error
	// Row is called for each row that a query returns.
	Row func()
	// Commit takes the place of COMMIT, and must end tx. It gets the statements of the transaction, one on each line.
	Commit func(statements string, tx driver.Tx) error
}

// Pool is a *sql.DB with faults.
type Pool struct {
	*sql.DB

	faults atomic.Pointer[Faults]
}

// Open returns a pool without faults, which is closed at the end of the test.
func Open(t testing.TB, driverName, dsn string) *Pool {
	t.Helper()
	plain, err := sql.Open(driverName, dsn)
	if err != nil {
		t.Fatal(err)
	}

	p := &Pool{}
	p.Set(Faults{})
	p.DB = sql.OpenDB(connector{p, plain.Driver(), dsn})
	t.Cleanup(func() { _, _ = p.Close(), plain.Close() })
	return p
}

// Set replaces the faults.
func (p *Pool) Set(f Faults) { p.faults.Store(&f) }

// Fail answers err to each statement that contains part.
func (p *Pool) Fail(part string, err error) {
	p.Set(Faults{Statement: func(_ context.Context, text string) error {
		if strings.Contains(text, part) {
			return err
		}
		return nil
	}})
}

// LoseCommit answers ErrLost to the next COMMIT of a transaction whose statements contain part. committed says whether
// the database commits it all the same. lost reports whether that COMMIT has come.
func (p *Pool) LoseCommit(part string, committed bool) (lost func() bool) {
	var done atomic.Bool
	p.Set(Faults{Commit: func(statements string, tx driver.Tx) error {
		if !strings.Contains(statements, part) || done.Swap(true) {
			return tx.Commit()
		}

		end := tx.Rollback
		if committed {
			end = tx.Commit
		}
		if err := end(); err != nil {
			return err
		}
		return ErrLost
	}})
	return done.Load
}
