package inbox

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/internal/alias"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// beginAliased begins the transaction of a message with two keys, and returns the record that decides.
func (r *run) beginAliased(p *alias.Pair) (_ driver.Session, record driver.Record, err error) {
	first, second := r.claim, r.claim
	first.Key, second.Key = min(p.Key, p.Alias), max(p.Key, p.Alias) // one order, so copies cannot deadlock

	session, record, err := r.inbox.store.Begin(r, first, r.inbox.config.LockWait)
	if err != nil {
		return nil, record, err
	}

	record.Claim = first
	if record, err = r.claimRest(session, p, record, second); err != nil {
		_ = r.rollback(session) // nothing ran in it
		return nil, record, err
	}
	return session, record, nil
}

// claimRest claims the second key and the links.
func (r *run) claimRest(s driver.Session, p *alias.Pair, first driver.Record, second Claim) (_ driver.Record, err error) {
	session, ok := s.(driver.MultiSession)
	if !ok {
		return first, &Error{Op: "claim", Claim: r.claim, Class: driver.Permanent,
			Err: fmt.Errorf("the message has an alias: implement driver.MultiSession in %T", s)}
	}

	claim := func(c Claim) (record driver.Record) {
		if err == nil {
			record, err = session.Claim(r, c, r.inbox.config.LockWait)
		}
		record.Claim = c
		return record
	}

	key, old := first, claim(second)
	if second.Key == p.Key {
		key, old = old, key
	}
	if !key.New && !key.Found || !old.New && !old.Found {
		return driver.Record{}, err // see errContradiction
	}

	link := func(from driver.Record, kind alias.Kind, to string) driver.Record {
		if !from.New {
			kind = alias.Copy
		}
		return claim(alias.Link(from.Claim, kind, to))
	}

	state := &alias.State{Key: key, Alias: old, KeyLink: link(key, alias.Own, p.Alias)}
	owner, spare := p.Key, alias.Spare(key.Claim)
	if state.Displaced() {
		owner = spare.Key
	}
	if state.AliasLink = link(old, alias.Mark, owner); state.Displaced() {
		state.Spare = claim(spare)
		link(state.Spare, alias.Own, p.Alias)
	}

	record, ambiguous := p.Deciding(state)
	r.aliased = &aliased{record: old, ambiguous: ambiguous}
	return record, err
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
	err := fmt.Errorf("%w: %w", ErrConflict, alias.ErrAmbiguous)
	return Conflict, &Error{Op: "claim", Claim: r.claim, Class: driver.Permanent, Err: err}
}

// forget deletes a claim together with the other key of its message. The links go last, so it can be repeated after
// an error.
func (b *Inbox) forget(ctx context.Context, c Claim, a Action) (found bool, err error) {
	rows, err := b.linked(ctx, c)
	if err != nil {
		return false, err
	}

	for _, row := range rows {
		a.Key = row.Key
		ok, err := b.store.Forget(ctx, row, a)
		if err != nil {
			return false, err
		}
		found = found || ok
	}
	return found, nil
}

// linked returns the rows of the message that has the claim c.
func (b *Inbox) linked(ctx context.Context, c Claim) ([]Claim, error) {
	spare := alias.Spare(c)
	links, err := b.store.Lookup(ctx, []Claim{alias.LinkOf(c), alias.LinkOf(spare)})
	if err != nil {
		return nil, err
	}

	other := Claim{Consumer: c.Consumer, Key: alias.Target(links[0])}
	if links[1].Found {
		c, other.Key = spare, alias.Target(links[1])
	}
	if other.Key == "" {
		return []Claim{c}, nil
	}

	back, err := b.store.Lookup(ctx, []Claim{alias.LinkOf(other)})
	if err != nil || alias.Target(back[0]) != c.Key { // it belongs to another message
		return []Claim{c, alias.LinkOf(c)}, err
	}
	return []Claim{c, other, alias.LinkOf(other), alias.LinkOf(c)}, nil
}
