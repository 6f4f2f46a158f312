package inbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A key rule with several sources can read two keys from a message: its key, and the alias under which older releases
// claimed it. Package keyalias describes the rows, and decides what they mean. This file inserts them.

// errKeyTaken means that the key may be taken by the alias of another event. The attempt begins again after checkKey.
var errKeyTaken = errors.New("the key may be the alias of another event")

// aliasing is the state of an attempt whose key came from such a rule.
type aliasing struct {
	keys    *keyalias.Keys
	checked *keyalias.KeyState // nil until checkKey has run
}

func (a *attempt) runWithAliases(keys *keyalias.Keys, fn handler) (Outcome, error) {
	out, err := a.runAndRepeat(aliasing{keys: keys}.claim, fn)
	if !errors.Is(err, errKeyTaken) {
		return out, err
	}

	checked, err := a.checkKey(keys)
	if err != nil {
		return a.failBeforeHandler(err)
	}
	return a.runAndRepeat(aliasing{keys: keys, checked: checked}.claim, fn)
}

// claim is a claimFunc.
func (s aliasing) claim(r *run) (finding, error) {
	c := &claimer{aliasing: s, run: r}
	if s.keys.Alias == "" {
		return c.claimOneKey()
	}
	return c.claimBothKeys()
}

// claimer inserts the rows of one run. After its first error, it inserts nothing more.
type claimer struct {
	aliasing
	run *run
	err error
}

// begin begins the transaction with the claim of one key.
func (c *claimer) begin(key string) (record driver.Record) {
	row := c.row(key)
	record, c.err = c.run.beginWith(c.keys.Stamp(row))
	record.Claim = row
	return record
}

func (c *claimer) row(key string) Claim {
	row := c.run.claim
	row.Key = key
	return row
}

func (c *claimer) insert(row Claim) (record driver.Record) {
	session, ok := c.run.session.(driver.MultiSession)
	switch {
	case c.err != nil:
	case !ok:
		c.err = &Error{Op: "claim", Claim: c.run.claim, Class: driver.Permanent,
			Err: fmt.Errorf("the message has an alias: implement driver.MultiSession in %T", c.run.session)}
	default:
		record, c.err = session.Claim(c.run, row, c.run.inbox.config.LockWait)
	}
	record.Claim = row
	return record
}

// add claims a further key of the message.
func (c *claimer) add(row Claim) driver.Record {
	record := c.insert(c.keys.Stamp(row))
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
	spare := c.add(keyalias.Spare(key.Claim))
	if spare.New && c.checked == nil && c.err == nil {
		c.err = errKeyTaken
	}
	c.link(spare, keyalias.OwnLink, c.keys.Alias)
	return spare
}

// claimOneKey claims a message without an alias. Its key may still be the alias of another event.
func (c *claimer) claimOneKey() (finding, error) {
	r := c.run
	key := c.begin(c.keys.Key)
	if c.err == nil && key.Found {
		differs := conflict(r.claim, key) != nil
		linkedAsAlias := c.checked != nil && c.checked.Marked()
		switch {
		case c.keys.Yields(key.Content, linkedAsAlias, differs):
			key = c.spare(key)
		case c.checked == nil && c.keys.Yields(key.Content, true, differs):
			c.err = errKeyTaken // only its link can tell
		}
	}
	if c.err != nil {
		return finding{}, c.err
	}

	r.setClaim(key)
	return r.applyMode(compare(r.claim, key), key), nil
}

// claimBothKeys claims the key, the alias, and the links between them.
func (c *claimer) claimBothKeys() (finding, error) {
	r := c.run
	state := &keyalias.KeyState{Message: identity.PrintsOf(r.claim)}
	if c.keys.Key < c.keys.Alias { // in one order, so that copies cannot deadlock
		state.Key = c.begin(c.keys.Key)
		state.Alias = c.add(c.row(c.keys.Alias))
	} else {
		state.Alias = c.begin(c.keys.Alias)
		state.Key = c.add(c.row(c.keys.Key))
	}
	for _, record := range []driver.Record{state.Key, state.Alias} {
		if !record.New && !record.Found {
			return compare(r.claim, record), c.err // see errContradiction
		}
	}

	c.linkKeys(state)
	if c.err != nil {
		return finding{}, c.err
	}

	deciding, ambiguous := c.keys.Deciding(state)
	r.setClaim(deciding)
	r.claims = append(r.claims, claimRow{record: state.Alias, turn: r.turn, alias: true})

	if ambiguous {
		cause := fmt.Errorf("%w: %w", ErrConflict, keyalias.ErrAmbiguous)
		return r.applyMode(conflicting(r.claim, cause), deciding), nil
	}
	return r.applyMode(compare(r.claim, deciding), deciding), nil
}

// linkKeys inserts the links, and the spare if another event has the key. It adds their records to state.
func (c *claimer) linkKeys(state *keyalias.KeyState) {
	state.KeyLink = c.link(state.Key, keyalias.OwnLink, c.keys.Alias)

	owner := c.keys.Key
	if c.keys.Displaced(state) {
		owner = keyalias.Spare(state.Key.Claim).Key
	}
	if !c.keys.Foreign(state) { // Forget would follow the link
		state.AliasLink = c.link(state.Alias, keyalias.MarkLink, owner)
	}
	if c.keys.Displaced(state) { // the alias's link can change the answer
		state.Spare = c.spare(state.Key)
	}
}

// checkKey reads the link of the key. If the message will take the spare, it renews the alias, see keyalias.Renewer.
// Neither is possible inside the claim's transaction.
func (a *attempt) checkKey(keys *keyalias.Keys) (*keyalias.KeyState, error) {
	ctx, cancel := context.WithTimeout(a.caller, a.inbox.config.Deadline)
	defer cancel()

	lookup := func(ctx context.Context, cs ...Claim) ([]Record, error) { return a.inbox.store.Lookup(ctx, cs) }
	state, err := keys.Lookup(ctx, lookup, a.claim)
	if err != nil {
		return nil, err
	}

	store, ok := a.inbox.store.(keyalias.Renewer)
	if !ok || !keys.Displaced(state) || state.Spare.Found {
		return state, nil
	}
	rows := []Claim{a.claim}
	if state.Marked() {
		rows = append(rows, keyalias.LinkOf(a.claim))
	}
	return state, store.Renew(ctx, rows)
}
