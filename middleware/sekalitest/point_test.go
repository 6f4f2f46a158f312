package sekalitest_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

func TestAnUnusualRunHidesNoMistake(t *testing.T) {
	t.Parallel()
	var box *inbox.Inbox
	open := func(ctx context.Context, db *sql.DB, c mysqlinbox.Config) (_ *inbox.Inbox, err error) {
		box, err = mysqlinbox.Open(ctx, db, c)
		return box, err
	}
	s := sekalitest.New(t, testkit.MariaDB(t), mysqlinbox.Migrate, open, shop)

	heartbeat := func() error {
		box.Ended(t.Context()) // without consumers, it only does what the timer does
		return nil
	}
	const listsStatements, refusesTheQuery = 2, 4
	for _, c := range []struct {
		name  string
		run   int64
		event func() error
	}{
		{"a heartbeat", listsStatements, heartbeat},
		{"a heartbeat", refusesTheQuery, heartbeat},
		{"a timeout", refusesTheQuery, func() error { return errors.New("timeout") }},
	} {
		t.Run(fmt.Sprint(c.name, " in run ", c.run), func(t *testing.T) {
			var runs atomic.Int64
			broken := func(ctx context.Context, db *sql.DB, msg *message.Message) error {
				switch runs.Add(1) {
				case 1:
					_ = heartbeat() // so that a later one touches no new table
				case c.run:
					if err := c.event(); err != nil {
						return err
					}
				}
				return missingIs(nil)(ctx, db, msg)
			}

			text := reported(t, func(t testing.TB) { sekalitest.Once(t, s, order(), on(always(broken))) })
			check(t, text, "ignores the error,SELECT n")
		})
	}
}
