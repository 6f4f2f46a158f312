package transactions

import (
	"context"
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// On a hot row, one transaction at a time may run. The one that hangs must not be that one (invariant I7).
func TestAHandlerThatHangsDoesNotHoldUpAHotRowAtSerializable(t *testing.T) {
	each(t, func(t *testing.T, w *world) {
		const orders = 200
		testkit.Exec(t, w.admin, "CREATE TABLE totals (id INT PRIMARY KEY, n INT)", "INSERT INTO totals VALUES (1, 0)")

		othersAreDone, release := context.WithCancel(t.Context())
		defer release()
		add := repository{name: "add", apply: func(ctx context.Context, in *instance, o order) error {
			if o.ID == 1 {
				<-othersAreDone.Done()
			}
			n, err := in.number(ctx, "SELECT n FROM totals WHERE id = 1")
			if err != nil {
				return err
			}
			return in.exec(ctx, "UPDATE totals SET n = ? WHERE id = 1", n+1)
		}}

		w.rivals = true // a message may be delayed on a busy machine
		w.open(32, sql.LevelSerializable).handle(queue, add).start()
		for range orders {
			w.publish(queue, add, order{})
		}

		total := func() int { return testkit.Count(t, w.admin, "SELECT n FROM totals") }
		testkit.Until(t, "the other orders", func() bool { return total() == orders-1 })
		release()
		testkit.Until(t, "the order that hung", func() bool { return total() == orders })
	}, libPQ, mariaDB)
}
