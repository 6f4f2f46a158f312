package inbox

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Failures is what the handler of a batch can return to name the messages that fail, by their index.
// The others run again without them. If no message has an error, the batch has succeeded.
type Failures map[int]error //nolint:errname // it is a list of errors

// Error has the errors of all messages.
func (f Failures) Error() string {
	return fmt.Sprintf("%d messages of the batch fail: %v", len(f), map[int]error(f))
}

// Unwrap returns the errors of all messages.
func (f Failures) Unwrap() []error { return slices.Collect(maps.Values(f)) }

// succeeded reports whether err is a Failures without an error: a handler may always return the one that
// it has made.
func succeeded(err error) bool {
	f, ok := err.(Failures) //nolint:errorlint // an error around it is one
	return ok && !slices.ContainsFunc(f.Unwrap(), func(err error) bool { return err != nil })
}

// part is one claim of a batch.
type part struct {
	index  int
	turn   *turn
	record driver.Record
}

// DoBatch is Do for many messages of one consumer. It calls fn once, in one transaction with all claims
// that are new; claimed has their indexes in cs. done reports which messages are finished, and may be
// acknowledged. If err is not nil, there are none.
//
// All others must go to Do, one by one: duplicates, conflicts, messages without a key, second copies of
// a message, and those that another transaction is handling. After an error, too, you can call Do for
// each message. In mode Observe, with Config.Already, and for handlers that make calls, that is every message.
//
// On PostgreSQL, batches of one consumer take turns, also those of other instances. The server ends a batch whose
// instance hangs for longer than Config.LockWait.
//
// A batch waits for a claim that another transaction holds for 100 ms on PostgreSQL, 1 s on MariaDB, and LockWait on MySQL.
func (b *Inbox) DoBatch(ctx context.Context, consumer string, cs []Claim, fn func(ctx context.Context, claimed []int) error) (done []bool, err error) {
	var first string
	if len(cs) > 0 {
		first = cs[0].Key
	}
	work := b.stalls.meter(consumer).Start(first, time.Now())
	defer func() { work.End(progress(slices.Contains(done, true), err)) }()

	done = make([]bool, len(cs))
	r := &run{caller: ctx, unclaimed: true, inbox: b, claim: Claim{Consumer: consumer}, began: time.Now()}
	if err := r.enter(); err != nil {
		_, err = r.notBegun(err)
		return done, err
	}
	if r.mode == Observe || b.config.Already != nil || b.config.Tenant != nil || b.around != nil {
		return done, nil
	}
	defer func() {
		for _, p := range r.batch {
			b.copies.leave(p.record.Claim, p.turn)
		}
	}()
	r.batch = make([]part, 0, len(cs))
	for i, c := range cs {
		if !isBlank(c.Key) {
			r.join(i, Claim{Consumer: consumer, Key: StoredKey(c.Key), Fingerprint: c.Fingerprint, Content: c.Content})
		}
	}
	if len(r.batch) == 0 {
		return done, nil
	}
	slices.SortFunc(r.batch, func(a, b part) int { return cmp.Compare(a.record.Claim.Key, b.record.Claim.Key) })
	handle := func(ctx context.Context) error {
		claimed := make([]int, 0, len(r.batch))
		for _, p := range r.batch {
			if p.record.New {
				claimed = append(claimed, p.index)
			}
		}
		if len(claimed) == 0 {
			return Skip // and roll back
		}
		slices.Sort(claimed)
		return fn(ctx, claimed)
	}
	out, err := r.transaction(handle)
	for r.mustRepeat(err) {
		parts := r.batch
		r = r.again()
		for _, p := range parts {
			r.batch = append(r.batch, part{p.index, p.turn, driver.Record{Claim: p.record.Claim}})
		}
		out, err = r.transaction(handle)
	}
	for _, p := range r.batch {
		if out == Processed && p.record.New {
			done[p.index] = true
			r.claim = p.record.Claim
			r.report(out, nil)
		}
	}
	return done, err
}

// join adds a claim to the batch, unless another copy of the message runs in this process.
func (r *run) join(index int, c Claim) {
	t, err := r.inbox.copies.enter(r.caller, c, 0, 0)
	if err == nil && t.split != nil { // Do marks it first
		r.inbox.copies.leave(c, t)
	} else if err == nil {
		r.batch = append(r.batch, part{index, t, driver.Record{Claim: c}})
	}
}

// beginBatch begins the transaction and inserts the claims of the batch.
func (r *run) beginBatch() (driver.Session, error) {
	cs := make([]Claim, len(r.batch))
	for i, p := range r.batch {
		cs[i] = p.record.Claim
	}
	session, records, err := r.inbox.store.BeginBatch(r, cs, r.inbox.config.LockWait)
	for _, record := range records {
		i, ok := slices.BinarySearchFunc(r.batch, record.Claim.Key, func(p part, key string) int { return cmp.Compare(p.record.Claim.Key, key) })
		if !ok {
			_ = session.Rollback(r)
			return nil, driver.ConfigErrorf("claim", "the table changed a key to %q: look for a trigger or a column that does that", record.Claim.Key)
		}
		r.batch[i].record.New, r.batch[i].record.ProcessedAt = true, record.ProcessedAt
	}
	return session, err
}

// Holds implements txn.Owner.
func (r *run) Holds(key string) bool {
	return key == r.claim.Key || slices.ContainsFunc(r.batch, func(p part) bool { return p.record.Claim.Key == key })
}
