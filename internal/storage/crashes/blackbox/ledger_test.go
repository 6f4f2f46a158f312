package blackbox

import (
	"log/slog"
	"strconv"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestOnlyDeathsLeaveMarks(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		db, box := testinbox.New(t, database)
		ctx, l := t.Context(), crashes.Open(inboxlink.Of(box).Crashes, slog.Default())
		want := func(after string, rows int) {
			t.Helper()
			l.Flush(ctx)
			if n := testkit.Count(t, db, "SELECT count(*) FROM sekali_crashes"); n != rows {
				t.Errorf("%d marks after %s, want %d", n, after, rows)
			}
		}

		old := "'2001-01-01'"
		if database == "sqlite" {
			old = "1"
		}
		testkit.Exec(t, db, "INSERT INTO sekali_crashes VALUES ('stale', 'dead', TRUE, "+old+")")
		l.Mark(ctx, "0", true)
		l.Mark(ctx, "1", false)
		want("the sweep", 2)
		testkit.Exec(t, db, "UPDATE sekali_crashes SET owner = 'dead'")

		subjects := make([]string, 1000)
		for i := range subjects {
			subjects[i] = strconv.Itoa(i)
		}
		for range 2 {
			found := l.MarkFirst(ctx, subjects...)
			if len(found) != 2 || !found["0"][0].Alone || found["1"][0].Alone || found["0"][0].Age > time.Hour {
				t.Fatalf("found %v", found)
			}
		}
		want("MarkFirst", 1000)

		testkit.Exec(t, db, "ALTER TABLE sekali_crashes RENAME COLUMN subject TO broken")
		l.Unmark(subjects[:500]...)
		l.Clear("1")
		want("a failure", 1000)
		testkit.Exec(t, db, "ALTER TABLE sekali_crashes RENAME COLUMN broken TO subject")
		want("the repair", 501)

		l.Close(ctx)
		want("Close", 1)

		testkit.Exec(t, db, "DROP TABLE sekali_crashes")
		l = crashes.Open(inboxlink.Of(box).Crashes, slog.Default())
		defer l.Close(ctx)
		if l.Watch(ctx, "shop"); l.Wary() || l.MarkFirst(ctx, "0") != nil {
			t.Error("there are suspects without the table")
		}
	})
}

func TestAStartExpectsCopiesOnlyAfterARecentMarkOnAMessage(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		db, box := testinbox.New(t, database)
		store := inboxlink.Of(box).Crashes
		expectsCopies := func() bool {
			started := crashes.Open(store, slog.Default())
			defer started.Close(t.Context())
			started.LookBack(t.Context(), "shop")
			return started.WaryOfCopies()
		}
		earlier := crashes.Open(store, slog.Default())
		defer earlier.Close(t.Context())

		earlier.Watch(t.Context(), "shop")
		if expectsCopies() {
			t.Error("the mark of an instance makes first deliveries suspects")
		}

		earlier.MarkFirst(t.Context(), "poison")
		if !expectsCopies() {
			t.Error("a copy of a marked message would run without a mark")
		}

		longAgo := "'2001-01-01'"
		if database == "sqlite" {
			longAgo = "1"
		}
		testkit.Exec(t, db, "UPDATE sekali_crashes SET seen = "+longAgo)
		if expectsCopies() {
			t.Error("an old mark makes first deliveries suspects")
		}
	})
}
