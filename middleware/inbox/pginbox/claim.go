package pginbox

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// claimer inserts claims.
type claimer struct {
	pq              bool   // the driver is lib/pq
	bare            bool   // it is lib/pq or pgx, without a wrapper
	reportsRollback bool   // see sqldb.ReportsRollback
	pgxMode         string // see sqldb.PgxMode
	commit          postgres.SyncCommit
	idle            postgres.Idle
	prepared        string // the claim's statement for PREPARE
}

func (c claimer) backend() *sqlstore.Backend {
	b := c.commit.Backend()
	b.Words, b.Bind, b.State, b.Uncommitted = postgres.Words, c.bind, sqldb.SQLState, postgres.Uncommitted
	b.Claim, b.ClaimAll, b.Prove = c.claim, c.claimAll, c.prove
	b.AbortsTx = func(error) bool { return true }
	b.Recovers, b.OneResult, b.WatchesTx = true, true, c.pq
	b.ProvesAlways = !c.reportsRollback
	return b
}

// bind: on lib/pq a statement with arguments costs a second round trip. Other drivers
// prepare a statement once if its text stays the same.
func (c claimer) bind() *sqldb.Binder {
	if c.pq {
		return postgres.Literals()
	}
	return postgres.Parameters()
}

// claim sends the limits and the claim. lib/pq sends them in one round trip: SET has no
// result, so the only result is the claim's.
func (c claimer) claim(ctx context.Context, tx *sql.Tx, t sqlstore.Table, claim driver.Claim, wait time.Duration) (i sqlstore.Inserted, err error) {
	var limit string
	claimWait := txn.ClaimWait(ctx, wait)
	if c.pq {
		limits := c.idle.Limits(ctx, claimWait)
		limit = limits.Locks + limits.Idle
		ctx = sqlstore.Unwatched(ctx, ctx)
	} else if _, err := tx.ExecContext(ctx, c.idle.LimitWithLocks(ctx, claimWait)); err != nil {
		return i, err
	}
	if claim.Key == "" {
		_, err := tx.ExecContext(ctx, limit+c.commit.Unclaimed())
		return i, err
	}
	b := c.bind()
	statement := postgres.ClaimInOneColumn(b, t, claim)
	if i, err = c.insert(ctx, tx, claim, limit+statement, b.Args...); err == nil && claimWait != wait {
		_, err = tx.ExecContext(ctx, postgres.Limit(postgres.Locks, wait))
	}
	return i, err
}

// insert sends a text whose only result is the claim's.
func (c claimer) insert(ctx context.Context, tx *sql.Tx, claim driver.Claim, text string, args ...any) (i sqlstore.Inserted, err error) {
	var result string
	err = tx.QueryRowContext(ctx, text, args...).Scan(&result)
	if errors.Is(err, sql.ErrNoRows) {
		return i, nil
	}
	if err == nil {
		i, err = c.accept(ctx, tx, claim, result)
	}
	return i, postgres.ClaimError(err)
}

// accept reads the result of a new claim, see postgres.ClaimInOneColumn, and acts on the session's settings in it.
func (c claimer) accept(ctx context.Context, tx *sql.Tx, claim driver.Claim, result string) (sqlstore.Inserted, error) {
	at, rest, _ := strings.Cut(result, " ")
	transaction, rest, _ := strings.Cut(rest, " ")
	commit, readOnly, complete := strings.Cut(rest, " ")
	micros, err := strconv.ParseInt(at, 10, 64)
	if err != nil || !complete {
		return sqlstore.Inserted{}, fmt.Errorf("the claim returned %q in place of its time and transaction", result)
	}

	inserted := sqlstore.Inserted{At: time.UnixMicro(micros), Transaction: transaction}
	if readOnly == "on" { // lib/pq overrides it
		return inserted, &driver.Error{Op: "claim", Claim: claim, Class: driver.Down, Err: errReadOnly}
	}
	if missing := c.commit.Missing(commit); missing != "" {
		_, err = tx.ExecContext(ctx, missing)
	}
	return inserted, err
}

var errReadOnly = errors.New("the server is read-only (default_transaction_read_only): connect to the primary")

// claimAll implements sqlstore.Backend.
func (c claimer) claimAll(ctx context.Context, tx *sql.Tx, t sqlstore.Table, cs []driver.Claim, wait time.Duration) (records []driver.Record, err error) {
	if _, err = tx.ExecContext(ctx, c.commit.StartBatch(t, cs[0].Consumer, wait)); err == nil {
		b := c.bind()
		text := postgres.ClaimAll(b, t, cs)
		records, err = sqlstore.ReadInserted(tx.QueryContext(ctx, text, b.Args...))
	}
	if err == nil {
		_, err = tx.ExecContext(ctx, postgres.Limit(postgres.Locks, wait))
	}
	return records, postgres.ClaimError(err)
}

// prove implements sqlstore.Backend. The answer is in the command tag, so that it costs one
// round trip on every driver.
func (c claimer) prove(ctx context.Context, tx *sql.Tx, i sqlstore.Inserted) error {
	res, err := tx.ExecContext(ctx, postgres.Proof(i.Transaction))
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 1 {
		return err
	}
	return driver.ErrEnded
}

// isPQ reports whether a connection is lib/pq's, also inside of a driver that adds tracing. If that
// driver prepares every statement, two statements cannot go in one string.
func isPQ(conn any) bool {
	if _, ok := conn.(driversql.QueryerContext); !ok {
		return false
	}
	for range 4 {
		outer, ok := conn.(sqlstore.WrappedConn)
		if !ok {
			break
		}
		conn = outer.Raw()
	}
	t := reflect.TypeOf(conn)
	return t != nil && t.Kind() == reflect.Pointer && strings.HasSuffix(t.Elem().PkgPath(), "github.com/lib/pq")
}
