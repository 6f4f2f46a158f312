package settle

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// BatchMessages and batchBytes limit the size of a batch.
	BatchMessages = 250
	batchBytes    = 16 << 20
	// batchTries is how often a batch runs after transient errors before it is split.
	batchTries = 3
	// batchFew is the size up to which a failed batch is not split: its messages are done sooner alone, in parallel.
	batchFew = 8
	// batchAlone limits how many messages run alone at once. The size of the pool is a limit, too.
	batchAlone = 32
)

// Batcher settles the deliveries of one handler in batches. Deliveries that come while a batch runs are
// the next one, so there is no timer.
//
// A batch only ever succeeds. Every message that cannot be processed in one runs alone, in
// Delivery.Settle: so all rules for outcomes, retries and dead letters are there.
type Batcher[M Message] struct {
	// Partition names the messages that may share a batch. If it is nil, all do.
	Partition func(m M) string

	settler   *Settler
	handle    func(ctx context.Context, msgs []M, each []context.Context) error
	semaphore chan struct{} // see batchAlone

	mu      sync.Mutex
	waiting []*member[M]
	running bool
}

// member is a delivery that waits for its batch.
type member[M Message] struct {
	ctx        context.Context //nolint:containedctx // of the message
	in         *inbound.Delivery
	message    M
	claim      inbox.Claim
	keys       *keyalias.Keys // nil unless it has an alias, or its rule has several sources
	partition  string
	subject    string       // in the ledger of crashes; empty unless it is a suspect
	done       chan bool    // whether the batch has processed it
	ran        bool         // the handler got it in the last run
	blamed     bool         // see Delivery.blamed
	split      *inbox.Error // the handler ended the transaction of the batch
	retryAfter *inbox.Error // the handler returned inbox.RetryAfter for it
}

// NewBatcher returns a Batcher. handle gets the messages, and the context of each one in the transaction.
func NewBatcher[M Message](s *Settler, handle func(ctx context.Context, msgs []M, each []context.Context) error) *Batcher[M] {
	limit := batchAlone
	if n := s.config.Inbox.MaxConnections(); n > 0 {
		limit = min(limit, n)
	}
	return &Batcher[M]{settler: s, handle: handle, semaphore: make(chan struct{}, limit)}
}

// Settle is Delivery.Settle for a message that can be handled in a batch. It returns when the message is
// settled, so call it on a goroutine for each delivery.
func (b *Batcher[M]) Settle(ctx context.Context, consumer string, in *inbound.Delivery, m M) {
	done, w := b.process(ctx, consumer, in, m)
	if done {
		b.settler.Note(w.claim, m, recovery.Receipt{})
		if s := in.Settlement; s != nil {
			s.Batched.Store(true)
			s.Claimed.Store(!private.Of(b.settler.config.Inbox).Observes(consumer))
		}
		m.Settle(true)
		return
	}
	d := b.settler.Delivery(ctx, consumer, in, m, func(ctx context.Context) error {
		err := b.handle(ctx, []M{m}, []context.Context{ctx})
		if failures, _ := errors.AsType[inbox.Failures](err); failures[0] != nil {
			return failures[0]
		}
		return err
	})
	if w.split != nil { // something may have been committed, so it must not run again
		d.claim = w.split.Claim
		d.finish(d.apply(d.decide(inbox.Failed, w.split, true)))
		return
	}
	d.blamed, d.semaphore = w.blamed, b.semaphore
	if w.retryAfter == nil || !d.waitAfterBatch(w.retryAfter) {
		d.Settle()
	}
}

// process reports whether a batch has processed the message. A message that failed before, or that may
// become a dead letter, is not put into one.
func (b *Batcher[M]) process(ctx context.Context, consumer string, in *inbound.Delivery, m M) (done bool, w *member[M]) {
	w, queued := b.enqueue(ctx, consumer, in, m)
	if in.Batch != nil {
		in.Batch.Done()
	}
	return queued && <-w.done, w
}

func (b *Batcher[M]) enqueue(ctx context.Context, consumer string, in *inbound.Delivery, m M) (w *member[M], queued bool) {
	w = new(member[M])
	facts := wire.Before(m)
	if b.settler.breaker(consumer).paused() != nil || facts.Attempts > 0 || facts.Pending.Waits() || m.Register(ctx) != nil {
		return w, false // Delivery.Settle meets the error again
	}
	*w = member[M]{ctx: ctx, in: in, message: m, done: make(chan bool, 1)}
	if !b.describe(w, consumer) {
		return w, false // likewise
	}
	if b.settler.suspects(in, facts) {
		w.subject = subjectOf(consumer, w.claim.Key, m)
	}
	b.mu.Lock()
	b.waiting = append(b.waiting, w)
	if !b.running {
		b.running = true
		go b.run(in.Batch)
	}
	b.mu.Unlock()
	return w, true
}

// describe sets the claim and the partition of a member. ok is false if there is none, or if a func of the configuration panics.
func (b *Batcher[M]) describe(w *member[M], consumer string) (ok bool) {
	defer func() {
		if recover() != nil {
			ok = false
		}
	}()
	if b.settler.refusesTombstone(w.message) || alteredError(w.message) != nil {
		return false
	}

	found, err := b.settler.key(w.ctx, consumer, w.message)
	if err != nil {
		return false
	}
	w.claim.Consumer = consumer
	b.settler.label(&w.claim, w.in, w.message)
	w.claim, err = b.settler.claimOf(w.claim, found.Key, w.message)
	if err != nil {
		return false
	}

	w.keys = keyalias.KeysOf(found.Context(w.ctx), inbox.StoredKey(found.Key))
	if w.keys != nil {
		w.claim.Content = w.keys.Origin(w.keys.Key).Stamp(w.claim.Content)
	}
	if b.Partition != nil {
		w.partition = b.Partition(w.message)
	}
	return true
}

// run runs one batch after the other, until no message waits. A test can make the first one wait for its messages.
func (b *Batcher[M]) run(first *sync.WaitGroup) {
	if first != nil {
		first.Wait()
	}
	for batch := b.next(); len(batch) > 0; batch = b.next() {
		b.runBatch(b.withoutOldClaims(b.admitted(batch)))
	}
}

// admitted returns the members that a recovery lets run. The others wait alone.
func (b *Batcher[M]) admitted(batch []*member[M]) []*member[M] {
	if !b.settler.gate.On() {
		return batch
	}

	restore, err := b.settler.gate.Restore(batch[0].ctx)
	return slices.DeleteFunc(batch, func(w *member[M]) bool {
		waits := err != nil || !restore.Phase.Admits(isReplayed(w.message))
		if waits {
			w.done <- false
		}
		return waits
	})
}

// withoutOldClaims looks up the aliases of a batch, which DoBatch does not know. A member runs alone if it may have a claim.
func (b *Batcher[M]) withoutOldClaims(batch []*member[M]) []*member[M] {
	var aliased []*member[M]
	var keys []*keyalias.Keys
	for _, w := range batch {
		if w.keys != nil && w.keys.Alias != "" {
			aliased = append(aliased, w)
			keys = append(keys, w.keys)
		}
	}
	if len(aliased) == 0 {
		return batch
	}

	states, err := keyalias.LookupAll(batch[0].ctx, b.settler.config.Inbox.Lookup, batch[0].claim.Consumer, keys)
	for i, w := range aliased {
		if err == nil { // otherwise, Delivery.Settle meets the error again
			if record, _ := w.keys.Deciding(states[i]); !record.Found {
				continue
			}
		}
		batch = slices.DeleteFunc(batch, func(other *member[M]) bool { return other == w })
		w.done <- false
	}
	return batch
}

// next takes the oldest message, and those that may join it.
func (b *Batcher[M]) next() (batch []*member[M]) {
	b.mu.Lock()
	defer b.mu.Unlock()

	size := 0
	batch = make([]*member[M], 0, min(len(b.waiting), BatchMessages))
	b.waiting = slices.DeleteFunc(b.waiting, func(w *member[M]) bool {
		joins := len(batch) == 0 || len(batch) < BatchMessages && size < batchBytes && w.partition == batch[0].partition
		if joins {
			batch, size = append(batch, w), size+len(w.message.Body())
		}
		return joins
	})
	b.running = len(batch) > 0
	return batch
}
