package queued_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestRowsKeepTheirOrderHoweverTheyAreReleased(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		ctx := t.Context()
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, queued.Tables.Migrate(ctx, pool))
		db, err := queued.Open(ctx, pool)
		testkit.Must(t, err)
		ada := queued.Holder{Queue: queued.NewQueue(db, "rabbitmq", "orders.dlq"), Name: "ada"}

		var want []string
		for n := range 18 {
			want = append(want, strconv.Itoa(n))
			testkit.Must(t, ada.PutLast(ctx, queued.Row{Message: message.NewMessage(want[n], nil)}))
		}

		random := rand.New(rand.NewPCG(1, 0))
		for range 8 {
			pages, err := ada.Exchange(ctx, nil, queued.Demand{Pages: 2 + random.IntN(len(want)-1)})
			testkit.Must(t, err)

			var got []string
			for _, p := range pages {
				got = append(got, p.Message.UUID)
			}
			if len(got) < 2 || !slices.Equal(got, want[:len(got)]) {
				t.Fatalf("the rows came as %v", got)
			}

			// After a kill, the rows would come by the end of their lease, and only then by their IDs.
			const leaseEnds = "SELECT count(DISTINCT due_at) FROM sekali_queued WHERE holder <> ''"
			afterTake := testkit.Count(t, pool, leaseEnds)
			testkit.Must(t, ada.Renew(ctx, []int64{pages[0].ID, pages[1].ID}))
			if afterRenewal := testkit.Count(t, pool, leaseEnds); afterTake != 1 || afterRenewal > 2 {
				t.Errorf("one lease has %d ends, and %d after a renewal of two rows", afterTake, afterRenewal)
			}

			random.Shuffle(len(pages), func(i, j int) { pages[i], pages[j] = pages[j], pages[i] })
			for some := range slices.Chunk(pages, 1+random.IntN(4)) {
				testkit.Must(t, ada.Release(ctx, some))
			}
		}
	})
}
