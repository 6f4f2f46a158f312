package testkit

import (
	"net/url"
	"os"
	"strings"
	"testing"
)

// PgBouncer returns the URL of the shared PgBouncer, or skips the test. It runs in transaction mode, in front of all
// databases of the shared PostgreSQL server.
func PgBouncer(t testing.TB) string {
	t.Helper()
	const variable = "SEKALI_PGBOUNCER_URL"
	if given := os.Getenv(variable); given != "" { // "make test-versions" has it under -short, too
		return given
	}

	return needInFullMatrix(t, "pgbouncer", variable)
}

// BehindPgBouncer returns the URL that reaches a database of NewPostgresDatabase through PgBouncer. Each parameter has
// the form name=value.
func BehindPgBouncer(t testing.TB, database string, parameters ...string) string {
	t.Helper()
	direct, err := url.Parse(database)
	if err != nil {
		t.Fatalf("parse the URL of the database: %v", err)
	}
	u, err := url.Parse(PgBouncer(t))
	if err != nil {
		t.Fatalf("parse the URL of PgBouncer: %v", err)
	}

	u.Path = direct.Path
	u.RawQuery = strings.Trim(u.RawQuery+"&"+strings.Join(parameters, "&"), "&")
	return u.String()
}
