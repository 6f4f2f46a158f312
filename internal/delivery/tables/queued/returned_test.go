package queued_test

import (
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestReturnedMessagesJoinTheEndOfTheirLane(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, u *faultyQueue) {
		u.add("a1")
		testkit.Must(t, u.PutReturned(t.Context(), rows("a2", "a3")...))
		_, _ = u.wantAllOrNothing("a1 (a2) (a3) (a4) b1@no one (b2) c1@no one", func() error {
			return u.PutReturned(t.Context(), rows("b1", "a4", "c1", "b2")...)
		})
	})
}

func TestReturnedMessagesOfAllLanesStayAbandonedAndInOrderThroughARelease(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		ctx := t.Context()
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, queued.Tables.Migrate(ctx, pool))
		db, err := queued.Open(ctx, pool)
		testkit.Must(t, err)
		orders := queued.NewQueue(db, "rabbitmq", "orders")

		if hasAbandoned, err := orders.CheckRoom(ctx); hasAbandoned || err != nil {
			t.Fatalf("the empty queue has abandoned rows: %t, %v", hasAbandoned, err)
		}
		want := []string{"a1", "a2", "b1", "c1", "b2", "a3", "d1", "c2", "d2"}
		for some := range slices.Chunk(rows(want...), 4) {
			testkit.Must(t, orders.PutReturned(ctx, some...))
		}

		one := queued.Demand{Pages: 1, NextRows: 10, NextBytes: 1 << 20, OneLoop: true}
		ada := queued.Holder{Queue: orders, Name: "ada"}
		pages, err := ada.Exchange(ctx, nil, one)
		testkit.Must(t, err)
		testkit.Must(t, ada.Release(ctx, pages))
		if hasAbandoned, err := orders.CheckRoom(ctx); !hasAbandoned || err != nil {
			t.Fatalf("the queue has abandoned rows: %t, %v", hasAbandoned, err)
		}

		var got []string
		bob := queued.Holder{Queue: orders, Name: "bob"}
		pages = nil
		for range len(want) + 1 {
			pages, err = bob.Exchange(ctx, pages, one)
			testkit.Must(t, err)
			if len(pages) == 1 && pages[0].Abandoned {
				got = append(got, pages[0].Message.UUID)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the abandoned rows came as %v, want %v", got, want)
		}
		if n := testkit.Count(t, pool, "SELECT count(*) FROM sekali_queued"); n != 0 {
			t.Errorf("the table has %d rows, so CheckRoom has left some", n)
		}
	})
}
