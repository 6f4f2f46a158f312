package inboxtest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// test is what one property has: a consumer and names that no other property uses.
type test struct {
	*testing.T
	s        *suite
	db       Database
	ctx      context.Context //nolint:containedctx // of the test
	id       int64
	consumer string
	box      *inbox.Inbox
}

// service owns all consumers of the suite.
const service = "inboxtest"

// open opens one more inbox, with the test's consumer registered.
func (h *test) open(c inbox.Config, maxConns int) *inbox.Inbox {
	h.Helper()
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Service == "" {
		c.Service = service
	}
	box := h.db.Open(h.T, c, maxConns)
	h.register(box, h.consumer)
	return box
}

func (h *test) register(box *inbox.Inbox, consumer string) {
	h.Helper()
	if err := box.Register(h.ctx, inbox.Consumer{Name: consumer}); err != nil {
		h.Fatalf("register %q: %v", consumer, err)
	}
}

// claim of a key for the test's consumer.
func (h *test) claim(key string) inbox.Claim { return inbox.Claim{Consumer: h.consumer, Key: key} }

// stored is the claim with its key as the table has it.
func stored(c inbox.Claim) inbox.Claim {
	c.Key = inbox.StoredKey(c.Key)
	return c
}

// effect is the name under which a handler writes. No other test has it.
func (h *test) effect(name string) string { return fmt.Sprintf("%d-%s", h.id, name) }

// write returns a handler that leaves one effect.
func (h *test) write(name string) func(ctx context.Context) error {
	return func(ctx context.Context) error { return h.db.Exec(ctx, h.insert(name)) }
}

func (h *test) insert(name string) string {
	return fmt.Sprintf("INSERT INTO inboxtest_effects (name, amount) VALUES ('%s', 1)", h.effect(name))
}

// fail is a statement that the database refuses.
func (h *test) fail(name string) string {
	return fmt.Sprintf("INSERT INTO inboxtest_effects (name, amount) VALUES ('%s', 0)", h.effect(name))
}

// effects fails the test unless the handlers have committed as many writes.
func (h *test) effects(name string, want int) {
	h.Helper()
	got, err := h.db.Count(h.ctx, fmt.Sprintf("SELECT count(*) FROM inboxtest_effects WHERE name = '%s'", h.effect(name)))
	if err != nil {
		h.Fatalf("count effects of %s: %v", name, err)
	}
	if got != want {
		h.Errorf("effects of %s: %d, want %d", name, got, want)
	}
}

// do is Do as callers run it: if another copy runs or the database undid the run, it tries again.
func (h *test) do(box *inbox.Inbox, c inbox.Claim, fn func(ctx context.Context) error) (inbox.Outcome, error) {
	for {
		out, err := box.Do(h.ctx, c, fn)
		if out != inbox.Later && inbox.ClassOf(err) != driver.Transient || h.ctx.Err() != nil {
			return out, err
		}
	}
}

// want fails the test unless Do has this outcome.
func (h *test) want(want inbox.Outcome, c inbox.Claim, fn func(ctx context.Context) error) {
	h.Helper()
	h.wantOn(h.box, want, c, fn)
}

func (h *test) wantOn(box *inbox.Inbox, want inbox.Outcome, c inbox.Claim, fn func(ctx context.Context) error) {
	h.Helper()
	out, err := h.do(box, c, fn)
	if out != want {
		h.Fatalf("do %s: %s (%v), want %s", c, out, err, want)
	}
	silent := want == inbox.Processed || want == inbox.Duplicate || want == inbox.Unclaimed
	if (err == nil) != silent {
		h.Fatalf("do %s: %s with error %v", c, out, err)
	}
}

// wantErr fails the test unless Do fails with the class, and with target if that is not nil.
func (h *test) wantErr(class driver.Class, target error, c inbox.Claim, fn func(ctx context.Context) error) {
	h.Helper()
	out, err := h.do(h.box, c, fn)
	h.checkErr(out, err, class, target)
}

func (h *test) checkErr(out inbox.Outcome, err error, class driver.Class, target error) {
	h.Helper()
	if out != inbox.Failed || err == nil || inbox.ClassOf(err) != class || target != nil && !errors.Is(err, target) {
		h.Fatalf("outcome %s, class %s, error %v; want failed, %s, %v", out, inbox.ClassOf(err), err, class, target)
	}
}

// record of a claim in the table.
func (h *test) record(c inbox.Claim) inbox.Record {
	h.Helper()
	records, err := h.box.Lookup(h.ctx, stored(c))
	if err != nil {
		h.Fatalf("look up %s: %v", c, err)
	}
	return records[0]
}

// absent fails the test if the claim is in the table.
func (h *test) absent(c inbox.Claim) {
	h.Helper()
	if h.record(c).Found {
		h.Errorf("claim %s is in the table", c)
	}
}

// never is a handler that must not be called.
func (h *test) never(context.Context) error {
	h.Error("the handler was called")
	return nil
}

// waiting returns when a session of the database waits for a lock.
func (h *test) waiting() {
	h.Helper()
	for tick := time.Tick(5 * time.Millisecond); h.db.Waiting != nil; <-tick {
		ok, err := h.db.Waiting(h.ctx)
		if err != nil {
			h.Fatalf("look for a session that waits: %v", err)
		}
		if ok {
			return
		}
	}
}

// result of a Do on another goroutine.
type result struct {
	out inbox.Outcome
	err error
}

// start runs fn on a goroutine of its own.
func start(fn func() (inbox.Outcome, error)) <-chan result {
	c := make(chan result, 1)
	go func() {
		var r result
		defer func() { c <- r }()
		r.out, r.err = fn()
	}()
	return c
}

// wait for a result.
func (h *test) wait(c <-chan result) result {
	h.Helper()
	select {
	case r := <-c:
		return r
	case <-h.ctx.Done():
		h.Fatal("a run did not end")
		return result{}
	}
}

// hold starts a run and returns when its handler has written. release lets the handler return err,
// in every run of it.
func (h *test) hold(box *inbox.Inbox, key string) (done <-chan result, release func(err error)) {
	h.Helper()
	inside, gate := make(chan struct{}, 1), make(chan struct{})
	var result error
	done = start(func() (inbox.Outcome, error) {
		return h.do(box, h.claim(key), func(ctx context.Context) error {
			if err := h.write(key)(ctx); err != nil {
				return err
			}
			select {
			case inside <- struct{}{}:
			default:
			}
			select {
			case <-gate:
				return result
			case <-h.ctx.Done():
				return h.ctx.Err()
			}
		})
	})
	select {
	case <-inside:
	case <-h.ctx.Done():
		h.Fatal("the first copy did not get its claim")
	}
	return done, func(err error) {
		result = err
		close(gate)
	}
}
