package sqlstore_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// elsewhere runs fn in another goroutine, and waits for it.
func elsewhere(fn func() error) error {
	result := make(chan error)
	go func() { result <- fn() }()
	return <-result
}

// peek lets another goroutine read an uncommitted fact. It might skip its own write because of that.
func (s shop) peek(commit bool) func(context.Context) error {
	return func(ctx context.Context) error {
		tx := must(s.db.BeginTx(ctx, nil))
		defer tx.Rollback()
		must(tx.Exec(addFact))

		err := elsewhere(func() error { return s.db.QueryRowContext(ctx, "SELECT n FROM facts").Scan(new(int)) })
		if err != nil || !commit {
			return err
		}
		return tx.Commit()
	}
}

var goroutineCases = map[string]func(t *testing.T, s shop){
	"a write of inbox.Tx waits for its turn": func(t *testing.T, s shop) {
		s.expect(t, s.do(t, func(ctx context.Context) error {
			tx := must(s.db.BeginTx(ctx, nil))
			short, cancel := context.WithTimeout(ctx, 30*time.Millisecond)
			defer cancel()
			_ = elsewhere(func() error { return errOf(must(inbox.Tx(ctx)).ExecContext(short, addFact)) })
			return tx.Commit()
		}), "deadline exceeded", 0, 0)
	},
	"an ignored refusal fails only its own run": func(t *testing.T, s shop) {
		forgetful := func() error { return errOf(s.db.Exec(addFact)) }
		s.expect(t, s.do(t, func(ctx context.Context) error {
			_ = forgetful()
			return s.sell(ctx)
		}), "pass the handler's context", 0, 0)

		s.expect(t, s.do(t, func(ctx context.Context) error {
			_ = elsewhere(forgetful) // such as an HTTP request
			return s.sell(ctx)
		}), "", 1, 3)
	},
	"the outbox does not wait": func(t *testing.T, s shop) {
		s.expect(t, s.do(t, func(ctx context.Context) error {
			tx, msg := must(s.db.BeginTx(ctx, nil)), message.NewMessageWithContext(ctx, "", nil)
			return errors.Join(elsewhere(func() error { return s.out.Publish("sold", msg) }), tx.Commit())
		}), "", 0, 1)
	},
	"a dirty read allows Commit": func(t *testing.T, s shop) { s.expect(t, s.do(t, s.peek(true)), "", 1, 0) },
	"a dirty read forbids Rollback": func(t *testing.T, s shop) {
		s.expect(t, s.do(t, s.peek(false)), "may have read", 0, 0)
	},
	"Savepoints nest, and do not overlap": func(t *testing.T, s shop) {
		s.expect(t, s.do(t, func(ctx context.Context) error {
			_ = inbox.Savepoint(ctx, func(context.Context) error {
				_ = elsewhere(func() error { return inbox.Savepoint(ctx, s.sell) })
				return errHandler
			})
			return nil
		}), "another Savepoint", 0, 0)

		s.expect(t, s.do(t, func(ctx context.Context) error {
			return inbox.Savepoint(ctx, func(ctx context.Context) error {
				return errors.Join(inbox.Savepoint(ctx, s.sell), inbox.Savepoint(ctx, s.sell))
			})
		}), "", 2, 6)
	},
}

func TestJoinKeepsGoroutinesApart(t *testing.T) {
	for _, database := range []string{"lib/pq", "mariadb", "sqlite"} {
		s := openShop(t, database)
		for name, test := range goroutineCases {
			t.Run(database+"/"+name, func(t *testing.T) { test(t, s) })
		}
	}
}
