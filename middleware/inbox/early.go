package inbox

import (
	"bytes"
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A message needs three round trips: BEGIN with the claim, the handler's statement, and COMMIT. A consumer that handles one
// message at a time waits for each of them. So while it commits one message, it begins the transaction of the next one on a
// second connection, and inserts that message's claim. This is an early claim.
//
// An early claim is only a cache. The next message takes its whole usual path, and its run adopts the transaction if it would
// have begun the same one. Otherwise the transaction is rolled back. No error of an early claim is reported, because the run
// meets a real failure again. ADR 8 has the reasons for the conditions in this file, and in early_pace.go.

const (
	// earlyLife limits how long an early claim locks its key, how long a run waits for it, and how much of the run's Deadline
	// it can use up.
	earlyLife = 100 * time.Millisecond
	// earlyGrace is the time for the rollback of an early claim. Then its connection is closed.
	earlyGrace = time.Second
)

// predictor knows the message that waits behind a consumer's current message.
type predictor interface {
	// NextClaim returns the claim that Do will probably get next, and the Reading of its key.
	NextClaim(consumer string) (c Claim, key Reading, ok bool)
}

// DoBefore is Do for a message behind which another one may wait. next may be nil.
func (b privateInbox) DoBefore(ctx context.Context, c Claim, fn handler, next predictor) (Outcome, error) {
	a := b.newAttempt(ctx, c)
	if b.around == nil {
		a.next = next
	}
	return a.plan.do(a, fn)
}

// An earlyClaim is a run that has no handler yet. Its goroutine owns the run until another one receives from offer.
type earlyClaim struct {
	run *run
	// claim is the row that it inserts. record is set before the offer.
	claim  Claim
	record driver.Record

	offer chan struct{} // unbuffered
	ended chan struct{} // closed when the run was adopted or rolled back

	// life ends after earlyLife, or with withdraw. The run is then no longer offered.
	life     context.Context
	withdraw context.CancelFunc
	// abort cancels the run if it hangs, as on a frozen server.
	abort *time.Timer
}

// claimNextEarly begins an early claim, if that is safe and likely to pay. Call it just before the commit: at any earlier
// time, the next transaction's now() could be older than the writes of this handler.
func (r *run) claimNextEarly() {
	flow := &r.plan.flow
	isOneLoop := r.next != nil && flow.declared.Load() == 1
	if !isOneLoop || !flow.early.isDue(r.claimTook, r.measured.took) || !r.allowsEarlyClaim() {
		return
	}
	claim, ok := r.predict()
	if !ok {
		return
	}

	a := &attempt{inbox: r.inbox, plan: r.plan, caller: context.Background(), claim: claim, mode: r.mode, isolation: r.isolation}
	early := a.newRun()
	early.describeTx()
	early.tx.Early = true
	if early.tx.Isolation != r.tx.Isolation { // the consumer's level was raised
		return
	}
	early.slot, ok = r.inbox.slots.TakeIfFree(r.inbox.store.MaxOpen())
	if !ok {
		return
	}
	early.startDeadline()

	e := &earlyClaim{run: early, claim: claim, offer: make(chan struct{}), ended: make(chan struct{})}
	e.life, e.withdraw = context.WithTimeout(context.Background(), earlyLife)
	e.abort = time.AfterFunc(earlyLife+earlyGrace, early.cancel)
	flow.early.current.Store(e)
	go e.insertAndOffer()
}

// allowsEarlyClaim reports whether the next transaction may begin before this one has committed.
func (r *run) allowsEarlyClaim() bool {
	session, ok := r.session.(sqldb.EarlyClaimer)
	isOrdinary := r.mode == Enforce && r.tx.Outer == nil && r.caller.Err() == nil
	hasTime := r.inbox.config.Deadline >= 10*earlyLife

	return ok && isOrdinary && hasTime && session.AllowsEarlyClaim()
}

// predict returns the row that the next message's run would insert.
func (r *run) predict() (row Claim, ok bool) {
	row, key, ok := r.next.NextClaim(r.claim.Consumer)
	if !ok || isBlank(row.Key) || key.Alias != "" { // an alias is looked up before the transaction
		return row, false
	}

	row = withStoredLabels(row)
	row.Key = StoredKey(row.Key)
	if keys := keyalias.KeysOf(key.Context(context.Background()), row.Key); keys != nil {
		row = keys.Stamp(row)
	}
	return row, row.Key != r.claim.Key
}

// insertAndOffer offers only a claim that it has inserted. What it finds in an existing row can be outdated at the adoption.
func (e *earlyClaim) insertAndOffer() {
	defer close(e.ended)

	var err error
	e.record, err = e.run.beginWith(e.claim)
	if err == nil && e.record.New {
		select {
		case e.offer <- struct{}{}:
			return
		case <-e.life.Done():
		}
	}

	e.withdraw()
	e.run.release()
	e.abort.Stop()
}

// adoptEarlyRun returns the run of the consumer's early claim if that has the attempt's key, or else nil. Call it inside the
// gate, so that no other handler can run between the early BEGIN and this attempt's handler.
func (a *attempt) adoptEarlyRun() *run {
	e := a.plan.flow.early.current.Load()
	if e == nil {
		return nil
	}
	defer e.withdraw()

	isOrdinary := a.latest == nil && a.mode == Enforce && runOf(a.caller) == nil
	if !isOrdinary || a.claim.Key != e.claim.Key || e.life.Err() != nil {
		return nil
	}
	select {
	case <-e.offer:
	case <-e.life.Done():
		return nil
	case <-a.caller.Done():
		return nil
	}

	r := e.run
	if !e.abort.Stop() || r.tx.Isolation != a.level() {
		r.release()
		return nil
	}
	r.attempt = a
	r.early = e
	a.latest = r
	return r
}

// useEarlyClaim reports whether the run's open transaction has inserted exactly c. If not, it rolls that back.
func (r *run) useEarlyClaim(c Claim) bool {
	made := r.early.claim
	sameLabels := made.Consumer == c.Consumer && made.Key == c.Key && made.Lane == c.Lane && made.Type == c.Type
	if sameLabels && bytes.Equal(made.Fingerprint, c.Fingerprint) && bytes.Equal(made.Content, c.Content) {
		r.plan.flow.early.noteUse()
		return true
	}

	_ = r.endSession() // the store drops a broken connection
	r.tx.Early = false
	return false
}

// endEarlyClaims returns when the early claims of all consumers are rolled back.
func (b *Inbox) endEarlyClaims() {
	for _, l := range b.learned.Range {
		if e := l.(*learned).flow.early.current.Load(); e != nil { //nolint:forcetypeassert // see learnedOf
			e.withdraw()
			<-e.ended
		}
	}
}
