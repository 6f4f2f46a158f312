package inbox

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// An attempt is one call of Do, DoBatch or InTx. It has one run, or several in a row, of which only the last can commit.
// The retry policy counts only the attempts that fail through their handler, see [Attempt].
type attempt struct {
	inbox  *Inbox
	plan   *plan
	caller context.Context // the argument of Do

	// claim has its key in stored form from step 1 on. A batch has only the consumer here, and InTx nothing.
	claim Claim
	// givenKey is the key as the caller gave it.
	givenKey string
	// keyless is true in DoUnclaimed.
	keyless bool
	// turn keeps other copies of the message waiting. Step 1 sets it.
	turn *turn

	// next is the argument of DoBefore, or nil.
	next predictor

	mode Mode
	// isolation is the level of each run, unless the consumer's level was raised.
	isolation sql.IsolationLevel
	// expectsHandler is set by ExpectHandler, in the attempt that has started a call.
	expectsHandler bool
	// hide is what a run that may have found its own claim asks of the next run.
	hide hideRequest
	// precautions are the locks that a run whose read was stale asks the next run to take earlier.
	precautions join.Precautions

	began    time.Time
	measured measures // of the latest run

	latest *run
	first  run // allocated with the attempt, since most attempts have one run
}

func (b *Inbox) newAttempt(ctx context.Context, c Claim) *attempt {
	return &attempt{inbox: b, plan: b.planOf(c.Consumer), caller: ctx, claim: withStoredLabels(c), givenKey: c.Key, began: time.Now()}
}

// withStoredLabels bounds the lane and the type of a claim.
func withStoredLabels(c Claim) Claim {
	c.Lane = wire.StoredLabel(c.Lane)
	c.Type = wire.StoredLabel(c.Type)
	return c
}

// newRun never reuses a run: goroutines of the SQL driver may still read an earlier one as their context.
func (a *attempt) newRun() *run {
	r := &a.first
	if earlier := a.latest; earlier != nil {
		r = new(run)
		r.tx.Repeated = earlier.tx.Repeated || earlier.tx.Repeats() // the store then takes no shortcuts
		if earlier.joined != nil {
			a.precautions = earlier.joined.Precautions()
		}
	}

	r.attempt = a
	a.latest = r
	a.measured = measures{}
	return r
}

// level returns the isolation level of the next run.
func (a *attempt) level() sql.IsolationLevel { return cmp.Or(a.plan.level.get(), a.isolation) }

// admit refuses an attempt that must not begin, and reads the consumer's mode.
func (a *attempt) admit() error {
	if err := a.refuseNesting(); err != nil {
		return err
	}
	return a.readMode()
}

// refuseNesting refuses a Do inside a transaction of the same inbox, whose effect would commit by itself.
func (a *attempt) refuseNesting() error {
	if outer := a.inbox.runIn(txn.From(a.caller)); outer != nil {
		return driver.ConfigErrorf("claim",
			"the context is already inside claim %s: write through its transaction instead", outer.claim)
	}
	return nil
}

// readMode returns an error if the consumer is not registered, is paused, or its row cannot be read.
func (a *attempt) readMode() (err error) {
	if !a.plan.registered {
		return driver.ConfigErrorf(fmt.Sprintf("consumer %q", a.claim.Consumer), "%w", ErrNotRegistered)
	}
	a.mode, err = a.inbox.mode(a.caller, a.claim.Consumer)
	return err
}

// normalizeKey gives the claim its key in stored form, and refuses a blank key.
func (a *attempt) normalizeKey() error {
	if isBlank(a.givenKey) {
		a.claim.Key = ""
		return noKey(a.claim)
	}

	a.claim.Key = StoredKey(a.givenKey)
	return nil
}

// waitForCopies returns nil when no other copy of the message runs in this process. The caller must then leave a.turn.
// After the longest allowed wait, it returns driver.ErrBusy.
func (a *attempt) waitForCopies() (err error) {
	lockWait := a.inbox.config.LockWait
	a.turn, err = a.inbox.copies.enter(a.caller, a.claim, cmp.Or(a.plan.claimWait, lockWait), lockWait)
	return err
}

func noKey(c Claim) error {
	return &Error{Op: "claim", Claim: c, Class: driver.Permanent, Err: ErrNoKey}
}
