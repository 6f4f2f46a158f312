package sqldb_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// refusingDriver is a connection, and its own connector, on which no transaction begins.
type refusingDriver struct {
	driver.Conn

	err error
}

func (d refusingDriver) Connect(context.Context) (driver.Conn, error) { return d, nil }
func (d refusingDriver) Driver() driver.Driver                        { return nil }
func (d refusingDriver) Close() error                                 { return nil }

func (d refusingDriver) BeginTx(context.Context, driver.TxOptions) (driver.Tx, error) {
	return nil, d.err
}

func TestAnOldPgdriverIsToldWhichVersionWorks(t *testing.T) {
	t.Parallel()
	for text, isOld := range map[string]bool{
		"pgdriver: ReadOnly transactions are not supported": true,
		"pgdriver: custom IsolationLevel is not supported":  true,
		"pgdriver: Conn is closed":                          false,
	} {
		refusal := errors.New(text)
		db := sql.OpenDB(refusingDriver{err: refusal})
		t.Cleanup(func() { _ = db.Close() })

		_, err := sqldb.Postgres.Begin(t.Context(), db, sql.TxOptions{ReadOnly: true}, sqldb.DefaultTimeout)
		if !errors.Is(err, refusal) || strings.Contains(err.Error(), "v1.2.5 or later") != isOld {
			t.Errorf("%s: got %v", text, err)
		}
	}
}
