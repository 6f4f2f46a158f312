package queued_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// demand asks for all lanes, with one row behind each front row.
var demand = queued.Demand{Pages: 10, NextRows: 1, NextBytes: 1 << 20}

// lease gives all due rows to a new holder.
func (u *faultyQueue) lease(name string) (queued.Holder, []queued.Page) {
	h := queued.Holder{Queue: u.Queue, Name: name}
	pages, err := h.Exchange(u.t.Context(), nil, demand)
	testkit.Must(u.t, err)

	return h, pages
}

func TestAnExchangeFinishesAndLeasesTogetherOrNotAtAll(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, u *faultyQueue) {
		u.add("a1", "a2", "a3", "a4", "b1", "c1")
		ada, finished := u.lease("ada")
		u.add("c2", "d1") // c2 arrives while c1 runs

		const want = "a3@ada (a4) c2@ada d1@ada"
		u.wantAllOrNothing(want, func() error {
			taken, err := ada.Exchange(t.Context(), finished, demand)
			if err != nil && len(taken) > 0 || err == nil && len(taken) != 3 {
				t.Errorf("it took %d pages, and the error is %v", len(taken), err)
			}
			return err
		})

		// After a lost answer, the holder finishes the same pages again.
		_, err := ada.Exchange(t.Context(), finished, queued.Demand{})
		testkit.Must(t, err)
		u.wantState(want)
	})
}

func TestAReleaseReturnsAllPagesOrAnError(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, u *faultyQueue) {
		u.add("a1", "a2")
		testkit.Must(t, u.Put(t.Context(), time.Hour, rows("b1")...)) // it runs as a probe, and goes on with its backoff
		withProbe := demand
		withProbe.Probes = []int64{int64(testkit.Count(t, u.pool.DB, "SELECT id FROM sekali_queued WHERE uuid = 'b1'"))}
		ada := queued.Holder{Queue: u.Queue, Name: "ada"}
		pages, err := ada.Exchange(t.Context(), nil, withProbe)
		testkit.Must(t, err)
		u.wantState("a1@ada (a2) b1@ada")

		u.wantAllOrNothing("a1 (a2) b1", func() error { return ada.Release(t.Context(), pages) })
		u.lease("bob")
		u.wantState("a1@bob (a2) b1")
	})
}

// expireLeases lets the time of all leases run out.
func (u *faultyQueue) expireLeases() {
	testkit.Exec(u.t, u.pool.DB, "UPDATE sekali_queued SET due_at = 1 WHERE holder <> ''")
}

func TestARenewalExtendsTheLeaseOrReturnsAnError(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, u *faultyQueue) {
		u.add("a1")
		ada, pages := u.lease("ada")
		u.expireLeases()

		err := u.failing(func() error { return ada.Renew(t.Context(), []int64{pages[0].ID}) })
		if err == nil && testkit.Count(t, u.pool.DB, "SELECT count(*) FROM sekali_queued WHERE due_at = 1") > 0 {
			t.Error("the renewal has succeeded, and the lease is over")
		}
	})
}

func TestAHolderThatHasLostItsLeaseChangesNothing(t *testing.T) {
	t.Parallel()
	u := newFaultyQueue(t)
	u.add("a1", "a2", "a3", "b1")
	ada, lost := u.lease("ada")
	u.expireLeases()
	if _, taken := u.lease("bob"); len(taken) != 2 || !taken[0].Abandoned {
		t.Fatalf("bob took %+v, want two abandoned pages", taken)
	}

	testkit.Must(t, ada.Release(t.Context(), lost))
	_, err := ada.Exchange(t.Context(), lost, queued.Demand{})
	testkit.Must(t, err)
	u.wantState("a1@bob (a2) (a3) b1@bob")

	u.expireLeases()
	testkit.Must(t, ada.Renew(t.Context(), []int64{lost[0].ID, lost[1].ID}))
	u.lease("eve")
	u.wantState("a1@eve (a2) (a3) b1@eve")
}

// A process that dies after it has stored the retry of a1 leaves both rows in front.
func TestNoRowPassesARetryThatADeadProcessHasStored(t *testing.T) {
	t.Parallel()
	u := newFaultyQueue(t)
	u.add("a1", "a2")
	testkit.Must(t, u.Put(t.Context(), time.Hour, rows("a1-retry")...))

	ada, pages := u.lease("ada")
	_, err := ada.Exchange(t.Context(), pages, demand)
	testkit.Must(t, err)
	u.wantState("a1-retry (a2)")
}
