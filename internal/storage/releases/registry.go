package releases

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// maxAge is how long an instance relies on what it has read about the other releases. A type is often ignored for months
// before it gets a handler, so an outdated answer would lose its first messages. Therefore a new release waits this long
// between its registration and its first message. Without that pact, each ignored message would cost a query.
const maxAge = 250 * time.Millisecond

// Registry stores the handlers of this instance, and finds those of other releases. It is safe for concurrent use.
type Registry struct {
	recorder *history.Recorder
	isOutage func(error) bool

	mu     sync.Mutex
	queues map[string]Handlers // Set replaces the values, and never changes them

	changes    atomic.Int64 // counts the calls of Set
	registered atomic.Int64 // the changes that Register has finished with

	turn       chan struct{} // has a value while the database is asked, and guards the rest
	digest     string        // of the registered handlers
	lineage    []string      // of this instance
	others     []other
	validUntil time.Time // of others
}

// New returns a Registry without handlers. isOutage recognises the errors of an unavailable database.
func New(recorder *history.Recorder, isOutage func(error) bool) *Registry {
	return &Registry{
		recorder: recorder, isOutage: isOutage, queues: make(map[string]Handlers), turn: make(chan struct{}, 1),
	}
}

// Set replaces the handlers of a queue. Other instances see them after Register.
func (r *Registry) Set(queue string, handlers Handlers) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.queues[queue] = handlers
	r.changes.Add(1)
}

// Registered reports that Register has nothing to do.
func (r *Registry) Registered() bool { return r.registered.Load() == r.changes.Load() }

// Register stores the handlers if they have changed, and returns when all other instances would find them.
//
// If the database is unavailable or ctx ends, the next call tries again. Any other failure may last, and must not slow
// down each transaction, so it is returned once, and left to the heartbeats. A store without a history is no error.
func (r *Registry) Register(ctx context.Context) error {
	if r.takeTurn(ctx) != nil {
		return nil // ctx has ended
	}
	defer r.endTurn()
	if r.Registered() {
		return nil
	}

	changes := r.changes.Load()
	err := r.register(ctx)
	if err != nil && (ctx.Err() != nil || r.isOutage(err)) {
		return nil
	}

	r.registered.Store(changes)
	if errors.Is(err, history.ErrNoStore) {
		return nil
	}

	return err
}

func (r *Registry) register(ctx context.Context) error {
	r.mu.Lock()
	queues := maps.Clone(r.queues)
	r.mu.Unlock()
	r.digest = digestOf(queues)

	known, err := r.recorder.Releases(ctx, "")
	r.lineage = lineageOf(r.digest, decode(known))
	own := release{Queues: queues, Lineage: r.lineage}
	text, _ := json.Marshal(own) //nolint:errchkjson // it has only texts
	r.recorder.SetRelease(history.Release{Digest: r.digest, Handlers: text})
	if err != nil {
		return err
	}
	if err := r.recorder.WriteInstance(ctx); err != nil {
		return err
	}

	// An instance that this second read misses has not registered yet, so its first read finds this release. An
	// instance without a digest also counts: an older release may have started before the migration, and have cached
	// that it is alone.
	others, err := r.recorder.Releases(ctx, r.digest)
	if err != nil || len(others) == 0 {
		return err
	}

	return backoff.Sleep(ctx, maxAge)
}

// IsSuperseded reports whether this release has run before, and a newer one has started since. The lineage shows that only
// while the service has had an instance within the last 15 minutes. It needs no Register.
func (r *Registry) IsSuperseded(ctx context.Context) (bool, error) {
	r.mu.Lock()
	digest := digestOf(r.queues)
	r.mu.Unlock()

	known, err := r.recorder.Releases(ctx, "")
	if err != nil && !errors.Is(err, history.ErrNoStore) {
		return false, err
	}
	lineage := lineageOf(digest, decode(known))

	return lineage[len(lineage)-1] != digest, nil
}

// Find looks for another release that has a handler for one of the subjects which this release lacks, or which decodes
// into another Go type. Call it after Register, and outside of transactions, because it may need a connection.
func (r *Registry) Find(ctx context.Context, queue string, subjects []Subject) (Presence, error) {
	asked := time.Now()
	if err := r.takeTurn(ctx); err != nil {
		return Absent, err
	}
	defer r.endTurn()
	if r.validUntil.Before(asked) {
		if err := r.readOthers(ctx); err != nil {
			return Absent, err
		}
	}

	r.mu.Lock()
	own := r.queues[queue]
	r.mu.Unlock()

	found := Absent
	for _, o := range r.others {
		theirs := o.Queues[queue]
		differs := func(s Subject) bool { return theirs[s] != "" && theirs[s] != own[s] }
		if slices.ContainsFunc(subjects, differs) {
			isOlder := startedBefore(r.lineage, o.seen.Digest, r.digest)
			found = max(found, o.presence(isOlder))
		}
	}

	return found, nil
}

func (r *Registry) readOthers(ctx context.Context) error {
	began := time.Now()
	seen, err := r.recorder.Releases(ctx, r.digest)
	if err != nil && !errors.Is(err, history.ErrNoStore) {
		return err
	}

	r.others = decode(seen)
	r.validUntil = began.Add(maxAge)

	return nil
}

func (r *Registry) takeTurn(ctx context.Context) error {
	select {
	case r.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (r *Registry) endTurn() { <-r.turn }
