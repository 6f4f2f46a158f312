package history

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func sum(buckets []Bucket) (c Counts) {
	for _, b := range buckets {
		c.Add(b.Counts)
	}
	return c
}

func TestARowStaysBoundedOverDays(t *testing.T) {
	testkit.FullOnly(t)
	random := rand.New(rand.NewPCG(1, 2))
	row, now := Row{Consumer: "stock"}, time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	var all []Bucket

	for end := now.Add(4 * 24 * time.Hour); now.Before(end); now = now.Add(time.Duration(random.IntN(240)) * time.Second) {
		skew := time.Duration(random.IntN(48)-24) * time.Hour // of the instance
		at, counts := now.Add(-skew), Counts{random.Int64N(1e6), random.Int64N(100), 3, 2, 1}
		failure := Failure{Text: fmt.Sprint(random.Int(), strings.Repeat("x", 380)), Count: 1, First: at, Last: at}
		all = append(all, Bucket{now, counts})

		rec, err := decode(row)
		rec.add(Consumer{[]Bucket{{at, counts}}, []Failure{failure}}, skew, now)
		if row = rec.encode("stock"); err != nil || len(row.Buckets)+len(row.Errors) > 4500 {
			t.Fatalf("at %s: %d and %d bytes, %v", now, len(row.Buckets), len(row.Errors), err)
		}
	}

	rec, _ := decode(row)
	for _, span := range spans {
		var want Counts
		for _, b := range all {
			if now.Sub(b.Start.Truncate(span.Step())) < time.Duration(span) {
				want.Add(b.Counts)
			}
		}
		if got := rec.over(span, now); sum(got.Buckets) != want || len(got.Errors) != maxErrors {
			t.Errorf("over %s: %+v and %d errors, want %+v", time.Duration(span), sum(got.Buckets), len(got.Errors), want)
		}
	}
	if rec.add(Consumer{}, 0, now.Add(24*time.Hour)); len(rec.errors)+len(rec.buckets[Day]) > 0 {
		t.Errorf("a day later: %+v", rec)
	}
}

func TestUnsavedCountsAreBoundedAndKeepTheirTimes(t *testing.T) {
	tally, start := New(nil, "shop", "host/1", nil).Tally("stock"), time.Now()
	var unsaved Consumer
	for i := range 1000 {
		tally.Count(Counts{Processed: 1})
		tally.moveTo(&unsaved, start.Add(time.Duration(i)*Every))
	}

	last := unsaved.Buckets[len(unsaved.Buckets)-1]
	if len(unsaved.Buckets) != 360 || sum(unsaved.Buckets).Processed != 1000 || last.Processed != 1 {
		t.Errorf("%d buckets with %+v, the last %+v", len(unsaved.Buckets), sum(unsaved.Buckets), last)
	}
}

func TestAnErrorThatReturnsAfterHoursIsANewSeries(t *testing.T) {
	once := func(at time.Time) Failure { return Failure{Text: "x", Count: 1, First: at, Last: at} }
	start := time.Now()
	all := addFailure([]Failure{once(start)}, once(start.Add(time.Hour)))
	if len(all) != 1 || all[0].Count != 2 || !all[0].First.Equal(start) {
		t.Errorf("after an hour: %+v", all)
	}
	if all = addFailure(all, once(start.Add(5*time.Hour))); len(all) != 1 || all[0].Count != 1 {
		t.Errorf("after four more: %+v", all)
	}
}

func TestADamagedRowIsAnError(t *testing.T) {
	rec, _ := decode(Row{})
	rec.add(Consumer{Buckets: []Bucket{{time.Now(), Counts{Processed: 300}}}}, 0, time.Now())
	row := rec.encode("stock")
	for n := 1; n < len(row.Buckets); n++ {
		if _, err := decode(Row{Buckets: row.Buckets[:n], Errors: row.Errors}); err == nil {
			t.Errorf("%d of %d bytes were accepted", n, len(row.Buckets))
		}
	}
}

func TestRareErrorsDoNotDisplaceTheCommonest(t *testing.T) {
	all := []Failure{{Text: "common", Count: 40}}
	for _, name := range "abcdefg" {
		all = addFailure(all, Failure{Text: string(name), Count: 1})
	}

	if len(all) != maxErrors || all[0].Text != "g" || all[maxErrors-1].Count != 40 {
		t.Errorf("got %+v", all)
	}
}
