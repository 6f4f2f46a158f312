package calls

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/alias"
	"github.com/sekali-mq/sekali/internal/database"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The call of a message with an alias is kept under the alias, where old instances can continue it. Its key is locked
// by a pointer: an open row without a deadline, whose answer is the alias.
const (
	pointerKey  = "alias" // in place of a key for the provider
	pointerLife = 10 * 365 * 24 * time.Hour
	isPointer   = "consumer = ? AND state = 'open' AND call_key = '" + pointerKey + "'"
)

// locate returns the stored key of the message's row in the ledger, or "" if a claim decides.
func (m *caller) locate(ctx context.Context, b *inbox.Inbox, c inbox.Claim) (string, error) {
	key := inbox.StoredKey(c.Key)
	p := alias.From(ctx, key)
	if p == nil {
		records, err := b.Lookup(ctx, inbox.Claim{Consumer: c.Consumer, Key: key})
		if err != nil || records[0].Found {
			return "", err
		}
		return key, nil
	}

	home, err := m.locatePair(ctx, b, c, p)
	if errors.Is(err, alias.ErrAmbiguous) { // the call of another source may have ended after the lookup
		return m.locatePair(ctx, b, c, p)
	}
	return home, err
}

func (m *caller) locatePair(ctx context.Context, b *inbox.Inbox, c inbox.Claim, p *alias.Pair) (string, error) {
	state, err := p.Lookup(ctx, b, c.Consumer)
	if err != nil {
		return "", err
	}

	if record, _ := p.Deciding(&state); record.Found {
		return "", nil
	}
	if state.Displaced() {
		p = &alias.Pair{Key: state.Spare.Claim.Key, Alias: p.Alias, Shared: p.Shared}
	}
	if state.Alias.Found { // by another event
		return p.Key, nil
	}
	return m.lockPair(ctx, c, p)
}

// lockPair commits a row for both keys, unless the key has one, or the alias belongs to another event.
func (m *caller) lockPair(ctx context.Context, c inbox.Claim, p *alias.Pair) (home string, err error) {
	const (
		lock   = "SELECT fingerprint FROM sekali_calls WHERE message_key = ? AND consumer = ? FOR UPDATE NOWAIT"
		insert = "INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, answer, searchable, until_at, " +
			"key_until, requests, ahead, state) VALUES (?, ?, ?, ?, ?, ?, ?, now(), 0, 0, 'open')"
		neverMade = "SELECT id FROM sekali_calls WHERE message_key = ? AND consumer = ? AND state = 'open' " +
			"AND first_at IS NULL AND requests > 0"
	)

	err = m.ledger.db.Write(ctx, func(q *database.Tx) error {
		home = p.Key
		var fingerprint []byte
		begun := q.One([]any{&fingerprint}, lock, p.Alias, c.Consumer)
		if q.One([]any{new([]byte)}, lock, p.Key, c.Consumer) {
			return nil
		}

		switch {
		case !begun:
			q.Insert(insert, c.Consumer, p.Alias, append([]byte{}, c.Fingerprint...), "", []byte{}, false, -time.Hour)
			if m.ledger.db.Catalog.Column("sekali_calls", "content_print") {
				q.Exec("UPDATE sekali_calls SET content_print = ? WHERE message_key = ? AND consumer = ?",
					append([]byte{}, c.Content...), p.Alias, c.Consumer)
			}
		case q.One([]any{new(int64)}, "SELECT id FROM sekali_calls WHERE "+isPointer+" AND answer = ?", c.Consumer, []byte(p.Alias)):
			return nil
		case p.Shared && q.Err == nil:
			return alias.ErrAmbiguous
		case !bytes.Equal(fingerprint, c.Fingerprint) && !q.One([]any{new(int64)}, neverMade, p.Alias, c.Consumer):
			home = p.Alias // a conflict must not lock the key
			return nil
		}

		q.Insert(insert, c.Consumer, p.Key, []byte{}, pointerKey, []byte(p.Alias), false, pointerLife)
		return nil
	})
	return home, err
}

// follow is take for the row of a stored key, or for the row to which that one points.
func (m *caller) follow(ctx context.Context, c inbox.Claim, home string, admitted bool) (step, row, error) {
	next, r, err := m.take(ctx, c, home, admitted)
	located := home
	if err == nil && next == wait && r.key == pointerKey && len(r.answer) > 0 {
		home = string(r.answer)
		next, r, err = m.take(ctx, c, home, admitted)
	}
	r.located, r.home = located, home
	return next, r, err
}

// pointers has the keys of unfinished calls that are kept under an alias. Their dead letters have these keys.
type pointers map[aliasID]string

type aliasID struct{ consumer, alias string }

func (l *Ledger) pointers(ctx context.Context) (pointers, error) {
	all := make(pointers)
	return all, l.db.Read(ctx, func(q *database.Tx) {
		q.Each(func(scan func(into ...any)) {
			var consumer, key string
			var home []byte
			scan(&consumer, &key, &home)
			all[aliasID{consumer, string(home)}] = key
		}, "SELECT consumer, message_key, answer FROM sekali_calls WHERE state = 'open' AND call_key = ?", pointerKey)
	})
}

// filter extends a condition, so that it chooses the calls of a key.
func (p pointers) filter(where string, args []any, key string) (string, []any) {
	where, args = where+" AND (message_key = ?", append(args, key)
	for id, to := range p {
		if to == key {
			where, args = where+" OR message_key = ? AND consumer = ?", append(args, id.alias, id.consumer)
		}
	}
	return where + ")", args
}
