package mysqlinbox

import (
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
)

// TestWords checks what the beginning of a statement says: it is refused, it cannot end the
// transaction, or it is not known.
func TestWords(t *testing.T) {
	t.Parallel()
	const known, unknown, refused = sqltest.Known, sqltest.Unknown, sqltest.Refused
	sqltest.Judge(t, words, map[string]string{
		"SELECT 1": known, "REPLACE INTO t VALUES (1)": known, "/* x */ INSERT INTO t VALUES (1)": known, "# x\nUPDATE t SET n = 1": known, "-- x\nDELETE FROM t;": known,
		"ROLLBACK TO SAVEPOINT s": known, "ROLLBACK /* x */ WORK TO s": known, "SELECT 1 /* x */": known,
		"ROLLBACK TO sekali_claims": known, "SELECT 'ROLLBACK TO sekali_claim'": known,

		"COMMIT": refused, "Commit/**/Work": refused, "# x\nCOMMIT": refused, "/* x */ /* y */\n-- z\nROLLBACK": refused, "/*!COMMIT*/": refused, "/*!50000 COMMIT */": refused, "/*M!100100 COMMIT */": refused,
		"ROLLBACK TO `Sekali_Claim`": refused, "RELEASE SAVEPOINT sekali_claim": refused, "DO 1; ROLLBACK TO sekali_claim": refused,
		"XA START 'x'": refused, "BEGIN NOT ATOMIC COMMIT; END": refused, "START TRANSACTION": refused,
		"CREATE TABLE t (n INT)": refused, "/* x */ CREATE TABLE t (n INT)": refused, "/*!50000 ALTER */ TABLE t ENGINE = InnoDB": refused, "CREATE OR REPLACE VIEW v AS SELECT 1": refused, "DROP TABLE t": refused, "TRUNCATE t": refused,
		"LOCK TABLES t WRITE": refused, "UNLOCK TABLES": refused, "GRANT SELECT ON *.* TO x": refused, "SET PASSWORD = ''": refused,
		"SET autocommit = 1": refused, "set @@session.`AUTOCOMMIT`=ON": refused, "/* x */ SET @x = 1, SESSION autocommit = 1": refused, "SET STATEMENT autocommit = 1 FOR SELECT 1": refused,

		"CREATE TEMPORARY TABLE t (n INT)": unknown, "CREATE OR REPLACE TEMPORARY TABLE t (n INT)": unknown, "DROP TEMPORARY TABLE t": unknown, "SET @x = 1": unknown, "ANALYZE SELECT 1": unknown,
		"CALL p()": unknown, "EXECUTE IMMEDIATE 'COMMIT'": unknown, "IF 1 THEN COMMIT; END IF": unknown, "SELECT 1; COMMIT": unknown, "/*!99999 SELECT */ CALL p()": unknown,
		"": unknown, "/* x": unknown, "/*!": unknown, "#": unknown, "COMMITS": unknown,
	})
}
