package sekalitest

import (
	"cmp"
	"context"
	"errors"
	"runtime/pprof"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/txn"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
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

	mu      sync.Mutex
	err     error    // the message became a dead letter
	acked   *site    // where the handler acknowledged a message
	ignored *request // the handler reported success although this request failed
	failed  *failure // the first error that the handler got from its transaction

	skipped    *request // the handler returned Skip after this request failed
	sharedID   *finding // about the returned messages
	unanswered *content // what the handler returned with nil, although the answer to its call was lost
}

// messages is the name under which returned messages are compared.
const messages = "the returned messages"

// run plays one story.
func (b *bench[DB, M]) run(s story) (*result, error) {
	ctx := b.t.Context()
	if err := b.database.reset(ctx); err != nil {
		return nil, err
	}
	for _, e := range b.effects {
		e.reset(b.wire)
	}
	handler, restarted := b.started(), b.started()
	if handler == nil {
		return nil, errors.New("the handler is nil")
	}
	r := &result{state: state{messages: &content{}}}
	if s.fails {
		var err error
		if r.before, err = b.database.read(ctx); err != nil {
			return nil, err
		}
	}
	b.wire.arm(s, b.calls == nil) // the ledger of calls hides its own failures from the handler
	if b.calls != nil {
		b.calls.found = nil
	}
	next := handler
	if s.fate == loseAnswer { // it was the service that died
		next = restarted
	}
	var group sync.WaitGroup
	for range max(1, s.copies) {
		group.Go(func() { b.deliver(s, handler, next, b.msgs, r) })
	}
	group.Wait()
	r.requests, r.cut = b.wire.disarm()
	if s.again && r.err == nil {
		again := slices.Clone(b.msgs)
		for i := range again {
			again[i].msg = sentAgain(again[i].msg)
		}
		b.deliver(story{}, restarted, restarted, again, r)
	}
	if b.calls != nil && b.calls.found != nil {
		r.state[messages] = returned(b.calls.found)
	}
	if errors.Is(r.err, calls.ErrUncertain) && b.clean != nil {
		r.uncertain, r.err, r.state[messages] = true, nil, b.clean.state[messages]
	}
	for _, e := range b.effects {
		done, repeated := e.all()
		r.effects, r.repeated = append(r.effects, done), cmp.Or(r.repeated, repeated)
	}
	if b.clean == nil {
		if _, err := b.database.findTouched(ctx); err != nil {
			return nil, err
		}
	}
	left, err := b.database.read(ctx)
	if err != nil {
		return nil, err
	}
	left[messages] = r.state[messages]
	r.state = left
	return r, nil
}

// runToFault plays a story in which the message is delivered once. A run that fails before its fault, as after a
// timeout, has tested nothing, and is repeated.
func (b *bench[DB, M]) runToFault(s story) (*result, *finding) {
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

// started makes a handler. The goroutines that it starts are known as its own.
func (b *bench[DB, M]) started() function[M] {
	defer b.wire.label(context.Background())()
	return b.start()
}

const (
	// tries is how often a message that fails is delivered.
	tries = 5
	// waits limits the wait for another copy of the message.
	waits = 30 * time.Second
)

// deliver delivers the messages until they are settled, or only once. If the handler fails, next gets them. A
// batch that fails comes again as a batch after a restart. Otherwise, each of its messages comes alone.
func (b *bench[DB, M]) deliver(s story, handler, next function[M], msgs []parcel, r *result) {
	once := s.fails || b.clean == nil
	for try := 1; len(msgs) > 1 && (try == 1 || s.fate == loseAnswer && try <= tries); try++ {
		left, called, err := b.together(handler, msgs, r)
		if err == nil {
			msgs = left
			break
		}
		if called {
			handler = next
		}
		if once {
			r.fails(err)
			return
		}
	}
	for _, p := range msgs {
		b.alone(handler, next, p, r, once)
	}
}

// together delivers a batch once. left are the messages that are not settled.
func (b *bench[DB, M]) together(handler function[M], msgs []parcel, r *result) (left []parcel, called bool, err error) {
	claims := make([]inbox.Claim, len(msgs))
	for i, p := range msgs {
		claims[i] = inbox.Claim{Consumer: consumer, Key: p.key}
	}
	done, err := b.box.DoBatch(b.t.Context(), consumer, claims, func(ctx context.Context, claimed []int) error {
		called = true
		part := make([]parcel, len(claimed))
		for i, index := range claimed {
			part[i] = msgs[index]
		}
		return b.handle(ctx, handler, part, false, r)
	})
	for i, p := range msgs {
		if !done[i] {
			left = append(left, p)
		}
	}
	return left, called, err
}

// alone delivers one message until it is settled, or only once.
func (b *bench[DB, M]) alone(handler, next function[M], p parcel, r *result, once bool) {
	box := b.box
	if b.calls != nil {
		box = b.calls.box
	}
	attempt := 1 // of the handler: it does not count if the message does not come that far
	for try, start := 1, time.Now(); ; {
		called := false
		out, err := box.Do(inbox.WithAttempt(b.t.Context(), attempt), inbox.Claim{Consumer: consumer, Key: p.key}, func(ctx context.Context) error {
			called = true
			return b.handle(ctx, handler, []parcel{p}, attempt > 1, r)
		})
		switch {
		case err == nil:
			return
		case out == inbox.Later && time.Since(start) < waits: // another copy is at work
			time.Sleep(10 * time.Millisecond)
			continue
		case try == tries, once, inbox.ClassOf(err) == driver.Permanent:
			r.fails(err)
			return
		}
		if called {
			attempt, handler = attempt+1, next
		}
		try++
		time.Sleep(time.Millisecond) // the server may still end the lost transaction
	}
}

func (r *result) fails(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.err = err
}

// handle calls the handler in a transaction, and notes how it behaves.
func (b *bench[DB, M]) handle(ctx context.Context, handler function[M], msgs []parcel, redelivered bool, r *result) error {
	defer b.wire.label(ctx)()
	before := b.wire.lost()
	ctx, answered := b.wire.listen(ctx)
	w, acks := &watched{Context: ctx}, &acks{}
	received, each := make([]any, len(msgs)), make([]context.Context, 0, len(msgs))
	for i, p := range msgs {
		each = append(each, own(w, p.key))
		received[i] = receive(each[i], p.msg, acks, redelivered)
	}
	b.wire.returned.Store(false)
	produced, err := call(w, handler, join[M](received), each)
	b.wire.returned.Store(true)
	b.wire.wait() // with the commit, so that a goroutine that still uses the transaction is seen

	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		if err = answered(); err != nil {
			r.unanswered = returned(produced)
		}
	}
	for _, msg := range received {
		acks.look(msg)
	}
	if acks.by != nil {
		r.acked = acks.by
	}
	if err == nil { // if the commit is lost, the next delivery finds the claim, or calls the handler again
		r.state[messages] = returned(produced)
		r.sharedID = sharedEventID(msgs, produced)
	}
	if cut := b.wire.lost(); cut != nil && cut != before && cut.claimed && cut.site.file != "" {
		switch skips := errors.Is(err, inbox.Skip); {
		case cut.writes("") && (err == nil || skips):
			r.ignored = cut
		case skips:
			r.skipped = cut
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if r.failed == nil {
		r.failed = w.failed
	}
	return err
}

// own returns the context of one message. That of a batch has a claim without a key.
func own(ctx context.Context, key string) context.Context {
	claim, ok := inbox.Current(ctx)
	if !ok { // a call
		return ctx
	}
	claim.Key = inbox.StoredKey(key)
	return context.WithValue(ctx, txn.ClaimKey{}, claim)
}

// label marks this goroutine, and those that it starts, until the returned func is called.
func (w *wire) label(ctx context.Context) (remove func()) {
	pprof.SetGoroutineLabels(pprof.WithLabels(ctx, pprof.Labels(label, w.mark())))
	return func() { pprof.SetGoroutineLabels(context.Background()) }
}
