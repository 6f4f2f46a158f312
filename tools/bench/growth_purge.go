package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"runtime/metrics"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func init() { commands["purger"] = command{"", purger} }

// dailyPurge is the measurement of one purge.
type dailyPurge struct {
	Deleted int64  `json:"deleted"`
	Heap    uint64 `json:"heap"` // the most live bytes

	took    time.Duration
	added   int  // claims, meanwhile
	starved bool // the queue was empty before the purge ended
}

// purge measures the purge of the oldest day beside the consumer. The first backlog is a guess.
func (c growthCase) purge(ctx context.Context, t *tool, g *grownTable) {
	const readEachSecond = 150_000
	alone := t.figure(c.label(g)).Value
	backlog := c.messages + int(alone*float64(g.claims)/readEachSecond)

	p := c.purgeBeside(ctx, t, g, backlog)
	for p.starved {
		backlog *= 2
		p = c.purgeBeside(ctx, t, g, backlog)
	}

	name := "purge, " + c.label(g)
	t.add(name+", deleted", float64(p.Deleted)/p.took.Seconds(), "claims/s")
	t.add(name+", added", float64(p.added)/p.took.Seconds(), "claims/s")
	t.add(name+", time", p.took.Seconds(), "s")
	t.add(name+", most live heap", float64(p.Heap)/1e6, "MB")
}

func (c growthCase) purgeBeside(ctx context.Context, t *tool, g *grownTable, backlog int) (p dailyPurge) {
	if g.purgedDays++; g.purgedDays > growthDays {
		t.Fatal("no old claims are left: give fewer -purges, or more -messages")
	}
	until := g.filled.Add(time.Duration(g.purgedDays-growthDays) * 24 * time.Hour)

	w := c.prepare(ctx, t, g, backlog)
	settled := func() int {
		w.mu.Lock()
		defer w.mu.Unlock()
		return w.settled
	}

	process, err := start(os.Stderr, "purger")
	t.must(err)
	defer func() { _, _ = process.Process.Kill(), process.Wait() }()
	t.must(process.in.Encode(w.Database))
	t.must(process.out.Decode(new(string)))

	ended := make(chan error, 1)
	go func() {
		wait(ctx, 5*time.Minute, func() bool { return settled() >= w.skip })
		began, before := time.Now(), settled()
		err := errors.Join(process.in.Encode(until), process.out.Decode(&p))
		p.took, p.added, p.starved = time.Since(began), settled()-before, settled() >= backlog
		ended <- err
	}()
	measure(ctx, t, c.system, w)
	t.must(<-ended)
	fmt.Fprintf(os.Stderr, "%s: purged %d in %s, added %d of %d\n", c.label(g), p.Deleted, p.took, p.added, backlog)

	g.count(t, backlog)
	if old := float64(g.claims) / growthDays; math.Abs(float64(p.Deleted)-old) > 1 {
		t.faultf("%d claims were deleted, and %.0f are old", p.Deleted, old)
	}
	return p
}

// purger purges as dlq.Retain does, in a process of its own, so that its memory is not the consumer's. It reads the
// database's URL, says that it is ready, reads the cut-off, and writes a dailyPurge.
func purger(ctx context.Context, t *tool) {
	in, out, s := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout), stores["pginbox-pgx"]
	var url string
	t.must(in.Decode(&url))

	box, db, stop, err := s.inbox(ctx, url, 4, sql.LevelReadCommitted, inbox.Config{Service: "bench", Logger: errorsOnly})
	t.must(err)
	defer stop()
	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"main": box}, Logger: errorsOnly})
	t.must(err)

	var result dailyPurge
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	o := inbox.PurgeOptions{Keep: time.Millisecond, Stay: letters.Needs(inbox.Consumer{Name: growthQueue})}
	o.Progress = func(p inbox.Purged) {
		metrics.Read(heap)
		result.Deleted, result.Heap = p.Deleted, max(result.Heap, heap[0].Value.Uint64())
	}
	t.must(out.Encode("ready"))
	t.must(in.Decode(&o.Until))

	_, err = box.Purge(ctx, growthQueue, o)
	t.must(err)
	t.must(out.Encode(result))
}
