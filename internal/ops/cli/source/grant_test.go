package source

import (
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"
)

func TestARefusalAdvisesOnlyWhatWasRefused(t *testing.T) {
	pg := func(object, statement string) error {
		return &pgconn.PgError{Code: "42501", Message: "permission denied for " + object, InternalQuery: statement}
	}
	my := func(message string) error { return &mysql.MySQLError{Number: 1142, Message: message} }

	for err, want := range map[error]string{
		pg("table t", "SELECT a FROM t"):                                    "GRANT SELECT ON t TO",
		pg("table t", "INSERT INTO t2 SELECT a FROM t"):                     "GRANT SELECT ON t TO",
		pg("table t", `INSERT INTO "public"."t" VALUES (1)`):                "GRANT INSERT ON t TO",
		pg("table t", "INSERT INTO t VALUES (1) ON CONFLICT (a) DO UPDATE"): "GRANT SELECT, INSERT, UPDATE ON t TO",
		pg("table t", "SELECT a FROM t\nWHERE b FOR UPDATE"):                "GRANT SELECT, UPDATE ON t TO",
		pg("table My t", `DELETE FROM "My t" WHERE a`):                      `GRANT SELECT, DELETE ON "My t" TO`,
		pg("table t", ""): "docs/reference/permissions.md",
		pg("sequence s", "INSERT INTO t VALUES (1)"):                            "GRANT USAGE ON SEQUENCE s TO",
		pg("schema public", "CREATE TABLE t (a int)"):                           "connect as the owner",
		my("SELECT command denied to user 'u'@'h' for table `shop`.`t`"):        "GRANT SELECT ON `shop`.`t` TO",
		my("INSERT, UPDATE command denied to user 'u'@'h' for table 't'"):       "GRANT INSERT, UPDATE ON `t` TO",
		my("SELECT with locking clause command denied to user u for table 't'"): "GRANT SELECT, UPDATE ON `t` TO",
		&mysql.MySQLError{Number: 1044}:                                         "docs/reference/permissions.md",
	} {
		if got := server(err); !strings.Contains(got.String(), want) || strings.Contains(got.String(), "ALL") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
