package blackbox

import (
	"context"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// The comment of inbox.Inbox.DB lists these cases, under "Ignored errors".
func TestAnIgnoredWriteOnAnEndedContextFailsTheRunUnlessPackageSQLHidesIt(t *testing.T) {
	on(t, []string{"lib/pq", "pgx/stdlib", "mariadb", "sqlite"}, options{}, func(r *rig) {
		const write = "INSERT INTO facts VALUES (1)"
		exec := func(ctx context.Context, db driver.DBTX) error { return sqlSender(db).exec(ctx, write) }
		for name, c := range map[string]struct {
			hidden bool
			send   func(ctx, ended context.Context) error
		}{
			"inbox.Tx": {false, func(ctx, ended context.Context) error { return exec(ended, must(inbox.Tx(ctx))) }},
			"a Conn": {false, func(ctx, ended context.Context) error {
				conn := must(r.joined.Conn(ctx))
				defer conn.Close()
				return exec(ended, conn)
			}},
			"the pool": {true, func(_, ended context.Context) error { return exec(ended, r.joined) }},
			"a transaction": {true, func(ctx, ended context.Context) error {
				tx := must(r.joined.BeginTx(ctx, nil))
				defer tx.Commit()
				return exec(ended, tx)
			}},
			"a prepared statement": {true, func(ctx, ended context.Context) error {
				stmt := must(r.joined.PrepareContext(ctx, write))
				defer stmt.Close()
				_, err := stmt.ExecContext(ended)
				return err
			}},
		} {
			_, err := r.box.Do(r.Context(), inbox.Claim{Consumer: "c", Key: name}, func(ctx context.Context) error {
				ended, cancel := context.WithCancel(ctx)
				cancel()
				if err := c.send(ctx, ended); !errors.Is(err, context.Canceled) {
					r.Errorf("%s: the write returned %v", name, err)
				}
				return nil
			})
			if committed := err == nil; committed != c.hidden {
				r.Errorf("%s: the run returned %v", name, err)
			}
		}
		r.want(0, "SELECT count(*) FROM facts")
	})
}

func TestAnIgnoredWriteOnAnEndedContextFailsARunOfPgxUnlessItIsRolledBack(t *testing.T) {
	on(t, []string{"pgx"}, options{}, func(r *rig) {
		loses := func(end func(tx transaction) error) func(ctx context.Context) error {
			return func(ctx context.Context) error {
				ended, cancel := context.WithCancel(ctx)
				cancel()
				tx := must(r.begin(ctx))
				_ = tx.exec(ended, "INSERT INTO facts VALUES (1)")
				_ = end(tx)
				return nil
			}
		}
		r.wantError(r.do("commits", loses(func(tx transaction) error { return tx.commit() })), "its context had ended")
		r.ok(r.do("rolls back", loses(func(tx transaction) error { return tx.rollback() })))
	})
}
