package inboxtest

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Config of a run.
type Config struct {
	// Database makes an empty database with the store's tables. Required.
	Database func(t *testing.T) Database
	// FailedStatementDooms: after a failed statement nothing may be committed, even if the handler
	// returns nil (PostgreSQL). Defaults to false: a failed statement undoes only itself.
	FailedStatementDooms bool
	// OneWriter: transactions take turns, so two handlers never run at once (SQLite). Defaults to
	// false.
	OneWriter bool
	// NoSQLTx: the handler's transaction is not a *sql.Tx. Defaults to false.
	NoSQLTx bool
	// Variant leaves out what does not depend on the store's settings. Set it if the suite runs
	// with the default settings, too. Defaults to false.
	Variant bool

	// Cannot has the properties that the store does not have, by the names of their tests, with the
	// reason. Its documentation must say the same. Defaults to none.
	Cannot map[string]string

	// Refused are statements that the handle must refuse, besides those that every database has.
	// Defaults to none.
	Refused []string
	// Unseen are statements that commit the transaction, and whose text does not show that to the
	// handle. Defaults to none.
	Unseen []string
	// Undoes are statements that fail and undo the whole transaction (OR ROLLBACK on SQLite).
	// Defaults to none.
	Undoes []string
	// UndoesItself: the database undoes the whole transaction after some errors, and commits nothing
	// that follows (MySQL, SQLite). A ROLLBACK that the handle does not see looks the same, so such a
	// run fails as any other. Defaults to false.
	UndoesItself bool
	// Leftovers are statements that change the session so that the next claim on it could go wrong:
	// search path, role, character set. Defaults to none.
	Leftovers []string
	// Deadlock is a statement that fails as the victim of a deadlock does. Defaults to "": it is not
	// tested.
	Deadlock string
	// NoReturning: the database has no INSERT ... RETURNING (MySQL). Defaults to false.
	NoReturning bool
	// Endless is a statement that runs for an hour. Defaults to "": it is not tested.
	Endless string
	// Earlier makes an expression that is as many seconds before the time in a column of the
	// store's tables. Defaults to nil: purges are not tested.
	Earlier func(column string, seconds int) string
}

// Database is one real database and the ways to it.
type Database struct {
	// Open opens an inbox on the database as another process would. It has a pool of its own, and
	// closes it at the end of the test. maxConns limits the pool; 0 leaves that to the store. One test
	// waits until a statement of a handler gives up a lock: let the server do that after a second.
	// Required.
	Open func(t *testing.T, c inbox.Config, maxConns int) *inbox.Inbox
	// Exec runs a statement in the transaction of the handler whose context it gets. Required.
	Exec func(ctx context.Context, statement string) error
	// Raw does the same past the handle, on the driver's own transaction or connection. Defaults
	// to nil: the store gives neither.
	Raw func(ctx context.Context, statement string) error
	// Prepared does the same as Exec with a statement that it prepares first. Defaults to nil: it
	// is not tested.
	Prepared func(ctx context.Context, statement string) error
	// Outside runs a statement outside of any claim, on another connection. Required.
	Outside func(ctx context.Context, statement string) error
	// Count runs a query for one number outside of any claim. Required.
	Count func(ctx context.Context, query string) (int, error)
	// Waiting reports whether a session of this database waits for a lock. Defaults to nil: tests
	// do not wait for that.
	Waiting func(ctx context.Context) (bool, error)
	// ErrLate is what the handle's error wraps after the handler returned. Required.
	ErrLate error
}

// property is one promise that every store keeps.
type property struct {
	name string
	fn   func(*test)
	skip func(Config) bool // nil: every store has it
}

// properties of every store and every variant of one.
var properties = []property{
	{"CopiesAtOnce", copiesAtOnce, nil},
	{"PoolOfOne", poolOfOne, nil},
	{"WaitingCopies", waitingCopies, nil},
	{"HeldTooLongIsLater", heldTooLongIsLater, nil},
	{"OtherKeysDoNotWait", otherKeysDoNotWait, oneWriter},
	{"IgnoredLockWait", ignoredLockWait, oneWriter},
	{"Storm", aStorm, nil},

	{"KeysAreBytes", keysAreBytes, nil},
	{"BlankKeys", blankKeys, nil},
	{"ConsumerNames", consumerNames, nil},

	{"Fingerprints", fingerprints, nil},
	{"ErrorsOfHandlers", errorsOfHandlers, nil},
	{"PanicAndGoexit", panicAndGoexit, nil},
	{"Unclaimed", unclaimed, nil},
	{"Already", already, nil},
	{"Observe", observe, nil},
	{"Lookup", lookup, nil},
	{"LeftoverSettings", leftoverSettings, func(c Config) bool { return len(c.Leftovers) == 0 }},

	{"CancelledBefore", cancelledBefore, nil},
	{"CancelledWhileWaiting", cancelledWhileWaiting, nil},
	{"CancelledInHandler", cancelledInHandler, nil},
	{"CancelledAtCommit", cancelledAtCommit, nil},
	{"DeadlineInHandler", deadlineInHandler, nil},
	{"DeadlineEndsEveryStatement", deadlineEndsEveryStatement, func(c Config) bool { return c.Endless == "" }},

	{"Refusals", refusals, nil},
	{"Savepoints", savepoints, nil},
	{"IgnoredErrors", ignoredErrors, nil},
	{"SkipAfterAFailure", skipAfterAFailure, nil},
	{"SkipAfterAViolation", skipAfterAViolation, func(c Config) bool { return !c.FailedStatementDooms }},
	{"ResultsLeftOpen", resultsLeftOpen, func(c Config) bool { return c.NoSQLTx || c.NoReturning }},
	{"DatabaseUndoes", databaseUndoes, func(c Config) bool { return len(c.Undoes) == 0 }},
	{"LateUse", lateUse, nil},
	{"LateGoroutine", lateGoroutine, nil},
	{"OutsideOfAClaim", outsideOfAClaim, nil},
	{"ClaimInsideAClaim", claimInsideAClaim, nil},
	{"HandlerEndsTheTransaction", handlerEndsTheTransaction, nil},
	{"RawTransactionWorks", rawTransactionWorks, nil},

	{"Batches", batches, nil},
	{"BatchFails", batchFails, nil},
	{"BatchMeetsAHeldClaim", batchMeetsAHeldClaim, oneWriter},
	{"BatchWaitsForRows", batchWaitsForRows, oneWriter},
	{"HungInstance", hungInstance, oneWriter},
	{"BatchEndsTheTransaction", batchEndsTheTransaction, nil},
	{"BatchStorm", batchStorm, nil},
}

// operations are the properties of what operators do, and of the engine beside the store.
var operations = []property{
	{"UnusedTransactionIsReported", unusedTransactionIsReported, nil},
	{"HookThatPanics", hookThatPanics, nil},
	{"Registration", registration, nil},
	{"RegistrationAtOnce", registrationAtOnce, nil},
	{"RegistryIsRead", registryIsRead, nil},
	{"Processes", processes, nil},
	{"ClaimsOfAKey", claimsOfAKey, nil},
	{"Stats", stats, nil},
	{"Forgetting", forgetting, nil},
	{"Changes", changes, nil},
	{"Pausing", pausing, nil},
	{"StaleChanges", staleChanges, nil},
	{"Renaming", renaming, nil},
	{"PurgeDeletesWhatIsOld", purgeDeletesWhatIsOld, cannotAge},
	{"PurgeKeepsWhatMustStay", purgeKeepsWhatMustStay, cannotAge},
	{"PurgeSparesNewClaims", purgeSparesNewClaims, cannotAge},
	{"LookupsDuringAPurge", lookupsDuringAPurge, cannotAge},
	{"PurgesAtOnce", purgesAtOnce, cannotAge},
	{"PurgeBesideHandlers", purgeBesideHandlers, func(c Config) bool { return cannotAge(c) || oneWriter(c) }},
	{"PurgeIsCancelled", purgeIsCancelled, cannotAge},
	{"PurgePacesItself", purgePacesItself, cannotAge},
	{"PurgeLimits", purgeLimits, cannotAge},
}

func oneWriter(c Config) bool { return c.OneWriter }

func cannotAge(c Config) bool { return c.Earlier == nil }

// patience limits every single test.
const patience = time.Minute

// Run runs the suite.
func Run(t *testing.T, c Config) {
	t.Helper()
	for name := range c.Cannot {
		if !slices.ContainsFunc(slices.Concat(properties, operations), func(p property) bool { return p.name == name }) {
			t.Errorf("Cannot: there is no test %q", name)
		}
	}
	s := newSuite(t, c)
	box := s.db.Open(t, inbox.Config{Service: service, Logger: slog.New(slog.DiscardHandler)}, 0)
	run := func(ps []property) {
		for _, p := range ps {
			if p.skip == nil || !p.skip(c) {
				t.Run(p.name, func(t *testing.T) {
					if why, ok := c.Cannot[p.name]; ok {
						t.Skipf("the store cannot do this: %s", why)
					}
					h := s.test(t)
					h.box = box
					h.register(box, h.consumer)
					p.fn(h)
				})
			}
		}
	}
	run(properties)
	if !c.Variant {
		run(operations)
	}
}

// suite is one database with the table that handlers write to.
type suite struct {
	c  Config
	db Database
	n  atomic.Int64
}

func newSuite(t *testing.T, c Config) *suite {
	t.Helper()
	s := &suite{c: c, db: c.Database(t)}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := s.db.Outside(ctx, "CREATE TABLE inboxtest_effects (name VARCHAR(250) NOT NULL, amount INTEGER NOT NULL CHECK (amount > 0))"); err != nil {
		t.Fatalf("create the table of effects: %v", err)
	}
	return s
}

func (s *suite) test(t *testing.T) *test {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	id := s.n.Add(1)
	return &test{T: t, s: s, db: s.db, ctx: ctx, id: id, consumer: fmt.Sprintf("consumer-%d", id)}
}
