package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/coverage"
	"strings"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

func init() {
	commands["path"] = command{"count what one new message takes through router.New and pgxinbox", path}
	commands["path-one"] = command{"", pathOne}
}

// framesAbove are the names of the functions above the first handler that ran.
var framesAbove atomic.Pointer[[]string]

const module = "github.com/sekali-mq/sekali/"

// path runs one message in a build with coverage, and some thousand in this process.
func path(ctx context.Context, t *tool) {
	verbose := t.flags.Bool("v", false, "list the functions and the frames above the handler")
	messages := t.flags.Int("messages", 5000, "messages for the mean of the allocations")
	t.parse()

	w := work{Broker: testkit.NewVirtualHost(t), Database: testkit.NewPostgresDatabase(t), Queue: "path"}
	db, err := stores["pgxinbox"].open(w.Database)
	t.must(err)
	defer db.Close()
	t.must(pginbox.Migrate(ctx, db, pginbox.Config{}))
	_, err = db.ExecContext(ctx, "CREATE TABLE effects (id BIGINT PRIMARY KEY, n BIGINT NOT NULL)")
	t.must(err)

	folder, err := os.MkdirTemp("", "path")
	t.must(err)
	defer func() { t.must(os.RemoveAll(folder)) }()
	program, profile, rest := filepath.Join(folder, "program"), filepath.Join(folder, "profile"), filepath.Join(folder, "rest")
	t.must(errors.Join(os.Mkdir(rest, 0o700), os.Setenv("GOCOVERDIR", rest))) // for what runs after the message
	command := func(name string, args ...string) string {
		cmd := exec.CommandContext(ctx, name, args...)
		cmd.Stderr = os.Stderr
		out, err := cmd.Output()
		t.must(err)
		return string(out)
	}
	command("go", "build", "-cover", "-covermode=atomic", "-coverpkg="+module+"...", "-o", program, ".")
	frames := strings.Fields(command(program, "path-one", w.Broker, w.Database, folder))
	command("go", "tool", "covdata", "textfmt", "-i="+folder, "-o="+profile)
	files, functions := map[string]bool{}, 0
	for line := range strings.Lines(command("go", "tool", "cover", "-func="+profile)) {
		f := strings.Fields(line) // file:line: function 100.0%
		name, ours := strings.CutPrefix(f[0], module)
		if !ours || strings.HasPrefix(name, "tools/") || f[2] == "0.0%" {
			continue
		}
		functions++
		file, _, _ := strings.Cut(name, ":")
		files[file] = true
		if *verbose {
			fmt.Fprintf(os.Stderr, "%-55s %s\n", name, f[1])
		}
	}
	if *verbose {
		fmt.Fprintf(os.Stderr, "\nframes above the handler:\n%s\n", strings.Join(frames, "\n"))
	}
	t.add("functions (at most 90)", float64(functions), "")
	t.add("files (at most 25)", float64(len(files)), "")
	t.add("frames above the handler (at most 9)", float64(len(frames)), "")

	conn, err := amqp.Dial(w.Broker)
	t.must(err)
	defer conn.Close()
	t.must(publish(ctx, conn, w.Queue, events(*messages)...))
	w.meter = newMeter(*messages/5, *messages-*messages/5)
	measure(ctx, t, system{name: "router.New", run: onRouter(false)}, w)
	t.add("allocations of the process for a message (at most 130)", float64(w.allocs)/float64(w.want), "")
}

// pathOne prints the frames above the handler of one message, and writes the coverage of it.
func pathOne(ctx context.Context, t *tool) {
	w := work{Broker: os.Args[2], Database: os.Args[3], Queue: "path-one", meter: newMeter(0, 0)}
	conn, err := amqp.Dial(w.Broker)
	t.must(err)
	settled := func(n int) {
		if !wait(ctx, time.Minute, func() bool { w.mu.Lock(); defer w.mu.Unlock(); return w.settled == n }) {
			t.Fatalf("message %d was not handled", n)
		}
		time.Sleep(3 * time.Second) // until it is acknowledged, and the process has told operators that it runs
	}
	t.must(publish(ctx, conn, w.Queue, events(3)...))
	go func() { t.must(onRouter(false)(ctx, w)) }()
	settled(3)
	t.must(coverage.ClearCounters())
	t.must(publish(ctx, conn, w.Queue, events(1)...))
	settled(4)
	t.must(coverage.WriteCountersDir(os.Args[4]))
	t.must(coverage.WriteMetaDir(os.Args[4]))
	fmt.Println(strings.Join(*framesAbove.Load(), "\n"))
	os.Exit(0)
}

// noteFrames keeps the names of the functions that called the handler which calls this.
func noteFrames() {
	callers := make([]uintptr, 100)
	frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers)])
	var names []string
	for {
		f, more := frames.Next()
		if f.Function != "runtime.goexit" && !strings.HasPrefix(f.Function, "main.") { // bench has a middleware of its own
			names = append(names, f.Function)
		}
		if !more {
			framesAbove.Store(&names)
			return
		}
	}
}
