package queued_test

import (
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// large makes each row need an INSERT of its own.
func large(rows []queued.Row) []queued.Row {
	for _, r := range rows {
		r.Message.Payload = []byte(strings.Repeat("x", 130<<10))
	}

	return rows
}

// A caller sends a message again after NotSent, and gives it up after Refused.
func TestAFailedWriteIsNotSentOnlyIfNothingIsStored(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		write func(u *faultyQueue) error
		want  string
	}{
		"Put": {
			func(u *faultyQueue) error { return u.Put(u.t.Context(), time.Hour, large(rows("b1", "c1"))...) },
			"a1 b1 c1",
		},
		"PutLast": {
			func(u *faultyQueue) error { return u.PutLast(u.t.Context(), rows("a2", "b1", "a3", "b2")...) },
			"a1 (a2) (a3) b1 (b2)",
		},
		"Hold": {
			func(u *faultyQueue) error { return u.Hold(u.t.Context(), "b", 1, message.NewMessage("b1", nil)) },
			"a1 hold",
		},
	} {
		t.Run(name, func(t *testing.T) {
			eachFault(t, func(t *testing.T, u *faultyQueue) {
				u.add("a1")
				stored, err := u.wantAllOrNothing(c.want, func() error { return c.write(u) })

				result := broker.ResultOf(err)
				if result == broker.Refused || result == broker.NotSent && stored {
					t.Errorf("the result is %s, and stored is %t: %v", result, stored, err)
				}
				if result == broker.Unknown && !strings.HasPrefix(err.Error(), "commit") {
					t.Errorf("the result is unknown, although no COMMIT was sent: %v", err)
				}
			})
		})
	}
}

// The caller acknowledges messages that are stored, and runs them at once if the lane is empty.
func TestPutBehindReportsOnlyWhatItKnows(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, u *faultyQueue) {
		u.add("a1")
		u.wantAllOrNothing("a1 (a2) (a3)", func() error {
			stored, err := u.PutBehind(t.Context(), large(rows("a2", "a3"))...)
			if stored != (err == nil) {
				t.Errorf("stored is %t, and the error is %v", stored, err)
			}
			return err
		})
	})
}

func TestARowThatTheTableRejectsIsRefusedWithItsTransaction(t *testing.T) {
	t.Parallel()
	u := newFaultyQueue(t)
	testkit.Exec(t, u.pool.DB,
		"CREATE TRIGGER rejects BEFORE INSERT ON sekali_queued WHEN new.uuid = 'a2' BEGIN SELECT RAISE(ABORT, 'no'); END")

	if err := u.PutLast(t.Context(), rows("a1", "a2")...); broker.ResultOf(err) != broker.Refused {
		t.Errorf("the result is %s: %v", broker.ResultOf(err), err)
	}
	u.wantState("")
}

func TestATableThatRejectsEveryRowRefusesNoMessage(t *testing.T) {
	t.Parallel()
	u := newFaultyQueue(t)
	testkit.Exec(t, u.pool.DB, "CREATE TRIGGER rejects BEFORE INSERT ON sekali_queued BEGIN SELECT RAISE(ABORT, 'no'); END")

	if err := u.PutLast(t.Context(), rows("a1")...); broker.ResultOf(err) != broker.NotSent {
		t.Errorf("the result is %s: %v", broker.ResultOf(err), err)
	}
}

func TestBatchesLeavesOutNoRowAfterAFailedLookup(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, u *faultyQueue) {
		u.add("a1")
		all := rows("a2", "b1", "a3")
		var batches [][]int
		u.failing(func() error {
			batches = u.Batches(t.Context(), all)
			return nil
		})

		for _, batch := range batches {
			testkit.Must(t, u.PutLast(t.Context(), queued.Pick(all, batch)...))
		}
		u.wantState("a1 (a2) (a3) b1")
	})
}

func TestARenamedQueueGetsAllItsRowsOrAnError(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, u *faultyQueue) {
		testkit.Must(t, queued.NewQueue(u.db, "kafka", "former").PutLast(t.Context(), rows("a1", "a2")...))
		u.wantAllOrNothing("a1 (a2)", func() error { return u.Adopt(t.Context(), "former") })
	})
}
