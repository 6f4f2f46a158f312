package blackbox

import (
	"context"
	"database/sql"
	"testing"
)

// readOnly runs statements in a read-only transaction, ignores their errors, and returns what the last query gave.
func (r *rig) readOnly(key string, statements ...string) (n int, err error) {
	err = r.do(key, func(ctx context.Context) error {
		tx := must(r.joined.BeginTx(ctx, &sql.TxOptions{ReadOnly: true}))
		defer tx.Rollback()
		for _, statement := range statements {
			n, _ = sqlSender(tx).read(ctx, statement)
		}
		return tx.Commit()
	})
	return n, err
}

func TestReadOnlyLetsMariaDBRead(t *testing.T) {
	on(t, []string{"mariadb"}, options{}, func(r *rig) {
		r.setUp("CREATE PROCEDURE total() SELECT sum(n) FROM accounts",
			"CREATE PROCEDURE total_into(OUT x INT) SELECT sum(n) INTO x FROM accounts",
			"CREATE TABLE rights (`update` INT)", "INSERT INTO rights VALUES (100)")
		for name, statements := range map[string][]string{
			"a procedure":      {"CALL total()"},
			"an OUT parameter": {"CALL total_into(@x)", "SELECT @x"},
			"INTO":             {"SELECT sum(n) INTO @delete FROM accounts", "SELECT @delete"},
			"EXECUTE":          {"PREPARE s FROM 'SELECT sum(n) FROM accounts'", "EXECUTE s"},
			"DESC":             {"DESC accounts", "SELECT 100"},
			"a column":         {"SELECT r.update FROM rights r"},
		} {
			if n, err := r.readOnly(name, statements...); n != 100 || err != nil {
				r.Errorf("%s: %d, %v; want 100", name, n, err)
			}
		}
	})
}

func TestReadOnlyCommitsNoWriteOfAProcedure(t *testing.T) {
	on(t, []string{"mariadb"}, options{}, func(r *rig) {
		for name, body := range map[string]string{
			"inserts": "INSERT INTO accounts VALUES (3, 1)",
			"updates": "BEGIN UPDATE accounts SET n = 0; SELECT 1; END",
			"deletes": "DELETE FROM accounts",
			"signals": "BEGIN UPDATE accounts SET n = 0; SIGNAL SQLSTATE '45000'; END",
		} {
			r.setUp("CREATE PROCEDURE " + name + "() " + body)
			_, err := r.readOnly(name, "CALL "+name+"()")
			r.wantError(err, "remove ReadOnly")
			r.want(100, "SELECT sum(n) FROM accounts")
		}
	})
}
