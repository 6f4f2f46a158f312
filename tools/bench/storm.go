package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func init() {
	commands["storm"] = command{"attack an inbox store: random handlers, killed connections and processes, migrations", storm}
	commands["storm-worker"] = command{"", stormWorker}
}

// stormConfig is what the processes of a storm share.
type stormConfig struct {
	Store, URL string
	Seed       uint64
	Workers    int // handlers at once in each process
	Batches    bool
	Only       int // the manner of all handlers that misbehave; -1: any
}

// delivery is one message on its way to a process.
type delivery struct {
	Tag, N int
	Facts  wire.Facts // attempts and waits
}

// verdict is what a process says about a delivery.
type verdict struct {
	Tag    int
	What   string // ack, requeue, delay, dead, taint
	Facts  wire.Facts
	Wait   time.Duration
	Reason string
}

// fate of a message.
type fate struct {
	tainted bool   // a handler ended the transaction itself: it may have lost the effect
	dead    string // why it became a dead letter
}

// broker is a small message broker. It delivers over pipes to processes that may be killed,
// and some messages more than once.
type broker struct {
	config stormConfig
	end    time.Time // of new messages
	ready  chan delivery
	over   chan struct{} // closed when all messages are settled
	log    *os.File
	rate   *meter // of messages that are settled for good

	mu        sync.Mutex
	rnd       *rand.Rand
	fates     []fate
	tag       int
	unsettled map[int]delivery
	running   map[*child]bool
	killed    int
}

// next returns a delivery, or false when all is over or the process has ended.
func (b *broker) next(ended <-chan struct{}) (delivery, bool) {
	select {
	case d := <-b.ready:
		return d, true
	default:
	}
	b.mu.Lock()
	if time.Now().Before(b.end) {
		defer b.mu.Unlock()
		n := len(b.fates)
		b.fates = append(b.fates, fate{})
		for b.rnd.IntN(3) == 0 { // copies
			b.queue(delivery{N: n}, time.Duration(b.rnd.IntN(300))*time.Millisecond)
		}
		return b.tagged(delivery{N: n}), true
	}
	b.checkOver()
	b.mu.Unlock()
	select {
	case d := <-b.ready:
		return d, true
	case <-b.over:
	case <-ended:
	}
	return delivery{}, false
}

// tagged notes a new delivery. The caller holds mu.
func (b *broker) tagged(d delivery) delivery {
	b.tag++
	d.Tag = b.tag
	b.unsettled[d.Tag] = d
	return d
}

// queue delivers after wait. The caller holds mu.
func (b *broker) queue(d delivery, wait time.Duration) {
	d = b.tagged(d)
	time.AfterFunc(wait, func() { b.ready <- d })
}

// checkOver ends everything when nothing is left. The caller holds mu.
func (b *broker) checkOver() {
	if len(b.unsettled) > 0 || time.Now().Before(b.end) {
		return
	}
	select {
	case <-b.over:
	default:
		close(b.over)
	}
}

// settle does what a process said.
func (b *broker) settle(v verdict) {
	b.mu.Lock()
	defer b.mu.Unlock()
	d := b.unsettled[v.Tag]
	switch v.What {
	case "taint":
		b.fates[d.N].tainted = true
	case "dead":
		b.fates[d.N].dead = v.Reason
	case "delay":
		b.queue(delivery{N: d.N, Facts: v.Facts}, v.Wait)
	case "requeue":
		delete(b.unsettled, v.Tag)
		b.queue(d, 0)
	case "ack":
		delete(b.unsettled, v.Tag)
		b.rate.settle(0)
		b.checkOver()
	}
}

// serve starts a process and delivers to it until it ends. What it had goes to others.
func (b *broker) serve() error {
	text, err := json.Marshal(b.config)
	if err != nil {
		return err
	}
	c, err := start(b.log, "storm-worker", string(text))
	if err != nil {
		return err
	}
	b.mu.Lock()
	b.running[c] = true
	b.mu.Unlock()
	credit, ended := make(chan struct{}, b.config.Workers), make(chan struct{})
	for range b.config.Workers {
		credit <- struct{}{}
	}
	sent := make(map[int]bool)
	var mu sync.Mutex
	var sending sync.WaitGroup
	sending.Go(func() {
		defer c.end.Close()
		for {
			select {
			case <-credit:
			case <-ended:
				return
			}
			d, ok := b.next(ended)
			if !ok {
				return
			}
			mu.Lock()
			sent[d.Tag] = true
			mu.Unlock()
			_ = c.in.Encode(d) // fails if the process was killed
		}
	})
	for {
		var v verdict
		if c.out.Decode(&v) != nil {
			break
		}
		b.settle(v)
		if v.What == "ack" || v.What == "requeue" {
			mu.Lock()
			delete(sent, v.Tag)
			mu.Unlock()
			credit <- struct{}{}
		}
	}
	close(ended)
	sending.Wait()
	for tag := range sent {
		b.settle(verdict{Tag: tag, What: "requeue"})
	}
	b.mu.Lock()
	delete(b.running, c)
	b.mu.Unlock()
	return c.Wait()
}

// signal so many processes, at random.
func (b *broker) signal(s syscall.Signal, most int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for c := range b.running {
		if most--; most < 0 {
			return
		}
		_ = c.Process.Signal(s)
	}
}

func storm(ctx context.Context, t *tool) {
	length := t.flags.Duration("for", 10*time.Minute, "how long to send new messages")
	processes := t.flags.Int("processes", 3, "processes that share the messages")
	kills := t.flags.Bool("kills", true, "kill connections and processes")
	alter := t.flags.Duration("alter", 4*time.Second, "pause between two ALTER TABLEs of the handlers' tables; 0: none")
	cut := t.flags.Int("cut", 1000, "one in so many packets to and from the database is lost with its connection; 0: none")
	c := stormConfig{}
	t.flags.StringVar(&c.Store, "store", "pgxinbox", "pginbox (lib/pq), pginbox-pgx, pgxinbox, pgxinbox-queue, mysqlinbox or sqliteinbox")
	t.flags.Uint64Var(&c.Seed, "seed", rand.Uint64()>>1, "seed of everything that is random here; time and the servers are not")
	t.flags.IntVar(&c.Workers, "workers", 16, "handlers at once in each process")
	t.flags.BoolVar(&c.Batches, "batches", false, "handle messages in batches")
	t.flags.IntVar(&c.Only, "only", -1, "number of the only manner in which handlers misbehave")
	t.parse()
	fmt.Fprintln(os.Stderr, "storm: -store", c.Store, "-seed", c.Seed)

	folder, err := os.MkdirTemp("", "storm")
	t.must(err)
	log, err := os.Create(filepath.Join(folder, "log"))
	t.must(err)
	s, ok := stores[c.Store]
	if !ok {
		t.Fatalf("unknown store %q", c.Store)
	}
	switch s.driver {
	case "mysql":
		c.URL = testkit.NewMariaDBDatabase(t)
	case "sqlite":
		c.URL = filepath.Join(folder, "storm.db")
	default:
		c.URL = testkit.NewPostgresDatabase(t)
	}
	db, err := s.open(c.URL)
	t.must(err)
	t.Cleanup(func() { db.Close() })
	t.must(s.migrate(ctx, db))
	for _, statement := range []string{
		"CREATE TABLE effects (n INTEGER NOT NULL)", // without a key, so that doubles are seen
		"CREATE TABLE hot (id INTEGER PRIMARY KEY, n INTEGER NOT NULL)",
		"INSERT INTO hot VALUES (0, 0), (1, 0), (2, 0), (3, 0), (4, 0), (5, 0), (6, 0), (7, 0)",
	} {
		_, err := db.ExecContext(ctx, statement)
		t.must(err)
	}

	if *cut > 0 && s.driver != "sqlite" {
		c.URL = away(t, c.URL, 0, *cut)
	}

	b := &broker{
		config: c, end: time.Now().Add(*length), ready: make(chan delivery, 1<<20), over: make(chan struct{}), log: log, rate: &meter{},
		rnd: rand.New(rand.NewPCG(c.Seed, 0)), unsettled: make(map[int]delivery), running: make(map[*child]bool),
	}
	b.rate.start()
	for range *processes {
		go func() {
			for {
				err := b.serve()
				select {
				case <-b.over:
					return
				default:
					fmt.Fprintln(log, "process ended:", err)
				}
			}
		}()
	}
	altered := make(chan int)
	go func() { altered <- s.alterUntil(ctx, db, *alter, b.end) }()
	for *kills && ctx.Err() == nil && time.Now().Before(b.end) {
		time.Sleep(time.Duration(50+rand.IntN(400)) * time.Millisecond)
		s.kill(db)
		if rand.IntN(25) == 0 {
			b.signal(syscall.SIGKILL, 1)
			b.killed++
		}
	}
	if !wait(ctx, time.Until(b.end)+2*time.Minute, func() bool {
		select {
		case <-b.over:
			return true
		default:
			return false
		}
	}) {
		b.signal(syscall.SIGQUIT, *processes) // their stacks are in the log
		time.Sleep(time.Second)
	}
	b.rate.stop()
	t.add("tables altered", float64(<-altered), "")
	b.signal(syscall.SIGKILL, *processes)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.judge(t, db)
}

// judge counts everything. The caller holds mu.
func (b *broker) judge(t *tool, db *sql.DB) {
	effects := read(t, db, "SELECT n, count(*) FROM effects GROUP BY n")
	sum := 0
	for _, n := range effects {
		sum += n
	}
	hot := read(t, db, "SELECT 0, sum(n) FROM hot")[0]
	if hot != sum {
		t.faultf("the hot rows count %d effects, and there are %d", hot, sum)
	}
	t.check(len(b.fates), effects, func(n int) (least, most int) {
		switch {
		case b.fates[n].tainted: // perhaps by another message of its batch
			return 0, 1
		case isBad(n):
			return 0, 0
		}
		return 1, 1
	})
	var faulty, left []int
	for n, f := range b.fates {
		if f.dead != "" && !f.tainted && !isBad(n) {
			faulty = append(faulty, n)
			fmt.Fprintln(b.log, "reported as faulty:", n, f.dead)
		}
	}
	for _, d := range b.unsettled {
		left = append(left, d.N)
	}
	t.count("reported as faulty", faulty)
	t.count("unsettled", left)
	b.rate.print(&t.report, "settled")
	t.add("processes killed", float64(b.killed), "")
	if len(t.Faults) == 0 {
		t.must(os.RemoveAll(filepath.Dir(b.log.Name())))
	} else {
		t.faultf("seed %d; the log of the processes is %s", b.config.Seed, b.log.Name())
	}
}

// isBad reports whether message n is one whose handler always fails.
func isBad(n int) bool { return n%101 == 7 }
