//go:build !7a9ae20 && !e3ebfa9 && !dcf7982 && !41204895

package writer

import (
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

const crashStatus = 7

func TestWriteLanes(t *testing.T) {
	for _, driver := range shop.Drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			d := shop.NewDatabase(t, driver)
			k := format5.StartKafka(t)
			app, err := service.Open(t.Context(), d.ForService(), k.URL, service.Config{Name: "shop", Migrate: true})
			shop.Must(t, err)
			shop.Must(t, app.Close())
			testkit.Exec(t, d.DB, "CREATE TABLE applied (name VARCHAR(50), version INTEGER, turn INTEGER)")

			writeLanes(format5.Open(t, d, k.URL), k)
			k.Send(format5.Payments, format5.Stopped, 2, 3, 4)
			k.Delete(format5.Payments, 2)

			s := format5.Open(t, d, k.URL)
			writeCrashes(t, s, k)
			s.RedriveKeys("redriven-1")
			writeHistory(t, s)

			// These stay unread.
			k.Send(format5.Payments, format5.Blocked, 71)
			k.Send(format5.Payments, "done", 2, 3)
			k.ReadCommits()
			writeFiles(t, "lanes", d, s.View(), lines(t, k.Topics))
		})
	}
}

func fault(e format5.Event) error {
	switch {
	case slices.Contains([]string{"dead", "redriven", "uncollected"}, e.Name):
		return service.Permanent(errors.New("no such account"))
	case e.Version == 2 && e.Name != "done":
		return errors.New("busy")
	}
	return nil
}

// writeLanes leaves retries, the rows behind them, and dead letters.
func writeLanes(s *format5.Service, k *format5.Kafka) {
	k.Send(format5.Payments, "before the first start", 1, 2)
	s.Fault = fault
	stop := s.Run(format5.Payments, format5.Images)
	defer stop()
	s.AwaitRows(4, "SELECT part FROM sekali_offsets")

	k.Send(format5.Payments, format5.Stopped, 1)
	k.Send(format5.Payments, "done", 1, 2)
	k.Send(format5.Payments, "dead", 1, 2)
	k.Send(format5.Payments, "redriven", 1)
	k.Send(format5.Payments, format5.Keyless, 2)
	k.Send(format5.Payments, "held", 1, 2, 3, 3, 0, 4) // with a copy and a tombstone
	for version := 1; version <= 70; version++ {
		k.Send(format5.Payments, format5.Blocked, version)
	}
	k.Send(format5.Images, "poison", 1, 2, 3)

	awaitPositions(s, k, 0)
	s.AwaitRows(3, "SELECT id FROM sekali_dead_letters")
}

func awaitPositions(s *format5.Service, k *format5.Kafka, unread int) {
	sent := len(k.Topics[format5.Payments].Events) + len(k.Topics[format5.Images].Events)
	s.AwaitRows(1, fmt.Sprint("SELECT count(*) FROM sekali_offsets HAVING sum(next_offset) = ", sent-unread))
}

// writeCrashes leaves crash marks, held rows, a stopped partition and an uncollected letter.
func writeCrashes(t *testing.T, s *format5.Service, k *format5.Kafka) {
	start := func(topic string) (awaitCrash func()) {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=TestCrash", "-test.timeout=2m",
			s.Driver, s.DSN, k.URL+"&session_timeout=2s", topic)
		cmd.Stdout = os.Stdout
		shop.Must(t, cmd.Start())

		return func() {
			if err := cmd.Wait(); cmd.ProcessState.ExitCode() != crashStatus {
				t.Fatalf("the process has not crashed in its handler: %v", err)
			}
		}
	}

	for len(s.Column(t, "SELECT owner FROM sekali_crashes WHERE alone")) < 3 {
		s.SetDue("poison", 0)
		start(format5.Images)()
	}

	awaitCrash := start(format5.Payments)
	s.AwaitRows(1, "SELECT part FROM sekali_offsets WHERE stopped <> ''")
	testkit.Exec(t, s.DB, "ALTER TABLE sekali_dead_letters RENAME TO unavailable")
	k.Send(format5.Payments, "uncollected", 1)
	awaitPositions(s, k, 3)
	s.SetDue("held", 0)
	awaitCrash()
	testkit.Exec(t, s.DB, "ALTER TABLE unavailable RENAME TO sekali_dead_letters")
}

// TestCrash is the process of writeCrashes. It dies in its first retry.
func TestCrash(t *testing.T) {
	if flag.NArg() == 0 {
		t.Skip("only writeCrashes runs this")
	}
	db, err := sql.Open(flag.Arg(0), flag.Arg(1))
	shop.Must(t, err)

	s := format5.Open(t, shop.Database{Driver: flag.Arg(0), DB: db}, flag.Arg(2))
	s.Fault = func(e format5.Event) error {
		if e.Version == 2 {
			os.Exit(crashStatus)
		}
		return fault(e)
	}
	s.Run(flag.Arg(3))
	select {}
}

// writeHistory leaves a notice, the depth of a queue, and a queue without a consumer.
func writeHistory(t *testing.T, s *format5.Service) {
	r := recorderOf(s.App.Inbox())
	r.Notify(history.Notice{Consumer: "payments.shop", Text: "updates can be lost"})
	r.Sample("payments.shop", history.Sample{Waiting: 500, MaxDelay: time.Minute, At: time.Now()})
	r.Flush(t.Context())

	shop.Must(t, r.EditUnread(t.Context(), func(_ []history.UnreadQueue, now time.Time) []history.UnreadQueue {
		return []history.UnreadQueue{{Service: "shop", Topic: "mails", Queue: "mails", Waiting: 9, Since: now, Seen: now}}
	}))
}
