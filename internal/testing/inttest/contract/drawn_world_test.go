package contract

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const patience = 2 * time.Minute

// inFlight is the row that a handler writes for each message that it publishes. It is no effect.
const inFlight = "published"

// world is one run of a combination.
type world struct {
	combination
	t      *testing.T
	prefix string // of all names on the broker
	db     *database
	broker string
	log    *slog.Logger

	sent, settled atomic.Int64
	progress      chan struct{}
	ctx           context.Context // ends if a part of a service fails, or time is up
	abort         context.CancelCauseFunc

	allCopied atomic.Bool // before, only the raced order has a copy
	copies    sync.Map    // by consumer and key

	mu    sync.Mutex
	noted []string // effects outside the database
}

func newWorld(t *testing.T, seed uint64, broker string) *world {
	w := &world{
		combination: draw(seed), t: t, prefix: fmt.Sprint("s", seed), broker: broker,
		log:      slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})),
		progress: make(chan struct{}, 1),
	}
	t.Logf("-seed %d: %v", seed, w.choices())
	w.db = newDatabase(t, w.combination["store"])

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	w.ctx, w.abort = context.WithCancelCause(ctx)
	return w
}

var check = testkit.Must

// background runs a part of a service until the end of the test.
func (w *world) background(run func(context.Context) error) {
	var running sync.WaitGroup
	running.Go(func() {
		if err := run(w.ctx); w.ctx.Err() == nil {
			w.abort(errors.Join(errors.New("a part of the service ended"), err))
		}
	})
	w.t.Cleanup(running.Wait)
}

func (w *world) note(effect string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.noted = append(w.noted, effect)
}

// hooks count the messages that have reached their end.
func (w *world) hooks(service string) inbox.Hooks {
	settled := func() {
		w.settled.Add(1)
		select {
		case w.progress <- struct{}{}:
		default:
		}
	}

	return inbox.Hooks{
		Done: func(_ context.Context, e inbox.Event) {
			if w.has("ordered=yes") && w.fromHolding(e) {
				return
			}
			if e.Outcome == inbox.Processed || e.Outcome == inbox.Duplicate || e.Outcome == inbox.Unclaimed {
				if strings.Contains(e.Claim.Consumer, ".orders") && e.WouldBe == inbox.Duplicate {
					w.note(service + ": recognised a copy")
				}
				settled()
			}
		},
		DeadLetter: func(_ context.Context, e inbox.Event) {
			reason := e.Err.Error()
			switch {
			case errors.Is(e.Err, errBroken):
				reason = errBroken.Error()
			case errors.Is(e.Err, inbox.ErrConflict):
				reason = "conflict"
			}
			w.note(service + ": dead letter: " + reason)
			settled()
		},
	}
}

// settle waits for the end of all messages, including those that handlers have published.
func (w *world) settle() {
	w.t.Helper()
	for {
		settled := w.settled.Load() // first: a handler commits its rows before it is counted
		effects := w.db.effects(w.t)
		open := w.sent.Load() + int64(effects[inFlight]) - settled
		if open <= 0 {
			return
		}

		select {
		case <-w.progress:
		case <-w.ctx.Done():
			w.t.Fatalf("%d messages never arrived: %v; effects: %v", open, context.Cause(w.ctx), effects)
		}
	}
}

// expect compares all effects with those of the model.
func (w *world) expect(want []string) {
	w.t.Helper()
	check(w.t, context.Cause(w.ctx))
	surplus := w.db.effects(w.t)
	delete(surplus, inFlight)

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, effect := range w.noted {
		surplus[effect]++
	}
	for _, effect := range want {
		surplus[effect]--
	}

	for _, effect := range slices.Sorted(maps.Keys(surplus)) {
		if n := surplus[effect]; n != 0 {
			w.t.Errorf("%+d against the model: %s", n, effect)
		}
	}
}

// neighbour returns the combination of the second service on the database.
func (w *world) neighbour() combination {
	c := maps.Clone(w.combination)
	c["wrapper"], c["queue"] = "none", "classic"
	if !w.has("neighbour=same-routing") {
		presets := dimensions["topics"]
		c["topics"] = presets[(slices.Index(presets, c["topics"])+1)%len(presets)]
	}
	return c
}
