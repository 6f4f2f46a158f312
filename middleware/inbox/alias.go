package inbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// The claims of earlier releases can concern a message in two ways: one of them claimed it under its alias, or its key is
// taken by the alias of another event. Package keyalias describes those rows. This file reads them before the message's
// transaction begins, which then claims one key.

// errKeyTaken means that the key may be taken by the alias of another event. The attempt reads the rows, and begins again.
var errKeyTaken = fmt.Errorf("%w: its key may be the alias of another event", driver.ErrBusy)

// aliasing is the state of an attempt whose message has an alias, or whose key rule has several sources.
type aliasing struct {
	keys *keyalias.Keys
	// stored has no rows until they are read. A message without an alias needs them only after errKeyTaken.
	stored *keyalias.KeyState
}

func (a *attempt) runWithAliases(keys *keyalias.Keys, fn handler) (Outcome, error) {
	if keys.Alias != "" {
		return a.readAndRun(keys, fn)
	}

	unread := &keyalias.KeyState{Message: identity.PrintsOf(a.claim)}
	out, err := a.runAndRepeat(aliasing{keys, unread}.claim, fn)
	if errors.Is(err, errKeyTaken) {
		return a.readAndRun(keys, fn)
	}
	return out, err
}

// readAndRun reads once more if another transaction has claimed the key in the meantime.
func (a *attempt) readAndRun(keys *keyalias.Keys, fn handler) (out Outcome, err error) {
	for range 2 {
		var stored *keyalias.KeyState
		stored, err = a.readAliasRows(keys)
		if err != nil {
			return a.failBeforeHandler(err)
		}

		out, err = a.runAndRepeat(aliasing{keys, stored}.claim, fn)
		if !errors.Is(err, errKeyTaken) {
			break
		}
	}
	return out, err
}

// claim is a claimFunc.
func (s aliasing) claim(r *run) (finding, error) {
	row := r.claim
	displaced := s.keys.Displaced(s.stored)
	if displaced {
		row = keyalias.Spare(row)
	}

	record, err := r.beginWith(s.keys.Stamp(row))
	if err != nil {
		return finding{}, err
	}
	record.Claim = row

	mayBeMarked := !s.stored.Key.Found || s.stored.Marked()
	if record.Found && !displaced && s.keys.Yields(record.Content, mayBeMarked, s.stored.Differs(record)) {
		return finding{}, errKeyTaken
	}

	// If the alias decides, the new claim is committed all the same, for copies that have another alias.
	ambiguous := false
	if record.New && s.keys.AliasDecides(s.stored) {
		record = s.stored.Alias
		ambiguous = s.keys.Ambiguous(s.stored)
	}
	r.setClaim(record)
	if !s.stored.Alias.Found {
		r.unclaimedAlias = s.keys.Alias
	}

	if ambiguous {
		cause := fmt.Errorf("%w: %w", ErrConflict, keyalias.ErrAmbiguous)
		return r.applyMode(conflicting(r.claim, cause), record), nil
	}
	return r.applyMode(compare(r.claim, record), record), nil
}

// readAliasRows also renews the alias of another event if the message will take its spare, see keyalias.Renewer.
func (a *attempt) readAliasRows(keys *keyalias.Keys) (*keyalias.KeyState, error) {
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
	if err := store.Renew(ctx, rows); err != nil {
		return nil, err
	}
	return keys.Lookup(ctx, lookup, a.claim) // a purge may have come first
}
