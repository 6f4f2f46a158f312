package blackbox

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

const (
	debit  = "UPDATE accounts SET n = n - 30 WHERE id = 1"
	credit = "UPDATE accounts SET n = n + 30 WHERE id = 2"
)

// watched tells when a statement with it waits for its turn.
type watched struct {
	context.Context

	waits chan struct{}
}

func watch(ctx context.Context) watched { return watched{ctx, make(chan struct{}, 100)} }

func (w watched) Done() <-chan struct{} {
	if calledBy("join.(*Join).await") {
		w.waits <- struct{}{}
	}
	return w.Context.Done()
}

// beside starts fn in another goroutine, and returns once that waits for its turn or has ended.
func beside(ctx context.Context, fn func(ctx context.Context) error) (result func() error) {
	w := watch(ctx)
	done := elsewhere(func() error { return fn(w) })
	select {
	case <-w.waits:
		return func() error { return <-done }
	case err := <-done:
		return func() error { return err }
	}
}

func TestAGoroutineDoesNotReadHalfOfATransfer(t *testing.T) {
	testkit.FullOnly(t)
	on(t, everywhere, options{}, func(r *rig) {
		r.setUp("CREATE VIEW total AS SELECT sum(n) AS amount FROM accounts")
		for _, query := range []string{"SELECT sum(n) FROM accounts", "SELECT amount FROM total"} {
			r.ok(r.do(query, func(ctx context.Context) error {
				tx := must(r.begin(ctx))
				r.ok(tx.exec(ctx, debit))
				audited := beside(ctx, func(ctx context.Context) error {
					total, err := r.read(ctx, query)
					return errors.Join(err, r.exec(context.WithoutCancel(ctx), fmt.Sprintf("INSERT INTO facts VALUES (%d)", total)))
				})
				return errors.Join(tx.exec(ctx, credit), tx.commit(), audited())
			}))
		}
		r.want(2, "SELECT count(*) FROM facts WHERE n = 100")
	})
}

func TestATransactionThatWaitsForAReadOfItsRowsCannotGoOn(t *testing.T) {
	on(t, everywhere, options{lockWait: time.Second}, func(r *rig) {
		r.wantError(r.do("k", func(ctx context.Context) error {
			_ = r.inTx(ctx, func(tx sender) error {
				r.ok(tx.exec(ctx, debit))
				r.ok(<-elsewhere(func() error { return r.exec(ctx, "SELECT sum(n) FROM accounts") }))
				return tx.exec(ctx, credit)
			})
			return nil
		}), "may have read")
		r.want(50, "SELECT n FROM accounts WHERE id = 1")
	})
}

func TestARollbackAfterADirtyReadFailsTheRun(t *testing.T) {
	on(t, everywhere, options{lockWait: time.Second}, func(r *rig) {
		err := r.do("k", func(ctx context.Context) error {
			tx := must(r.begin(ctx))
			r.ok(tx.exec(ctx, debit))

			var balance int
			r.ok(<-elsewhere(func() (err error) {
				balance, err = r.read(ctx, "SELECT n FROM accounts WHERE id = 1")
				return err
			}))

			// The balance never existed for a plain pool. It must not commit, even if the handler ignores all errors.
			_ = tx.rollback()
			_ = r.exec(ctx, fmt.Sprintf("INSERT INTO facts VALUES (%d)", balance))
			return nil
		})

		r.wantError(err, "may have read")
		r.want(0, "SELECT count(*) FROM facts")
		r.want(0, "SELECT count(*) FROM processed_messages")
		r.want(50, "SELECT n FROM accounts WHERE id = 1")
	})
}

func TestAReadOfOtherTablesDoesNotWait(t *testing.T) {
	on(t, everywhere, options{}, func(r *rig) {
		r.ok(r.do("k", func(ctx context.Context) error {
			tx := must(r.begin(ctx))
			r.ok(tx.exec(ctx, debit))
			r.ok(<-elsewhere(func() error { return r.exec(ctx, "SELECT count(*), trim('x') FROM facts") }))
			return errors.Join(tx.exec(ctx, credit), tx.rollback())
		}))
		r.want(50, "SELECT n FROM accounts WHERE id = 1")
	})
}

func TestAReadOfTheSameGoroutineSeesOpenTransactionsWithAWarning(t *testing.T) {
	testkit.FullOnly(t)
	on(t, everywhere, options{}, func(r *rig) {
		for i, table := range []string{"facts", "accounts"} {
			r.ok(r.do(table, func(ctx context.Context) error {
				return r.inTx(ctx, func(tx sender) error {
					return errors.Join(tx.exec(ctx, debit), r.exec(ctx, "SELECT n FROM "+table), r.exec(ctx, "SELECT n FROM "+table))
				})
			}))
			r.wantLogged(i, "sees that transaction's changes")
		}
	})
}

func (r *rig) outbox() *outbox.Outbox {
	r.ok(outbox.Migrate(r.Context(), r.plain))
	return must(outbox.Open(r.Context(), r.plain, outbox.Config{}))
}

func publish(ctx context.Context, out *outbox.Outbox) error {
	return out.Publish("sold", message.NewMessageWithContext(ctx, "", nil))
}

func TestPublishWaitsForTheRollbackOfAnotherGoroutine(t *testing.T) {
	on(t, everywhere, options{}, func(r *rig) {
		out, runs := r.outbox(), testkit.Size(20, 200)
		for i := range runs {
			r.ok(r.do(fmt.Sprint(i), func(ctx context.Context) error {
				published := elsewhere(func() error { return publish(ctx, out) })
				tx := must(r.begin(ctx))
				return errors.Join(tx.exec(ctx, debit), tx.rollback(), <-published)
			}))
		}
		r.want(runs, "SELECT count(*) FROM sekali_outbox")
		r.want(50, "SELECT n FROM accounts WHERE id = 1")
	})
}

func TestASavepointDoesNotUndoTheWriteOfAnotherGoroutine(t *testing.T) {
	on(t, everywhere, options{}, func(r *rig) {
		out := r.outbox()
		r.ok(r.do("k", func(ctx context.Context) error {
			var written, published func() error
			_ = inbox.Savepoint(ctx, func(inside context.Context) error {
				written = beside(ctx, func(ctx context.Context) error { return r.exec(ctx, "INSERT INTO facts VALUES (1)") })
				published = beside(ctx, func(ctx context.Context) error { return publish(ctx, out) })
				return errors.Join(<-elsewhere(func() error { return r.exec(inside, debit) }), errHandler)
			})
			return errors.Join(written(), published())
		}))
		r.want(1, "SELECT count(*) FROM sekali_outbox")
		r.want(1, "SELECT count(*) FROM facts")
		r.want(50, "SELECT n FROM accounts WHERE id = 1")
	})
}

func TestAWriteOfPgxWithAnEndedContextFailsTheRun(t *testing.T) {
	testkit.FullOnly(t)
	on(t, []string{"pgx"}, options{}, func(r *rig) {
		r.wantError(r.do("k", func(ctx context.Context) error {
			ended, end := context.WithCancel(ctx)
			end()
			_ = r.exec(ended, credit)
			return r.exec(ctx, debit)
		}), "its context had ended")
		r.want(100, "SELECT sum(n) FROM accounts")
	})
}

func calledBy(function string) bool {
	stack := make([]byte, 4096)
	return bytes.Contains(stack[:runtime.Stack(stack, false)], []byte(function))
}
