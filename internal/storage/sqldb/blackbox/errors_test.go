package blackbox

import (
	"errors"
	"fmt"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

type orderError struct{ Number uint16 }

func (orderError) Error() string { return "no such order" }

func TestOnlyTheDriversErrorHasACodeOfMySQL(t *testing.T) {
	sent := &mysql.MySQLError{Number: 1290, SQLState: [5]byte([]byte("HY000"))}
	if number, state := sqldb.MySQLCode(errors.Join(orderError{7}, fmt.Errorf("insert: %w", sent))); number != 1290 || state != "HY000" {
		t.Errorf("got %d and %q", number, state)
	}
	if sqldb.IsReadOnly(orderError{1290}) {
		t.Error("the number of an order passes for that of an error")
	}
}
