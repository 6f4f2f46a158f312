package main

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func init() { scenarios = append(scenarios, scenario{operationsRow, measureOperations}) }

// site is the database and the virtual host of one round of operations. Each operation leaves its queue empty, and the
// later ones work on the dead letters of the earlier ones.
type site struct {
	t        *tool
	size     int    // messages of an operation
	cli      string // the path of the program sekali
	database *database
	link     link // counts the round trips of what is measured
	rabbit   *amqp.Connection
	work     work
}

// expense is what one run of an operation, or of its baseline, took.
type expense struct {
	elapsed time.Duration
	trips   int
}

// measureOperations times what a service and its operators do besides healthy messages, each beside a plain baseline.
func measureOperations(ctx context.Context, t *tool, rounds, messages int) {
	if runtime.GOOS != "linux" {
		fmt.Fprintf(os.Stderr, "row %q is left out: its proxy needs Linux\n", operationsRow)
		return
	}

	cli := buildCLI(ctx, t)
	for range rounds {
		earlier := len(t.cleanup)
		s := newSite(ctx, t, cli, max(1, messages/2))
		s.burst(ctx)
		s.inspect(ctx)
		s.redrive(ctx)
		s.collect(ctx)
		s.storedRetries(ctx)
		s.restart(ctx, "a restart, to the first message", 1)
		s.restart(ctx, "the same with 20 handlers", 20)
		s.inTx(ctx)
		t.cleanUpTo(earlier)
	}
}

func buildCLI(ctx context.Context, t *tool) string {
	folder, err := os.MkdirTemp("", "operations")
	t.must(err)
	t.Cleanup(func() { _ = os.RemoveAll(folder) })

	program := filepath.Join(folder, "sekali")
	build := exec.CommandContext(ctx, "go", "build", "-C", "../../cmd/sekali", "-buildvcs=false", "-o", program)
	build.Stderr = os.Stderr
	t.must(build.Run())

	return program
}

func newSite(ctx context.Context, t *tool, cli string, size int) *site {
	s := &site{t: t, size: size, cli: cli, database: newDatabase(ctx, t, false, 0)}
	s.database.createEffects(ctx, t, size)
	s.database.exec(ctx, t, createPlainLetters)
	s.link = newLink(t, s.database.url, 0, 0)
	s.work = work{Broker: testkit.NewVirtualHost(t), Database: s.link.url, Queue: "orders", store: stores[onPQ], workers: 8}

	conn, err := amqp.Dial(s.work.Broker)
	t.must(err)
	t.Cleanup(func() { _ = conn.Close() })
	s.rabbit = conn

	return s
}

func (s *site) measure(run func()) expense {
	s.link.take(s.t)
	began := time.Now()
	run()

	return expense{elapsed: time.Since(began), trips: s.link.take(s.t).RoundTrips}
}

// compare notes one round of an operation. Times and round trips are divided by units, such as the number of letters.
func (s *site) compare(o operation, units int, own, plain expense) {
	fmt.Fprintln(os.Stderr, time.Now().Format(time.TimeOnly), o.name)
	s.t.addOperation(o)
	s.t.add(o.name+timeRatio, own.elapsed.Seconds()/plain.elapsed.Seconds(), "")

	note := func(label string, e expense) {
		s.t.add(o.name+" ["+label+"], time", 1000*e.elapsed.Seconds()/float64(units), "ms")
		s.t.add(o.name+" ["+label+"], round trips", float64(e.trips)/float64(units), "")
	}
	note("checkout", own)
	note(handWritten, plain)
}

// sekali runs the CLI without the caller's variables, and returns its output.
func (s *site) sekali(ctx context.Context, args ...string) string {
	cmd := exec.CommandContext(ctx, s.cli, args...)
	cmd.Dir = filepath.Dir(s.cli)
	cmd.Env = []string{"SEKALI_INBOX=" + s.work.Database, "SEKALI_WHO=bench", "SEKALI_AMQP_URL=" + s.work.Broker}
	var log strings.Builder
	cmd.Stderr = &log

	out, err := cmd.Output()
	if err != nil {
		s.t.Fatalf("sekali %s: %v: %s%s", strings.Join(args, " "), err, out, &log)
	}

	return string(out)
}

// withPool runs a baseline on new connections, as a command would.
func (s *site) withPool(run func(db *sql.DB)) {
	db, err := s.work.openSQL()
	s.t.must(err)
	defer db.Close()

	run(db)
}

// count asks the database directly, so its round trip is not measured.
func (s *site) count(ctx context.Context, query string) (n int) {
	if err := s.database.db.QueryRowContext(ctx, query).Scan(&n); err != nil {
		s.t.Fatalf("%s: %v", query, err)
	}

	return n
}

func (s *site) await(ctx context.Context, query string, want int) {
	if !wait(ctx, 3*time.Minute, func() bool { return s.count(ctx, query) == want }) {
		s.t.Fatalf("%s: got %d, want %d", query, s.count(ctx, query), want)
	}
}

// checkEffects wants one effect of each of so many messages, and resets the effects for the next operation.
func (s *site) checkEffects(ctx context.Context, messages int) {
	count(s.t, s.database.db, messages, once)
	s.database.exec(ctx, s.t, "UPDATE effects SET n = 0", "VACUUM effects")
}
