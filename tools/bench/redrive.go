package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func init() {
	commands["redrive"] = command{"send dead letters back while the process that does it is killed", redrive}
	commands["redrive-worker"] = command{"", redriveWorker}
}

// Kinds of messages by their number modulo 5. All others die until the bug is fixed.
const (
	diesAgain = 2 // once more, after its first redrive
	keyless   = 3
	processed = 4 // and a copy of it is among the dead letters
)

const redriveQueue = "redrive"

// redrive lets a consumer with a bug make dead letters, fixes the bug, and sends them back.
func redrive(ctx context.Context, t *tool) {
	messages := t.flags.Int("messages", 10_000, "messages, of which most become dead letters")
	kills := t.flags.Int("kills", 20, "how often the process is killed")
	ramp := t.flags.Bool("ramp", false, "send ten first, once before the bug is fixed; no message dies again later")
	t.parse()

	broker, database := testkit.NewVirtualHost(t), testkit.NewPostgresDatabase(t)
	s := stores["pginbox"]
	db, err := s.open(database)
	t.must(err)
	t.Cleanup(func() { db.Close() })
	db.SetMaxOpenConns(workers + spare)
	db.SetMaxIdleConns(workers + spare)
	_, err = db.ExecContext(ctx, "CREATE TABLE effects (n INTEGER NOT NULL)")
	t.must(err)
	config := service.Config{Name: "redrive", Migrate: true, Concurrency: workers, Logger: silent}
	svc, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), broker, config)
	t.must(err)
	t.Cleanup(func() { _ = svc.Close() })
	letters := svc.Letters()

	conn, err := amqp.Dial(broker)
	t.must(err)
	t.Cleanup(func() { conn.Close() })
	var all, copies []amqp.Publishing
	for n := range *messages {
		m := publishing(n, watermill.NewUUID())
		switch n % 5 {
		case keyless:
			m.MessageId, m.Headers = "", nil
		case processed:
			copies = append(copies, m)
		}
		all = append(all, m)
	}
	t.must(publish(ctx, conn, redriveQueue, all...))

	var fixed atomic.Bool
	var again sync.Map
	service.Handle(svc, service.Topic[event]{Name: redriveQueue}, func(ctx context.Context, e event) error {
		_, died := again.Load(e.N)
		if !fixed.Load() && e.N%5 != processed || e.N%5 == diesAgain && !died && !*ramp {
			if fixed.Load() {
				again.Store(e.N, true)
			}
			return inbox.Permanent(errors.New("a bug"))
		}
		return s.exec(ctx, "INSERT INTO effects VALUES ($1)", e.N)
	}, service.Options{})
	t.must(svc.Start(ctx))

	until := func(what string, want int64, count func() (int64, error)) {
		var last int64
		if !wait(ctx, 5*time.Minute, func() bool {
			last, err = count()
			return err != nil || last >= want
		}) || err != nil {
			kinds, _ := letters.Kinds(ctx, dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}})
			t.Fatalf("%s: %d of %d in 5 minutes: %v; open dead letters: %+v", what, last, want, err, kinds)
		}
	}
	dead := int64(*messages - len(copies))
	until("collected", dead, func() (int64, error) { return letters.Count(ctx, dlq.Filter{}) })
	t.must(publish(ctx, conn, redriveQueue+".dlq", copies...))
	until("collected with copies", int64(*messages), func() (int64, error) { return letters.Count(ctx, dlq.Filter{}) })

	killed := 0
	worker := func(life time.Duration) {
		c, err := start(os.Stderr, "redrive-worker", broker, database, fmt.Sprint(*messages*2/max(1, *kills)), fmt.Sprint(*ramp))
		t.must(err)
		kill := time.AfterFunc(life, func() { _ = c.Process.Kill() })
		_, _ = c.out.Token() // its end
		_ = c.Wait()
		if !kill.Stop() {
			killed++
		}
	}
	if *ramp {
		for range 5 { // killed before the results are known
			worker(rand.N(150 * time.Millisecond))
		}
		worker(time.Hour)
		runs, err := letters.Runs(ctx, 1)
		t.must(err)
		sent, err := letters.Count(ctx, dlq.Filter{Run: runs[0].ID})
		t.must(err)
		t.add("sent while the bug was not fixed", float64(sent), "")
		if sent == 0 || sent > 10 || runs[0].State != dlq.Paused {
			t.faultf("before the fix, a ramp sent %d dead letters and is %s", sent, runs[0].State)
		}
	}
	fixed.Store(true)
	rate := &meter{}
	rate.start()
	// The run takes half a second for each kill. If a worker finishes it early, the next ones have little to do.
	for life := min(1800*time.Millisecond, time.Duration(*kills)*500*time.Millisecond); killed < *kills && ctx.Err() == nil; {
		before := killed
		if worker(life/6 + rand.N(life*5/6)); killed == before {
			life /= 2
		}
	}
	until("effects", int64(*messages), func() (n int64, err error) {
		worker(time.Hour)
		return n, db.QueryRowContext(ctx, "SELECT count(*) FROM effects").Scan(&n)
	})
	rate.settled = *messages
	rate.stop()
	rate.print(&t.report, "sent back")
	t.add("processes killed", float64(killed), "")
	t.check(*messages, read(t, db, "SELECT n, count(*) FROM effects GROUP BY n"), once)
}

func openLetters(ctx context.Context, database, service string) (*inbox.Inbox, *dlq.Letters, error) {
	s := stores["pginbox"]
	db, err := s.open(database)
	if err != nil {
		return nil, nil, err
	}
	db.SetMaxIdleConns(workers)
	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: service, Logger: silent}})
	if err != nil {
		return nil, nil, err
	}
	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"main": box}, Logger: silent})
	return box, letters, err
}

// redriveWorker continues the run of a process that was killed, or begins one.
func redriveWorker(ctx context.Context, t *tool) {
	_, letters, err := openLetters(ctx, os.Args[3], "redrive")
	t.must(err)
	var rate int
	t.must(json.Unmarshal([]byte(os.Args[4]), &rate))
	conn, err := rabbit.NewConnection(os.Args[2], rabbit.ConnectionConfig{Logger: silent})
	t.must(err)
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	t.must(err)
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{})
	t.must(err)
	for {
		runs, err := letters.Runs(ctx, 1)
		t.must(err)
		if len(runs) > 0 && runs[0].State != dlq.Done {
			_, err = letters.Resume(ctx, pub.ToQueues(), runs[0].ID, dlq.ResumeConfig{DeadLetters: sub})
		} else {
			_, err = letters.Redrive(ctx, pub.ToQueues(), dlq.RedriveConfig{
				Filter: dlq.Filter{All: true}, Note: dlq.Note{Who: "tools", Why: "the bug is fixed"},
				Rate: rate, Batch: 50, Lease: 500 * time.Millisecond, AcceptUnknown: true, KeepGoing: true,
				Ramp: os.Args[5] == "true", DeadLetters: sub,
			})
		}
		if !errors.Is(err, dlq.ErrBusy) { // the lease of the process that was killed is not over
			if !errors.Is(err, dlq.ErrPaused) { // a ramp ends so if the bug is not fixed
				t.must(err)
			}
			os.Exit(0)
		}
		time.Sleep(50 * time.Millisecond)
	}
}
