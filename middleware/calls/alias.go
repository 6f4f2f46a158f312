package calls

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/storage/format/callanswer"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A call is kept under the key of its message. But earlier releases kept the call of a message with an alias under that
// alias, and such a call continues there. Up to storage format 8, they also locked its key with a pointer: an open row
// without a deadline, whose answer is the alias. The pointer ends with its call.
//
// During a rolling deploy, one instance inserts the pointer or the call under the key, and the others follow that row.
const isPointer = "consumer = ? AND state = 'open' AND call_key = '" + callanswer.PointerKey + "'" + andUnfinished

// locate returns the stored key of the message's row in the ledger, or "" if a claim decides.
func (m *caller) locate(ctx context.Context, b *inbox.Inbox, c inbox.Claim) (string, error) {
	key := inbox.StoredKey(c.Key)
	p := keyalias.KeysOf(ctx, key)
	if p == nil {
		records, err := b.Lookup(ctx, inbox.Claim{Consumer: c.Consumer, Key: key})
		if err != nil || records[0].Found {
			return "", err
		}
		return key, nil
	}

	home, err := m.locatePair(ctx, b, c, p)
	if errors.Is(err, keyalias.ErrAmbiguous) { // the call of another source may have ended after the lookup
		return m.locatePair(ctx, b, c, p)
	}
	return home, err
}

func (m *caller) locatePair(ctx context.Context, b *inbox.Inbox, c inbox.Claim, p *keyalias.Keys) (string, error) {
	state, err := p.Lookup(ctx, b.Lookup, c)
	if err != nil {
		return "", err
	}

	if record, _ := p.Deciding(state); record.Found {
		return "", nil
	}
	if p.Displaced(state) {
		switch begun, err := m.peek(ctx, c, p.Key); {
		case err != nil:
			return "", err
		case begun.unfinished: // the call began before the other event claimed its alias
			return p.Key, nil
		}

		// This renews the alias, through which each later attempt must find the spare.
		if out, err := b.Do(ctx, c, func(context.Context) error { return inbox.Skip }); out != inbox.Unclaimed {
			if out == inbox.Conflict { // the claim decides
				return "", nil
			}
			return "", err
		}
		spare := *p
		spare.Key = state.Spare.Claim.Key
		p = &spare
	}
	if p.Alias == "" || state.Alias.Found { // by another event
		return p.Key, nil
	}
	return m.findUnderAlias(ctx, c, p)
}

// peeked is what a row says about its owner.
type peeked struct {
	prints             identity.Prints
	found, unfinished  bool
	isPointer, pointed bool // pointed: the pointer of a message leads to it
}

func (m *caller) peek(ctx context.Context, c inbox.Claim, key string) (r peeked, err error) {
	err = m.ledger.db.Read(ctx, func(q *sqldb.Tx) { r = m.peekIn(q, c, key) })
	return r, err
}

func (m *caller) peekIn(q *sqldb.Tx, c inbox.Claim, key string) (r peeked) {
	var state, callKey string
	r.found = q.One([]any{&r.prints.Fingerprint, &r.prints.Content, &state, &callKey},
		"SELECT fingerprint, content_print, state, call_key FROM sekali_calls WHERE message_key = ? AND consumer = ?", key, c.Consumer)
	r.unfinished, r.isPointer = r.found && state != "done", callKey == callanswer.PointerKey
	r.pointed = r.found &&
		q.One([]any{new(int64)}, "SELECT id FROM sekali_calls WHERE "+isPointer+" AND answer = ?",
			c.Consumer, callanswer.Pointer{Alias: key}.Encode())
	return r
}

// apart reports whether the row belongs to another event than the claim c with this origin.
func (r peeked) apart(c inbox.Claim, origin identity.Origin) bool {
	return origin.Apart(identity.OriginOf(r.prints.Content), identity.Compare(r.prints, identity.PrintsOf(c)).Conflict())
}

// findUnderAlias returns the alias if it has the message's call without a pointer, and otherwise the key.
func (m *caller) findUnderAlias(ctx context.Context, c inbox.Claim, p *keyalias.Keys) (home string, err error) {
	begun, err := m.peek(ctx, c, p.Alias)
	if err != nil {
		return "", err
	}
	if !begun.found || begun.pointed || begun.isPointer || begun.apart(c, p.Origin(p.Alias)) {
		return p.Key, nil
	}

	own, err := m.peek(ctx, c, p.Key)
	switch {
	case err != nil:
		return "", err
	case own.found:
		return p.Key, nil
	case p.Shared:
		return "", keyalias.ErrAmbiguous
	}
	return p.Alias, nil
}

// errAliasBusy makes a message wait. Earlier releases would not find a second row for its key, and could repeat its call.
var errAliasBusy = fmt.Errorf("%w: the unfinished call of another event has this key as its alias: see sekali calls list",
	driver.ErrBusy)

// follow is take for the row of a stored key, or for the row to which that one points.
func (m *caller) follow(ctx context.Context, c inbox.Claim, home string, admitted bool) (step, row, error) {
	var p keyalias.Keys
	if found := keyalias.KeysOf(ctx, inbox.StoredKey(c.Key)); found != nil {
		p = *found
	}

	next, r, err := m.takeAs(ctx, c, p.Origin(home), home, admitted)
	pointer, points := callanswer.ReadPointer(r.answer, r.key)
	switch {
	case err != nil:
	case next == wait && points:
		return m.followPointer(ctx, c, p, home, pointer.Alias, admitted)
	case next == conflict && home == p.Key:
		switch other, err := m.peek(ctx, c, home); {
		case err != nil:
			return next, r, err
		case !p.Yields(other.prints.Content, other.pointed, true):
		case other.unfinished:
			return next, r, errAliasBusy
		default: // its claims were purged
			return m.follow(ctx, c, keyalias.Spare(inbox.Claim{Key: home}).Key, admitted)
		}
	}
	return next, r, err
}

func (m *caller) followPointer(ctx context.Context, c inbox.Claim, p keyalias.Keys, from, to string, admitted bool) (step, row, error) {
	pointer, err := m.peek(ctx, c, from)
	if err != nil {
		return wait, row{}, err
	}

	origin := identity.Origin{Source: identity.OriginOf(pointer.prints.Content).Source, Owner: p.Source}
	if p.Source == 0 {
		origin = identity.Origin{}
	}
	next, r, err := m.takeAs(ctx, c, origin, to, admitted)
	if r.located = from; err != nil || next != conflict {
		return next, r, err
	}

	// Another event can take over a row whose requests were not made. This one then needs its own.
	if other, err := m.peek(ctx, c, to); err != nil || !other.apart(c, origin) {
		return next, r, err
	}
	err = m.ledger.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("DELETE FROM sekali_calls WHERE "+isPointer+" AND message_key = ?", c.Consumer, from)
		return nil
	})
	if err != nil {
		return wait, row{}, err
	}
	return m.follow(ctx, c, from, admitted)
}

// takeAs is take for a key of this origin. The row of another event is a conflict, also if the content is equal.
func (m *caller) takeAs(ctx context.Context, c inbox.Claim, origin identity.Origin, key string, admitted bool) (step, row, error) {
	c.Content = origin.Stamp(c.Content)
	return m.take(ctx, c, key, admitted)
}

// pointers has the keys of unfinished calls that are kept under an alias. Their dead letters have these keys.
type pointers map[aliasID]string

type aliasID struct{ consumer, alias string }

func (l *Ledger) pointers(ctx context.Context) (pointers, error) {
	all := make(pointers)
	return all, l.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var consumer, key string
			var answer []byte
			scan(&consumer, &key, &answer)
			pointer, _ := callanswer.ReadPointer(answer, callanswer.PointerKey)
			all[aliasID{consumer, pointer.Alias}] = key
		}, "SELECT consumer, message_key, answer FROM sekali_calls WHERE state = 'open' AND call_key = ?"+andUnfinished,
			callanswer.PointerKey)
	})
}

// filter extends a condition, so that it chooses the calls of a key.
func (p pointers) filter(where string, args []any, key string) (string, []any) {
	where, args = where+" AND (message_key IN (?, ?)", append(args, key, keyalias.Spare(inbox.Claim{Key: key}).Key)
	for id, to := range p {
		if to == key {
			where, args = where+" OR message_key = ? AND consumer = ?", append(args, id.alias, id.consumer)
		}
	}
	return where + ")", args
}
