package join

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/txn"
)

// remembered bounds memory: a refusal is kept until at least this many other goroutines had one.
const remembered = 1 << 14

// refusals has the number of each goroutine's last write that was refused for lack of a transaction.
var refusals struct {
	count atomic.Uint64

	mu            sync.Mutex
	recent, older map[string]uint64
	watchers      map[string]func() // by goroutine
}

// ErrIgnoredRefusal fails a run whose handler reports success after a refusal.
var ErrIgnoredRefusal = fmt.Errorf("the handler ignored that a statement or a publish was refused: %w", txn.ErrNoTransaction)

// ErrTestRefusal is the error with which a test kit fails a statement. It stands for a business answer that the handler
// does not expect, such as a violated foreign key. So a store that would commit after such an answer commits after it, too.
var ErrTestRefusal = errors.New("the test kit refused the statement")

// refusalWarning is a key of refusalWarnings.
type refusalWarning struct {
	log *slog.Logger
	op  string
}

var refusalWarnings once.Set[refusalWarning]

// RefuseWrite returns err, the reason why op cannot write in the caller's context. The run on this goroutine then fails
// even if its handler ignores err. There may be no such run, so log gets one warning for each op, which must be a
// constant. log defaults to slog.Default().
func RefuseWrite(log *slog.Logger, op string, err error) error {
	NoteRefusal()

	log = cmp.Or(log, slog.Default())
	if refusalWarnings.First(refusalWarning{log, op}) {
		secret.Logger(log).Warn("a write without its transaction was refused", "op", op, "err", err)
	}
	return err
}

// NoteRefusal is RefuseWrite without the warning.
func NoteRefusal() {
	id := txn.GoroutineID()
	refusals.mu.Lock()
	defer refusals.mu.Unlock()

	if refusals.recent == nil || len(refusals.recent) >= remembered {
		refusals.older, refusals.recent = refusals.recent, map[string]uint64{}
	}
	refusals.recent[id] = refusals.count.Add(1)
	if watcher := refusals.watchers[id]; watcher != nil {
		watcher()
	}
}

// WatchRefusals calls fn during each refusal on this goroutine, until stop is called. A test kit needs it because the
// refused context does not lead to the run. fn must not block, or call this package.
func WatchRefusals(fn func()) (stop func()) {
	id := txn.GoroutineID()
	refusals.mu.Lock()
	defer refusals.mu.Unlock()

	if refusals.watchers == nil {
		refusals.watchers = map[string]func(){}
	}
	refusals.watchers[id] = fn

	return func() {
		refusals.mu.Lock()
		defer refusals.mu.Unlock()
		delete(refusals.watchers, id)
	}
}

// RefusalMark returns the present moment, for RefusedSince.
func RefusalMark() uint64 { return refusals.count.Load() }

// RefusedSince reports whether the caller had a refusal after mark. It is one atomic load if no one had one.
func RefusedSince(mark uint64) bool {
	if RefusalMark() == mark {
		return false
	}

	id := txn.GoroutineID()
	refusals.mu.Lock()
	defer refusals.mu.Unlock()
	return max(refusals.recent[id], refusals.older[id]) > mark
}
