package faults

import (
	"cmp"
	"context"
	"errors"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// story is what happens to the message in one run.
type story struct {
	cutAt   point     // the request that does not succeed
	covered *coverage // or it is the first one that this lacks

	fate   fate // of that request
	copies int  // that are delivered at once
	again  bool // the broker delivers the message again after a restart of the service
	fails  bool // the message is not delivered again
	silent bool // the other service gets a call, and its answer is lost

	gate *gate // in a race
	warm bool  // an undisturbed run that is not compared, so it needs no new instance
}

// result is what one run left.
type result struct {
	before   state // of a story in which the message fails
	state    state
	effects  [][]effect
	repeated *effect // a Counter got its key twice
	requests []*request
	cut      *request

	uncertain bool // an operator has to ask the other service, which is right if it promises nothing
	racing    bool // handlers of different messages run at once

	refused atomic.Pointer[site] // the first statement or publish whose context lacked the transaction

	mu      sync.Mutex
	err     error    // the message became a dead letter
	acked   *site    // where the handler acknowledged a message
	ignored *request // the handler reported success although this request failed
	failed  *failure // the first error that the handler got from its transaction

	skipped    *request // the handler returned Skip after this request failed
	sharedID   *finding // about the returned messages
	unanswered *content // what the handler returned with nil, although the answer to its call was lost

	reached []string  // the handlers of a service that ran
	ids     []*issued // that Topic.EventID gave
	pending []post    // the messages whose handler has returned service.NotYet
	cause   error     // the error that a failure handler has got
}

func newResult() *result { return &result{state: state{messages: &content{}}} }

// messages is the name under which returned messages are compared.
const messages = "the returned messages"

// run plays one story. Until there is a run to compare with, a message gets one delivery, so the story is repeated
// after a deadline: a busy machine can miss the short Timeout that the kit gives to calls.
func (b *bench) run(s story) (*result, error) {
	for try := 1; ; try++ {
		r, err := b.runOnce(s)
		if err != nil || b.calls == nil || b.clean != nil || try == tries || !errors.Is(r.err, context.DeadlineExceeded) {
			return r, err
		}
	}
}

func (b *bench) runOnce(s story) (*result, error) {
	ctx := b.t.Context()
	if err := b.database.reset(ctx); err != nil {
		return nil, err
	}
	for _, e := range b.effects {
		e.reset(b.wire)
	}
	if err := b.subject.prepare(s); err != nil {
		return nil, err
	}

	r := newResult()
	if s.fails {
		var err error
		if r.before, err = b.database.read(ctx); err != nil {
			return nil, err
		}
	}

	b.wire.arm(s, b.calls == nil) // the ledger of calls hides its own failures from the handler
	var group sync.WaitGroup
	for range max(1, s.copies) {
		group.Go(func() { b.subject.deliver(s, s.fails || b.clean == nil, r) })
	}
	group.Wait()
	r.requests, r.cut = b.wire.disarm()
	if s.again && r.err == nil {
		b.subject.redeliver(r)
	}

	return r, b.collect(r)
}

// collect adds what a run has left to its result.
func (b *bench) collect(r *result) error {
	ctx := b.t.Context()
	if errors.Is(r.err, calls.ErrUncertain) && b.clean != nil {
		r.uncertain, r.err = true, nil
	}
	for _, e := range b.effects {
		done, repeated := e.all()
		r.effects, r.repeated = append(r.effects, done), cmp.Or(r.repeated, repeated)
	}

	if b.clean == nil {
		if _, err := b.database.findTouched(ctx); err != nil {
			return err
		}
	}
	left, err := b.database.read(ctx)
	if err != nil {
		return err
	}
	left[messages] = r.state[messages]
	r.state = left
	b.subject.conclude(r, b.clean)

	return nil
}

// runToFault plays a story in which the message is delivered once. A run that fails before its fault, as after a
// timeout, has tested nothing, and is repeated.
func (b *bench) runToFault(s story) (*result, *finding) {
	for try := 1; ; try++ {
		r, err := b.run(s)
		switch {
		case err != nil:
			return nil, &finding{headline: err.Error()}
		case r.cut != nil || r.err == nil:
			return r, nil
		case try == tries:
			return nil, b.undisturbed(r)
		}
	}
}

const (
	// tries is how often a message that fails is delivered.
	tries = 5
	// waits limits the wait for another copy of the message.
	waits = 30 * time.Second
)

func (r *result) fails(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.err = err
}

// noteRefusal runs on the goroutine whose write is refused.
func (r *result) noteRefusal() {
	if at := here(); at.file != "" {
		r.refused.CompareAndSwap(nil, &at)
	}
}

// observe calls a handler, and notes how it behaves. produced returns its messages afterwards.
func (w *wire) observe(ctx context.Context, r *result, handler func(ctx context.Context) error, produced func() *content) error {
	defer w.label(ctx)()
	before := w.lost()
	gone := make(chan struct{})
	ctx, answered := w.listen(ctx, gone)
	watch := &watched{Context: ctx}

	w.returned.Store(false)
	err := call(watch, handler)
	w.returned.Store(true)
	close(gone)
	if !r.racing { // or it would wait for the other handler
		w.wait() // with the commit, so that a goroutine that still uses the transaction is seen
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		if err = answered(); err != nil {
			r.unanswered = produced()
		}
	}
	if err == nil { // if the commit is lost, the next delivery finds the claim, or calls the handler again
		r.state[messages] = produced()
	}
	if cut := w.lost(); cut != nil && cut != before && cut.claimed && cut.site.file != "" {
		switch skips := errors.Is(err, inbox.Skip); {
		case cut.writes("") && (err == nil || skips):
			r.ignored = cut
		case skips:
			r.skipped = cut
		}
	}

	watch.mu.Lock()
	defer watch.mu.Unlock()
	if r.failed == nil {
		r.failed = watch.failed
	}

	return err
}

// label marks this goroutine, and those that it starts, until the returned func is called.
func (w *wire) label(ctx context.Context) (remove func()) {
	pprof.SetGoroutineLabels(pprof.WithLabels(ctx, pprof.Labels(label, w.mark())))
	return func() { pprof.SetGoroutineLabels(context.Background()) }
}
