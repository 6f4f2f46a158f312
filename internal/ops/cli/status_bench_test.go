//go:build long

package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// BenchmarkHealth reads what the overview shows of a running service: 200 consumers with the default queues, a day of
// history, KeepSent with 2,000 messages, and 100 dead letters. It starts a RabbitMQ of its own.
func BenchmarkHealth(b *testing.B) {
	const consumers = 200
	ctx, broker, dsn := b.Context(), testkit.Start(b, "rabbitmq").URL(), testkit.NewPostgresDatabase(b)
	db := testkit.PoolOf(b, 40, "pgx", dsn)

	topics, past := make([]service.Topic[int], consumers), make(map[string]history.Consumer)
	config := service.Config{Name: "shop", KeepSent: time.Hour}
	config.Router.StartTimeout = 10 * time.Minute
	handle := func(_ context.Context, n int) error {
		if n%20 == 0 {
			return inbox.Permanent(errors.New("no such item"))
		}
		return nil
	}
	var app *service.App
	for first := 0; first < consumers; first += 20 { // each instance has some of them
		app = runService(b, pginbox.Database(db, pginbox.Config{}), broker, config, func(app *service.App) {
			for i := first; i < first+20; i++ {
				topics[i] = service.Topic[int]{Name: fmt.Sprint("topic-", i), EventID: strconv.Itoa}
				service.Handle(app, topics[i], handle, service.Options{Concurrency: 1})
				past[topics[i].Name] = busyDay()
			}
		})
	}
	for n := range 10 * consumers {
		testkit.Must(b, app.InTx(ctx, func(ctx context.Context) error { return topics[n/10].Publish(ctx, app, n) }))
	}
	testkit.Until(b, "the dead letters are collected", func() bool {
		return testkit.Count(b, db, "SELECT count(*) FROM sekali_dead_letters") == consumers/2
	})

	memories := make(map[*system.System]*health.Memory)
	open := func(dsn, broker string) *system.System {
		a := newApp(strings.NewReader(""), io.Discard, io.Discard, []string{"SEKALI_INBOX=shop=" + dsn, "SEKALI_AMQP_URL=" + broker})
		a.Out, a.Flags.Timeout = report.New(io.Discard, false), patience
		memory := new(health.Memory)
		system, err := systems.ForStatus(ctx, a.App)
		testkit.Must(b, err)
		b.Cleanup(func() { systems.CloseOpened(context.Background(), a.App, memory) })
		memories[system] = memory

		return system
	}
	read := func(b *testing.B, system *system.System) {
		h := health.Read(ctx, system.Reachable(ctx), memories[system])
		if len(h.Unknown) > 0 || len(h.Queues) != consumers || h.Dead() != consumers/2 {
			b.Fatal(h.Headline(), h.Unknown)
		}
	}
	toDB, toBroker := newProxy(b, dsn), newProxy(b, broker)
	direct, counted := open(dsn, broker), open(toDB.url, toBroker.url)
	testkit.Must(b, inboxlink.Of(direct.Databases[0].Inbox).History.Write(ctx, past))

	// The console compares sent messages in the background, every 30 s. sekali status waits for that.
	for _, name := range []string{"console", "status"} {
		b.Run(name, func(b *testing.B) {
			var first time.Duration
			for _, system := range []*system.System{counted, direct} {
				memories[system].Patient = name == "status"
				began := time.Now()
				read(b, system)
				first = time.Since(began)
				memories[system].Wait(ctx)
				if system == counted {
					toDB.sends.Store(0)
					toBroker.sends.Store(0)
					read(b, counted)
				}
			}
			queries, requests, before := toDB.sends.Load(), toBroker.sends.Load(), processorTime()

			for b.Loop() {
				read(b, direct)
			}
			b.ReportMetric(float64((processorTime()-before).Milliseconds())/float64(b.N), "cpu-ms/op")
			b.ReportMetric(float64(first.Milliseconds()), "first-ms")
			b.ReportMetric(float64(queries), "db-sends/op")
			b.ReportMetric(float64(requests), "broker-sends/op")
		})
	}
}

func busyDay() (c history.Consumer) {
	now := time.Now()
	for ago := 24 * time.Hour; ago > 0; ago -= time.Minute {
		if ago <= time.Hour || ago%history.Day.Step() == 0 {
			counts := history.Counts{Processed: 5000, Duplicate: 50, Failed: 5, FirstFailed: 5}
			c.Buckets = append(c.Buckets, history.Bucket{Start: now.Add(-ago), Counts: counts})
		}
	}
	for _, text := range []string{"timeout", "refused", "deadlock", "too large"} {
		c.Errors = append(c.Errors, history.Failure{Text: text, Cause: "handler", Count: 5, First: now, Last: now})
	}

	return c
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)

	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkStatus runs the whole command for 50 consumers, with a million claims and a million kept messages.
func BenchmarkStatus(b *testing.B) {
	const consumers, messages = 50, 1_000_000
	broker, dsn := testkit.NewVirtualHost(b), testkit.NewPostgresDatabase(b)
	db := testkit.PoolOf(b, 20, "pgx", dsn)

	config := service.Config{Name: "shop", KeepSent: time.Hour, Concurrency: 1}
	config.Router.StartTimeout = 10 * time.Minute
	runService(b, pginbox.Database(db, pginbox.Config{}), broker, config, func(app *service.App) {
		for i := range consumers {
			topic := service.Topic[int]{Name: fmt.Sprint("topic-", i)}
			service.Handle(app, topic, func(context.Context, int) error { return nil }, service.Options{})
		}
	})
	testkit.Exec(b, db, fmt.Sprintf(`INSERT INTO sekali_sent
		(event_id, topic, uuid, metadata, payload, broker, sent_at, keep_until)
		SELECT n, 'topic-' || n %% %d, n, '', '1', '', now(), now() + INTERVAL '1 hour'
		FROM generate_series(1, %d) n`, consumers, messages))
	testkit.Exec(b, db, "INSERT INTO processed_messages (consumer_name, message_key) "+
		"SELECT topic, event_id FROM sekali_sent")
	testkit.Exec(b, db, "ANALYZE")

	before, cutShort := processorTime(), 0
	for b.Loop() {
		var out strings.Builder
		a := newApp(strings.NewReader(""), &out, &out, []string{"SEKALI_INBOX=shop=" + dsn, "SEKALI_AMQP_URL=" + broker})
		if exit := a.run(b.Context(), []string{"status"}); exit != exitDone {
			b.Fatal(out.String())
		}
		cutShort += strings.Count(out.String(), "sekali reconcile")
	}
	b.ReportMetric(float64((processorTime()-before).Milliseconds())/float64(b.N), "cpu-ms/op")
	b.ReportMetric(float64(cutShort)/float64(b.N), "cut-short/op")
}
