//go:build !race

package costs

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// backlog has so many rows of each kind, all due at the same time, which is the worst case for a cursor. Row n has the
// ID n among the retries and the timers, and rows+n among the messages behind. These all wait in the lane of retry 1.
type backlog struct {
	*meter

	rows     int
	analysed bool
	system   *system.System
}

var backlogDue = time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC)

func TestAPageOfRetriesOrTimersCostsTheSameWithMoreRows(t *testing.T) {
	const few = 3000
	many := testkit.Size(15_000, 300_000)

	// The positions are near the end of a list. Their format is that of waiting.Page.Next.
	late := func(b *backlog, table string) waiting.Query {
		return waiting.Query{After: fmt.Sprintf("t%d.%d.%s", backlogDue.UnixMicro(), b.rows-100, table)}
	}
	lateBehind := func(b *backlog) waiting.Query { return waiting.Query{After: fmt.Sprintf("behind.%d.q", 2*b.rows-100)} }
	pages := []backlogPage{
		{"the first retries", 50, func(b *backlog) int { return b.retries(waiting.RetryQuery{}) }},
		{"late retries", 50, func(b *backlog) int { return b.retries(waiting.RetryQuery{Query: late(b, "q")}) }},
		{"late messages behind", 50, func(b *backlog) int { return b.retries(waiting.RetryQuery{Query: lateBehind(b)}) }},
		{"a short lane", 1, func(b *backlog) int { return b.retries(waiting.RetryQuery{Lane: "short"}) }},
		{"late in a long lane", 50, func(b *backlog) int {
			return b.retries(waiting.RetryQuery{Lane: "long", Query: lateBehind(b)})
		}},
		{"the first timers", 50, func(b *backlog) int { return b.timers(waiting.TimerQuery{}) }},
		{"late timers", 50, func(b *backlog) int { return b.timers(waiting.TimerQuery{Query: late(b, "o")}) }},
		{"a timer by name", 1, func(b *backlog) int { return b.timers(waiting.TimerQuery{Name: "pay-2999"}) }},
	}
	amongOutboxRetries := []backlogPage{
		{"late retries in the outbox", 50, func(b *backlog) int { return b.retries(waiting.RetryQuery{Query: late(b, "o")}) }},
		{"few timers among them", 10, func(b *backlog) int { return b.timers(waiting.TimerQuery{}) }},
	}

	for _, driver := range drivers {
		for _, statistics := range testkit.Size([]string{"analysed while empty"}, []string{"analysed", "analysed while empty"}) {
			t.Run(driver+"/"+statistics, func(t *testing.T) {
				t.Parallel()
				small := newBacklog(t, driver, few, statistics == "analysed")
				large := newBacklog(t, driver, many, statistics == "analysed")
				comparePages(t, small, large, pages)
				large.findOneOrder()

				small.turnTimersIntoRetries()
				large.turnTimersIntoRetries()
				comparePages(t, small, large, amongOutboxRetries)
			})
		}
	}
}

// backlogPage reads one page, and returns the number of its items.
type backlogPage struct {
	name  string
	items int
	read  func(*backlog) int
}

func comparePages(t *testing.T, small, large *backlog, pages []backlogPage) {
	for _, p := range pages {
		base := small.cost(p)
		got := large.cost(p)
		t.Logf("%s: %+v, then %+v", p.name, base, got)

		limit := counts{flat * base.trips, flat * base.reads}
		if !got.within(limit) {
			t.Errorf("%s: want at most %+v", p.name, limit)
		}
	}
}

func (b *backlog) cost(p backlogPage) counts {
	least := counts{math.MaxInt, math.MaxInt}
	for range 2 {
		cost := b.measure(func() {
			if items := p.read(b); items != p.items {
				b.Errorf("%s: the page has %d items, want %d", p.name, items, p.items)
			}
		})
		least.trips = min(least.trips, cost.trips)
		least.reads = min(least.reads, cost.reads)
	}

	return least
}

// The columns that both tables have, and the values of all but the last.
const (
	backlogColumns = "event_id, uuid, payload, created_at, topic, metadata"
	backlogValues  = "concat('event-', n), concat('uuid-', n), '{}', now(), 'orders', "
)

func newBacklog(t *testing.T, driver string, rows int, analysed bool) *backlog {
	b := &backlog{meter: newMeter(t, driver), rows: rows, analysed: analysed, system: &system.System{}}
	b.must(outbox.Migrate(t.Context(), b.admin))
	b.must(queued.Tables.Migrate(t.Context(), b.admin))

	b.addNumbers(rows)
	b.fillQueue()
	b.fillLater("concat('pay-', n)")

	box, err := outbox.Open(t.Context(), b.pool, outbox.Config{AllowLossOnCrash: true, Logger: new(testkit.Log).Logger()})
	b.must(err)
	b.system.AddDatabase(system.Stores{Name: "shop", Outbox: box})

	return b
}

func (b *backlog) fill(table string, statements ...string) {
	b.exec("TRUNCATE TABLE " + table)
	b.analyseTables(table)
	b.exec(statements...)
	if b.analysed {
		b.analyseTables(table)
	}
}

func (b *backlog) due() string {
	literal := "TIMESTAMP '" + backlogDue.Format(time.DateTime) + "'"
	if b.driver == postgres {
		return literal + " AT TIME ZONE 'UTC'"
	}

	return literal
}

func (b *backlog) fillQueue() {
	const insert = "INSERT INTO sekali_queued (id, broker, lane, lane_name, behind, due_at, " + backlogColumns + ") "
	const failure = "concat('" + wire.HeaderLastError + "=closed&" + outboxrow.RetryKey + "=order-', n)"
	const numbers = " FROM numbers ORDER BY n"
	long := queued.LanesNamed("long")[0]

	b.fill("sekali_queued",
		insert+"SELECT n, 'kafka', md5(concat(n)), concat(n), 0, "+b.due()+", "+backlogValues+failure+numbers,
		insert+fmt.Sprintf("SELECT %d + n, 'kafka', '%s', 'long', 1, NULL, ", b.rows, long)+backlogValues+"''"+numbers,
		fmt.Sprintf("UPDATE sekali_queued SET lane = '%s' WHERE id = 1", long),
		fmt.Sprintf("UPDATE sekali_queued SET lane = '%s' WHERE id = 2", queued.LanesNamed("short")[0]))
}

// fillLater takes the expression for the name of row n.
func (b *backlog) fillLater(name string) {
	const cause = "concat('" + wire.HeaderCauseKey + "=order-', n)"
	b.fill("sekali_outbox_later", "INSERT INTO sekali_outbox_later (id, name, send_at, "+backlogColumns+") "+
		"SELECT n, "+name+", "+b.due()+", "+backlogValues+cause+" FROM numbers ORDER BY n")
}

// turnTimersIntoRetries leaves ten timers, which are due last.
func (b *backlog) turnTimersIntoRetries() {
	b.fillLater(fmt.Sprintf("CASE WHEN n <= %d THEN '%s' ELSE concat('pay-', n) END", b.rows-10, outboxrow.RetryName))
}

// findOneOrder searches all rows, and only logs how long that takes.
func (b *backlog) findOneOrder() {
	order := fmt.Sprint("order-", b.rows)
	for _, q := range []waiting.Query{{Key: order}, {Text: order}} {
		q.Budget = time.Hour
		began := time.Now()
		retries := b.retries(waiting.RetryQuery{Query: q})
		between := time.Now()
		timers := b.timers(waiting.TimerQuery{Query: q})
		b.Logf("key %q, text %q: the retry in %s, the timer in %s", q.Key, q.Text, between.Sub(began), time.Since(between))

		if retries != 1 || timers != 1 {
			b.Errorf("%+v finds %d retries and %d timers, want one of each", q, retries, timers)
		}
	}
}

func (b *backlog) retries(q waiting.RetryQuery) int {
	page, err := waiting.ListRetries(b.Context(), b.system, q)
	b.must(err)
	b.must(system.Incomplete(page.Unread))

	return len(page.Items)
}

func (b *backlog) timers(q waiting.TimerQuery) int {
	page, err := waiting.ListTimers(b.Context(), b.system, q)
	b.must(err)
	b.must(system.Incomplete(page.Unread))

	return len(page.Items)
}
