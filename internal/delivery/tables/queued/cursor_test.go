package queued_test

import (
	"slices"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestACursorLeavesNoDueRowBehind(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, queued.Tables.Migrate(t.Context(), pool))
		db, err := queued.Open(t.Context(), pool)
		testkit.Must(t, err)
		holder := queued.Holder{Queue: queued.NewQueue(db, "kafka", "orders"), Name: "holder"}
		for range 7 {
			testkit.Must(t, holder.Put(t.Context(), 0, queued.Row{Message: message.NewMessage("1", nil)}))
		}

		demand := queued.Demand{Pages: 2, Cursor: new(queued.Cursor), Held: []int64{1}}
		var pages []queued.Page
		for i, want := range [][]int64{{2, 3}, {4, 5}, {6, 7}, {1}, nil} {
			if i == 3 { // the first row becomes available behind the cursor
				demand.Held = nil
			}
			pages, err = holder.Exchange(t.Context(), pages, demand)
			testkit.Must(t, err)
			if !slices.EqualFunc(pages, want, func(p queued.Page, id int64) bool { return p.ID == id }) {
				t.Fatalf("took %+v, want the rows %v", pages, want)
			}
		}
	})
}
