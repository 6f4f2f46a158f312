package queued_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

// faultyQueue is an empty queue on SQLite, whose database can fail at one request.
type faultyQueue struct {
	queued.Queue

	t       *testing.T
	pool    *faultdb.Pool
	db      *sqldb.DB
	letters *dlq.Letters   // nil until a test needs a letter
	fault   *faultdb.Fault // of the current run
}

func newFaultyQueue(t *testing.T) *faultyQueue {
	pool := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Must(t, queued.Tables.Migrate(t.Context(), pool.DB))
	db, err := queued.Open(t.Context(), pool.DB)
	testkit.Must(t, err)

	return &faultyQueue{Queue: queued.NewQueue(db, "kafka", "stock"), t: t, pool: pool, db: db}
}

// eachFault runs a test for each kind of fault at each request that it makes in faultyQueue.failing, and also without a fault.
// The queue is empty at each start.
func eachFault(t *testing.T, test func(t *testing.T, u *faultyQueue)) {
	synctest.Test(t, func(t *testing.T) {
		u := newFaultyQueue(t)
		u.pool.EachFault(t, func(f *faultdb.Fault) {
			testkit.Exec(t, u.pool.DB, "DELETE FROM sekali_queued")
			u.fault = f
			test(t, u)
		})
	})
}

// failing runs an operation with the fault, and returns its error.
func (u *faultyQueue) failing(operation func() error) error {
	err := u.fault.During(operation)
	if err != nil && !errors.Is(err, faultdb.ErrLost) {
		u.t.Errorf("the error hides its cause: %v", err)
	}

	return err
}

// rows returns messages with these UUIDs. The first letter of a UUID is the message's lane.
func rows(uuids ...string) (all []queued.Row) {
	for _, uuid := range uuids {
		all = append(all, queued.Row{Message: message.NewMessage(uuid, []byte(uuid)), Lane: uuid[:1]})
	}

	return all
}

// add appends messages to their lanes.
func (u *faultyQueue) add(uuids ...string) {
	testkit.Must(u.t, u.PutLast(u.t.Context(), rows(uuids...)...))
}

// state describes the rows of the queue, lane by lane. "a1@ada (a2)" says that ada has leased a1, and a2 waits behind it.
func (u *faultyQueue) state() string {
	var all []string
	testkit.Must(u.t, u.db.Read(u.t.Context(), func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var text, holder string
			var behind, isHold bool
			scan(&text, &holder, &behind, &isHold)

			switch {
			case isHold:
				text = "hold"
			case behind:
				text = "(" + text + ")"
			case holder != "":
				text += "@" + holder
			}
			all = append(all, text)
		}, "SELECT uuid, holder, behind, held_for IS NOT NULL FROM sekali_queued WHERE "+u.Condition()+" ORDER BY lane_name, behind, id")
	}))

	return strings.Join(all, " ")
}

func (u *faultyQueue) wantState(want string) {
	u.t.Helper()
	if got := u.state(); got != want {
		u.t.Errorf("the queue has %q, want %q", got, want)
	}
}

// wantAllOrNothing runs an operation with the fault. It must reach the state want, or else return an error and change
// nothing. In that case, a second call must reach the state. stored says whether the first call has reached it.
func (u *faultyQueue) wantAllOrNothing(want string, operation func() error) (stored bool, err error) {
	u.t.Helper()
	before := u.state()
	err = u.failing(operation)

	stored = err == nil || u.state() != before
	if !stored {
		testkit.Must(u.t, operation())
	}
	u.wantState(want)

	return stored, err
}
