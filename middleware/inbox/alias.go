package inbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// errKeyTaken means that the key may be taken by the alias of another event. The run begins again after checkKey.
var errKeyTaken = errors.New("the key may be the alias of another event")

// beginPair begins the transaction of a message that ReadKey has read, and returns the record that decides.
func (r *run) beginPair(p *keyalias.Keys) (_ driver.Session, record driver.Record, err error) {
	first, second := r.claim, r.claim
	if p.Alias != "" {
		first.Key, second.Key = min(p.Key, p.Alias), max(p.Key, p.Alias) // one order, so copies cannot deadlock
	}

	session, record, err := r.inbox.store.Begin(r, p.Stamp(first), r.inbox.config.LockWait)
	if err != nil {
		return nil, record, err
	}

	record.Claim = first
	if p.Alias != "" {
		record, err = r.claimRest(&claimer{run: r, session: session, pair: p}, record, second)
	} else if record.Found {
		record, err = r.claimSpare(&claimer{run: r, session: session, pair: p}, record)
	}
	if err != nil {
		_ = r.rollback(session) // nothing ran in it
		return nil, record, err
	}
	return session, record, nil
}

// claimer makes further claims in a transaction. It keeps the first error.
type claimer struct {
	run     *run
	session driver.Session
	pair    *keyalias.Keys
	err     error
}

func (c *claimer) insert(row Claim) (record driver.Record) {
	session, ok := c.session.(driver.MultiSession)
	switch {
	case c.err != nil:
	case !ok:
		c.err = &Error{Op: "claim", Claim: c.run.claim, Class: driver.Permanent,
			Err: fmt.Errorf("the message has an alias: implement driver.MultiSession in %T", c.session)}
	default:
		record, c.err = session.Claim(c.run, row, c.run.inbox.config.LockWait)
	}
	record.Claim = row
	return record
}

func (c *claimer) claim(row Claim) driver.Record {
	record := c.insert(c.pair.Stamp(row))
	record.Claim = row
	return record
}

func (c *claimer) link(from driver.Record, kind keyalias.LinkKind, to string) driver.Record {
	if !from.New {
		kind = keyalias.CopyLink
	}
	return c.insert(keyalias.Link(from.Claim, kind, to))
}

// spare claims the row that stands in for key.
func (c *claimer) spare(key driver.Record) driver.Record {
	spare := c.claim(keyalias.Spare(key.Claim))
	if spare.New && c.run.checked == nil && c.err == nil {
		c.err = errKeyTaken
	}
	c.link(spare, keyalias.OwnLink, c.pair.Alias)
	return spare
}

// claimSpare returns the record that decides for a message with one key, whose claim exists.
func (r *run) claimSpare(c *claimer, key driver.Record) (driver.Record, error) {
	differs := conflict(r.claim, key) != nil
	switch {
	case c.pair.Yields(key.Content, r.checked != nil && r.checked.Marked(), differs):
		key = c.spare(key)
	case r.checked == nil && c.pair.Yields(key.Content, true, differs):
		return key, errKeyTaken // only its link can tell
	}
	return key, c.err
}

// claimRest claims the second key and the links.
func (r *run) claimRest(c *claimer, first driver.Record, second Claim) (driver.Record, error) {
	p := c.pair
	key, old := first, c.claim(second)
	if second.Key == p.Key {
		key, old = old, key
	}
	if !key.New && !key.Found || !old.New && !old.Found {
		return driver.Record{}, c.err // see errContradiction
	}

	state := &keyalias.KeyState{Key: key, Alias: old, KeyLink: c.link(key, keyalias.OwnLink, p.Alias), Message: identity.PrintsOf(r.claim)}
	owner := p.Key
	if p.Displaced(state) {
		owner = keyalias.Spare(key.Claim).Key
	}
	if !p.Foreign(state) { // Forget would follow the link
		state.AliasLink = c.link(old, keyalias.MarkLink, owner)
	}
	if p.Displaced(state) {
		state.Spare = c.spare(key)
	}

	record, ambiguous := p.Deciding(state)
	r.aliased = &aliased{record: old, ambiguous: ambiguous}
	return record, c.err
}

// checkKey reads the link of the key. If the message will take the spare, it renews the alias, see keyalias.Renewer.
// Neither is possible inside the claim's transaction.
func (r *run) checkKey(p *keyalias.Keys) (err error) {
	ctx, cancel := context.WithTimeout(r.caller, r.inbox.config.Deadline)
	defer cancel()

	lookup := func(ctx context.Context, cs ...Claim) ([]Record, error) { return r.inbox.store.Lookup(ctx, cs) }
	if r.checked, err = p.Lookup(ctx, lookup, r.claim); err != nil {
		return err
	}

	store, ok := r.inbox.store.(keyalias.Renewer)
	if !ok || !p.Displaced(r.checked) || r.checked.Spare.Found {
		return nil
	}
	rows := []Claim{r.claim}
	if r.checked.Marked() {
		rows = append(rows, keyalias.LinkOf(r.claim))
	}
	return store.Renew(ctx, rows)
}

// aliased is what a run knows about the alias of its message.
type aliased struct {
	record    driver.Record
	ambiguous bool
}

// judge is compare for a claim that may be the alias of another event.
func (r *run) judge() (Outcome, error) {
	if r.aliased == nil || !r.aliased.ambiguous {
		return r.compare()
	}
	err := fmt.Errorf("%w: %w", ErrConflict, keyalias.ErrAmbiguous)
	return Conflict, &Error{Op: "claim", Claim: r.claim, Class: driver.Permanent, Err: err}
}
