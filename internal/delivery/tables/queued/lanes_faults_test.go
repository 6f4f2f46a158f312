package queued_test

import (
	"slices"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// holdForLetter makes a2 and a3 wait for a dead letter in some state.
func (u *faultyQueue) holdForLetter(state string) queued.Letters {
	ctx := u.t.Context()
	dead := message.NewMessage("a1", nil)
	if u.letters == nil {
		testkit.Must(u.t, dlq.Migrate(ctx, u.pool.DB))
		var err error
		u.letters, err = dlq.Open(ctx, u.pool.DB, dlq.Config{AllowLossOnCrash: true})
		testkit.Must(u.t, err)
		broker.SetDelivery(dead, broker.Delivery{Broker: "kafka", Queue: "stock.dlq"})
		testkit.Must(u.t, u.letters.Collector(dlq.CollectorConfig{})(dead))
	}
	testkit.Exec(u.t, u.pool.DB, "UPDATE sekali_dead_letters SET state = '"+state+"'")

	testkit.Must(u.t, u.Hold(ctx, "a", 1, dead))
	u.add("a2", "a3")

	return queued.Letters{Uncollected: queued.NewQueue(u.db, "kafka", "stock.dlq")}
}

func TestAHoldEndsTogetherWithTheAdvanceOfItsLane(t *testing.T) {
	t.Parallel()
	for name, open := range map[string]func(*faultyQueue, queued.Letters) (int, error){
		"OpenLanes": func(u *faultyQueue, l queued.Letters) (int, error) {
			return u.OpenLanes(u.t.Context(), l, new(queued.HoldSearch))
		},
		"OpenAllLanes": func(u *faultyQueue, _ queued.Letters) (int, error) { return u.OpenAllLanes(u.t.Context()) },
	} {
		t.Run(name, func(t *testing.T) {
			eachFault(t, func(t *testing.T, u *faultyQueue) {
				letters := u.holdForLetter("discarded")
				u.wantAllOrNothing("a2 (a3)", func() error {
					opened, err := open(u, letters)
					if (opened == 1) != (err == nil) {
						t.Errorf("it opened %d lanes, and the error is %v", opened, err)
					}
					return err
				})
			})
		})
	}
}

func TestNoFailureOpensALaneWhoseRedriveHasYetToRun(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, u *faultyQueue) {
		letters := u.holdForLetter("sent")
		redrive := message.NewMessage("a1", nil)
		redrive.Metadata.Set(wire.HeaderRedrive, "1")
		testkit.Must(t, u.PutLast(t.Context(), queued.Row{Message: redrive, Lane: queued.RedriveLane("a")}))

		u.failing(func() error {
			_, err := u.OpenLanes(t.Context(), letters, new(queued.HoldSearch))
			return err
		})
		u.wantState("hold (a2) (a3) a1")
	})
}

func TestALaneWithoutAFrontRowIsRepairedOrReported(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, u *faultyQueue) {
		u.add("a1", "a2", "a3", "b1", "b2")
		testkit.Exec(t, u.pool.DB, "DELETE FROM sekali_queued WHERE uuid = 'a1'")

		u.wantAllOrNothing("a2 (a3) b1 (b2)", func() error {
			_, err := u.RepairNext(t.Context(), "")
			return err
		})
	})
}

// An empty answer lets messages pass their lane, leaves due rows unread, or makes a recovery send events again.
func TestAFailedLookupIsNoEmptyAnswer(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, u *faultyQueue) {
		ctx := t.Context()
		reread := rows("c1")[0]
		reread.Message.Metadata.Set(wire.HeaderReplay, wire.Reread)
		reread.Message.Metadata.Set("event_id", "c1")
		testkit.Must(t, u.PutLast(ctx, reread))
		testkit.Must(t, u.Hold(ctx, "b", 1, message.NewMessage("b1", nil)))
		lane := reread.LaneID()
		queues := []queued.Queue{u.Queue}

		check := func(lookup string, found bool, err error) {
			if !found && err == nil {
				t.Errorf("%s finds nothing, and returns no error", lookup)
			}
		}
		u.failing(func() error {
			check("IsEmpty", !u.IsEmpty(ctx, lane), nil)
			check("HasNoLanes", !u.HasNoLanes(ctx), nil)
			check("HasNoneDue", !u.HasNoneDue(ctx), nil)

			head, err := u.Head(ctx, lane, 0, 1)
			check("Head", head.Front != 0, err)
			lanes, err := u.Lanes(ctx, 10)
			check("Lanes", len(lanes) == 2, err)
			due, err := u.Ready(ctx)
			check("Ready", due == 1, err)
			work, err := queued.FindWork(ctx, u.db, new(sqldb.IdleCheck), queues, true)
			check("FindWork", slices.Contains(work, queued.Work{Due: true}), err)
			holding, err := queued.Holding(ctx, u.db, new(sqldb.IdleCheck), queues)
			check("Holding", slices.Contains(holding, true), err)
			empty, err := queued.Empty(ctx, u.db, queues)
			check("Empty", slices.Contains(empty, false), err)

			fronts, err := u.RereadFronts(ctx)
			check("RereadFronts", len(fronts) == 1, err)
			unfinished, err := u.CountReread(ctx)
			check("CountReread", unfinished == 1, err)
			events, err := queued.EventIDs(ctx, u.db, "stock")
			check("EventIDs", events["c1"], err)
			tables, err := queued.After(ctx, u.db)
			check("After", len(tables) == 1, err)

			return nil
		})
	})
}

// SQLite needs no lock, so this test is on PostgreSQL.
func TestALaneThatCannotBeLockedIsAnError(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	pool := testinbox.Open(t, "pgx", testinbox.NewSource(t, "pgx"))
	testkit.Must(t, queued.Tables.Migrate(ctx, pool))
	db, err := queued.Open(ctx, pool)
	testkit.Must(t, err)
	u := queued.NewQueue(db, "kafka", "stock")

	lock := func() error {
		tx, err := pool.BeginTx(ctx, nil)
		testkit.Must(t, err)
		t.Cleanup(func() { tx.Rollback() })
		_, err = tx.Exec("SET LOCAL lock_timeout = 1")
		testkit.Must(t, err)

		return u.LockLane(ctx, txn.SQL(tx), "a")
	}
	testkit.Must(t, lock())
	if lock() == nil {
		t.Error("two transactions have locked the lane")
	}
}
