package settle

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/backoff"
	"github.com/sekali-mq/sekali/internal/identity"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/internal/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// BatchMessages is the largest number of messages in a batch. It also ends with so many bytes.
	BatchMessages = 250
	batchBytes    = 16 << 20
	// batchTries: the database may undo the transaction of a batch so often before the batch is split.
	batchTries = 3
	// batchFew messages run alone if their batch fails: side by side, they are done sooner.
	batchFew = 8
	// batchAlone messages run alone at once, or as many as the pool has connections.
	batchAlone = 32
)

// Batcher settles the deliveries of one handler in batches. Deliveries that come while a batch runs are
// the next one, so there is no timer.
//
// A batch only ever succeeds. Every message that cannot be processed in one runs alone, in
// Delivery.Settle: so all rules for outcomes, retries and dead letters are there.
type Batcher[M Message] struct {
	settler *Settler
	handle  func(ctx context.Context, msgs []M, each []context.Context) error
	turns   chan struct{} // of messages that run alone

	mu      sync.Mutex
	waiting []*member[M]
	running bool
}

// member is a delivery that waits for its batch.
type member[M Message] struct {
	ctx     context.Context //nolint:containedctx // of the message
	message M
	claim   inbox.Claim
	done    chan bool    // whether the batch has processed it
	ran     bool         // the handler got it in the last run
	named   bool         // see delivery
	split   *inbox.Error // the handler ended the transaction of the batch
	asked   *inbox.Error // the handler returned inbox.RetryAfter for it
}

// NewBatcher returns a Batcher. handle gets the messages, and the context of each one in the transaction.
func NewBatcher[M Message](s *Settler, handle func(ctx context.Context, msgs []M, each []context.Context) error) *Batcher[M] {
	turns := batchAlone
	if n := s.config.Inbox.MaxConnections(); n > 0 {
		turns = min(turns, n)
	}
	return &Batcher[M]{settler: s, handle: handle, turns: make(chan struct{}, turns)}
}

// Settle is Delivery.Settle for a message that can be handled in a batch. It returns when the message is
// settled, so call it on a goroutine for each delivery.
func (b *Batcher[M]) Settle(ctx context.Context, consumer string, m M) {
	done, w := b.process(ctx, consumer, m)
	if done {
		m.Settle(true)
		return
	}
	d := b.settler.Delivery(ctx, consumer, m, func(ctx context.Context) error {
		err := b.handle(ctx, []M{m}, []context.Context{ctx})
		if failures, _ := errors.AsType[inbox.Failures](err); failures[0] != nil {
			return failures[0]
		}
		return err
	})
	if w.split != nil { // something may have been committed, so it must not run again
		d.claim = w.split.Claim
		m.Settle(d.carryOut(d.decide(inbox.Failed, w.split, true)))
		return
	}
	d.named, d.turns = w.named, b.turns
	if w.asked == nil || !d.waitAfterBatch(w.asked) {
		d.Settle()
	}
}

// process reports whether a batch has processed the message. A message that failed before, or that may
// become a dead letter, is not put into one.
func (b *Batcher[M]) process(ctx context.Context, consumer string, m M) (done bool, w *member[M]) {
	w = new(member[M])
	if b.settler.gate(consumer).closed() != nil || letter.Before(m).Attempts > 0 || m.Register(ctx) != nil {
		return false, w // alone, it meets the error again
	}
	claim, ok := b.claim(ctx, consumer, m)
	if !ok {
		return false, w // likewise
	}
	w = &member[M]{ctx: ctx, message: m, claim: claim, done: make(chan bool, 1)}
	b.mu.Lock()
	b.waiting = append(b.waiting, w)
	if !b.running {
		b.running = true
		go b.run()
	}
	b.mu.Unlock()
	return <-w.done, w
}

// claim returns the claim of a message. ok is false if there is none, or if a func of the configuration panics.
func (b *Batcher[M]) claim(ctx context.Context, consumer string, m M) (c inbox.Claim, ok bool) {
	defer func() {
		if recover() != nil {
			ok = false
		}
	}()
	found, err := b.settler.key(ctx, consumer, m)
	key := found.Key
	if err != nil || found.Alias != "" { // two keys are claimed alone
		return c, false
	}

	c = claimOf(consumer, key, m)
	if p := identity.KeysOf(found.Context(ctx), inbox.StoredKey(key)); p != nil {
		c.Content = p.Origin(p.Key).Stamp(c.Content)
	}
	return c, true
}

// run runs one batch after the other, until no message waits.
func (b *Batcher[M]) run() {
	for batch := b.next(); len(batch) > 0; batch = b.next() {
		b.together(batch)
	}
}

func (b *Batcher[M]) next() (batch []*member[M]) {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := 0
	for size := 0; n < min(len(b.waiting), BatchMessages) && size < batchBytes; n++ {
		size += len(b.waiting[n].message.Body())
	}
	batch = slices.Clone(b.waiting[:n])
	b.waiting = slices.Delete(b.waiting, 0, n) // and forget their bodies
	b.running = n > 0
	return batch
}

// together processes a batch. If the handler fails, it looks for the messages that are the cause by
// running smaller batches. Those that the handler names wait until it is known whether others succeed.
// clean reports that one transaction processed the whole batch.
func (b *Batcher[M]) together(batch []*member[M]) (clean bool) {
	var named []*member[M]
	succeeded, all := false, len(batch)
	defer func() {
		for _, w := range named {
			w.named = succeeded
			w.done <- false
		}
	}()
	waits := backoff.New(retryFirst, retryLimit)
	for try := 1; len(batch) > 0; try++ {
		done, failures, err := b.try(batch)
		e, _ := errors.AsType[*inbox.Error](err)
		again := e != nil && e.Claimed && (e.Class == driver.Transient || e.Class == driver.Plain || e.Class == driver.Permanent)
		if again && noteWaits(batch, failures, e) {
			again = false
		}
		switch {
		case !again || len(batch) <= batchFew:
			// Processed, or each message has to run alone.
			succeeded = slices.Contains(done, true)
			for i, w := range batch {
				if w.ran && errors.Is(err, inbox.ErrSplit) {
					w.split = &inbox.Error{Op: "claim", Claim: w.claim, Class: driver.Permanent, Err: e.Err}
				}
				w.done <- done[i]
			}
			return err == nil && len(batch) == all
		case len(failures) > 0:
			rest := batch[:0:0]
			for i, w := range batch {
				if failures[i] == nil {
					rest = append(rest, w)
				} else {
					named = append(named, w)
				}
			}
			batch, try = rest, 0
		case e.Class == driver.Transient && try < batchTries:
			_ = backoff.Sleep(batch[0].ctx, waits.Next())
		default:
			b.settler.config.Logger.Debug("a batch failed, so its messages run in smaller ones", "consumer", batch[0].claim.Consumer, "messages", len(batch), "err", e.Err)
			batch, try = b.search(batch), 0
		}
	}
	return false
}

// search processes a batch that has failed, a third at a time, and returns what is left after the first failure. While
// the parts succeed, the rest must fail, so it is not run. Thirds roll back half as many messages as halves would.
func (b *Batcher[M]) search(batch []*member[M]) (rest []*member[M]) {
	for clean := true; clean && len(batch) > batchFew; {
		n := max(len(batch)/3, batchFew)
		clean, batch = b.together(batch[:n]), batch[n:]
	}
	return batch
}

// noteWaits marks the members for which the handler returned inbox.RetryAfter. It reports whether that was for the
// whole batch.
func noteWaits[M Message](batch []*member[M], failures inbox.Failures, e *inbox.Error) (whole bool) {
	for i, w := range batch {
		err := failures[i]
		if len(failures) == 0 && w.ran && e.Class == driver.Plain {
			err = e.Err
		}

		if _, wanted := inbox.RetryDelay(err); wanted && inbox.ClassOf(err) == driver.Plain {
			w.asked = &inbox.Error{Op: e.Op, Claim: w.claim, Class: driver.Plain, Claimed: true, Err: err}
			whole = len(failures) == 0
		}
	}
	return whole
}

// try runs a batch once. failures has the messages that the handler named, by their index in the batch.
func (b *Batcher[M]) try(batch []*member[M]) (done []bool, failures inbox.Failures, err error) {
	claims := make([]inbox.Claim, len(batch))
	for i, w := range batch {
		claims[i], w.ran = w.claim, false
	}
	done, err = make([]bool, len(batch)), &inbox.Error{Op: "handle", Claim: inbox.Claim{Consumer: claims[0].Consumer}, Claimed: true, Err: errLeft}
	ended := make(chan struct{})
	go func() { // which the handler may leave
		defer close(ended)
		defer func() {
			if v := recover(); v != nil {
				err = &inbox.Error{Op: "handle", Claim: inbox.Claim{Consumer: claims[0].Consumer}, Claimed: true, Err: fmt.Errorf("handler panicked: %v", v)}
			}
		}()
		done, err = b.settler.config.Inbox.DoBatch(noValues{batch[0].ctx}, claims[0].Consumer, claims, func(ctx context.Context, claimed []int) error {
			msgs, each := make([]M, len(claimed)), make([]context.Context, len(claimed))
			for n, i := range claimed {
				batch[i].ran = true
				msgs[n], each[n] = batch[i].message, &inBatch{ctx, batch[i].ctx, claims[i]}
				txn.Handling(each[n])
			}
			defer context.AfterFunc(ctx, func() { b.late(ended, claims[0].Consumer) })()
			err := b.handle(ctx, msgs, each)
			named, _ := errors.AsType[inbox.Failures](err)
			failures = make(inbox.Failures, len(named))
			for n, err := range named {
				if n >= 0 && n < len(claimed) && err != nil {
					failures[claimed[n]] = err
				}
			}
			return err
		})
	}()
	<-ended
	if slices.Contains(done, true) {
		b.settler.gate(claims[0].Consumer).succeeded(true)
	}
	return done, failures, err
}

// late tells operators about a handler that does not return although its context has ended.
func (b *Batcher[M]) late(ended <-chan struct{}, consumer string) {
	select {
	case <-ended:
	case <-time.After(time.Second):
		b.settler.config.Logger.Error("the handler of a batch does not return although its context has ended, so no other batch of the queue runs: restart the process, and pass the context to every call of the handler", "consumer", consumer)
	}
}

// inBatch is the context of one message in the transaction of its batch.
type inBatch struct {
	context.Context //nolint:containedctx // of the batch

	own   context.Context //nolint:containedctx // of the message, for its values
	claim inbox.Claim
}

// Value implements context.Context.
func (c *inBatch) Value(key any) any {
	if key == (txn.ClaimKey{}) {
		claim := c.claim
		claim.Key = inbox.StoredKey(claim.Key)
		return claim
	}
	if v := c.Context.Value(key); v != nil {
		return v
	}
	return c.own.Value(key)
}

// noValues is the context of a batch: what belongs to its first message must not reach the others.
type noValues struct{ context.Context }

func (noValues) Value(any) any { return nil }
