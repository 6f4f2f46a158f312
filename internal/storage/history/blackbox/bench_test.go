//go:build unix

package blackbox

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/stall"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// processorTime returns the microseconds that this process spends on one of n calls.
func processorTime(b *testing.B, n int, fn func(i int)) float64 {
	used := func() int64 {
		var u syscall.Rusage
		testkit.Must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
		return u.Utime.Nano() + u.Stime.Nano()
	}

	before := used()
	for i := range n {
		fn(i)
	}
	return float64(used()-before) / 1e3 / float64(n)
}

// fill gives consumers a whole day of history and five long errors.
func fill(b *testing.B, box *inbox.Inbox, consumers ...string) {
	var c history.Consumer
	for age := range 24 * 60 {
		at := time.Now().Add(-time.Duration(age) * time.Minute)
		c.Buckets = append(c.Buckets, history.Bucket{Start: at, Counts: history.Counts{Processed: 60_000, Duplicate: 200, Failed: 9}})
		if age < 5 {
			c.Errors = append(c.Errors, history.Failure{Text: strings.Repeat("x", 400-age), Count: 1, First: at, Last: at})
		}
	}

	all := make(map[string]history.Consumer)
	for _, name := range consumers {
		all[name] = c
	}
	testkit.Must(b, inboxlink.Of(box).History.Write(b.Context(), all))
}

// BenchmarkCost compares the history with the cheapest message: a claim with an empty handler, and no broker.
func BenchmarkCost(b *testing.B) {
	for name := range testinbox.Databases {
		b.Run(name, func(b *testing.B) {
			_, box := testinbox.New(b, name)
			register(b, box, "stock")
			fill(b, box, "stock")
			recorder, meter, now := inboxlink.Of(box).History, new(stall.Meter), time.Now()

			nothing := func(ctx context.Context) error { inbox.NoWrites(ctx); return nil }
			message := processorTime(b, 500, func(i int) {
				_, err := box.Do(b.Context(), inbox.Claim{Consumer: "stock", Key: strconv.Itoa(i)}, nothing)
				testkit.Must(b, err)
			})
			count := func(int) {
				recorder.Tally("stock").Settled.Store(true)
				meter.Start("key", now).End(nil)
				recorder.Tally("stock").Count(history.Counts{Processed: 1})
			}
			counting := processorTime(b, 200_000, count)
			write := processorTime(b, 30, func(i int) { count(i); recorder.Flush(b.Context()) })

			b.ReportMetric(0, "ns/op")
			b.ReportMetric(message, "µs/message")
			b.ReportMetric(counting, "µs/count")
			b.ReportMetric(write, "µs/write")
			b.ReportMetric(100*(counting+write/(100*history.Every.Seconds()))/message, "%-at-100/s")
		})
	}
}

// BenchmarkRead reads 200 consumers with a full history.
func BenchmarkRead(b *testing.B) {
	for name := range testinbox.Databases {
		b.Run(name, func(b *testing.B) {
			_, box := testinbox.New(b, name)
			names := make([]string, 200)
			for i := range names {
				names[i] = fmt.Sprint("queue-", i)
			}
			fill(b, box, names...)

			b.ResetTimer()
			used := processorTime(b, b.N, func(int) {
				r, err := history.Read(b.Context(), inboxlink.Of(box).History, history.Day)
				if err != nil || len(r.Consumers) != len(names) {
					b.Fatal(len(r.Consumers), err)
				}
			})
			b.ReportMetric(used/1e3, "cpu-ms/op")
		})
	}
}
