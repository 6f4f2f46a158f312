package source

import (
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"
)

func TestADeniedMigrationAsksForTheOwner(t *testing.T) {
	for _, err := range []error{
		&pgconn.PgError{Code: "42501", Message: "must be owner of table sekali_consumers"},
		&mysql.MySQLError{Number: 1142, Message: "ALTER command denied to user 'shop'@'localhost'"},
	} {
		if text := server(err); !strings.Contains(text.String(), "connect as the owner") {
			t.Errorf("%v is explained as: %s", err, text)
		}
	}
}
