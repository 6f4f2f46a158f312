// Package keyalias reads the claims that earlier releases made under another key than a message has today.
//
// Those releases could not read some encodings. With the rule "json:/id, message-id", they gave a gzipped body its message
// ID as the key. That former key is the message's alias. A claim has no body, so no migration can compute its present key.
// Instead, a message that has an alias looks it up before it claims its own key. Nothing claims an alias any more.
//
// # The stored rows
//
//   - The alias alone, from a release that knew no other key. It makes the message a duplicate.
//   - Both keys, up to storage format 8, with a link in each direction. A link is a claim named sekali-alias:..., with
//     the other key in place of a fingerprint. A linked alias decides nothing, because a copy would find its own key.
//   - A Spare, for an event whose key was taken by the alias of another one.
//
// An alias can equal the key of another event, for instance if both order numbers and message IDs are counters. So a
// claim records the source of its key (Origin). Suppose that format 8 has claimed the first of these messages:
//
//	message                              key  alias  result
//	gzipped {"id":1}, message ID 2       1    2      a duplicate
//	plain {"id":2}                       2    none   runs, and is claimed as sekali-alias:...:spare
//	no id, message ID 2, other content   2    none   a conflict
//
// The second message runs because its 2 comes from the body. The third is a conflict because its 2 is a message ID, like the
// alias. So a spare is still claimed, but only while an old alias holds the key. The old row cannot make way instead:
// during a rolling deploy, an instance of format 8 takes the spare, and the copies of a message must compete for one row.
//
// # Limits
//
//   - If the second message is a call, it waits while the first call is unfinished.
//   - Without the column content_print, a claim has no origin. If a message's alias is the key of another event, it then
//     becomes a dead letter, or is skipped if the table has fingerprints and theirs are equal.
//   - If an earlier release claimed a message ID without its CloudEvents source, a message with that ID becomes a dead
//     letter, because it may be a copy or another event.
package keyalias

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Keys are the keys of one message, in stored form. Most messages have no Alias.
type Keys struct {
	Key, Alias string
	// Source and AliasSource gave them, see identity.Origin.
	Source, AliasSource int
	// Last: Source is the last one of the rule.
	Last bool
	// Shared: events of different sources can have this alias and the same body.
	Shared bool
}

// ErrAmbiguous means that the claim of an alias does not show which event made it.
var ErrAmbiguous = errors.New("its ID has a claim that does not show its source, so it may be a copy or another event: " +
	"discard it if it took effect, or else redrive it with a new key")

type keysKey struct{}

// WithKeys returns a context for the claim of p.Key.
func WithKeys(ctx context.Context, p Keys) context.Context {
	return context.WithValue(ctx, keysKey{}, &p)
}

// KeysOf returns the Keys of WithKeys if they have this stored key, or nil.
func KeysOf(ctx context.Context, key string) *Keys {
	if p, ok := ctx.Value(keysKey{}).(*Keys); ok && p.Key == key {
		return p
	}
	return nil
}

// Origin returns the origin of a claim of this message.
func (p Keys) Origin(key string) identity.Origin {
	if key == p.Alias {
		return identity.Origin{Source: p.AliasSource, Owner: p.Source}
	}
	return identity.Origin{Source: p.Source}
}

// Stamp adds its origin to a claim of this message.
func (p Keys) Stamp(c driver.Claim) driver.Claim {
	c.Content = p.Origin(c.Key).Stamp(c.Content)
	return c
}

// Yields reports whether the existing claim of p.Key is the alias of another event. content is that of the claim,
// marked says that a markLink leads from it, and differs that the message has other content.
func (p Keys) Yields(content []byte, marked, differs bool) bool {
	origin := identity.OriginOf(content)
	switch {
	case p.Alias != "" && marked:
		return true
	case origin.Source != 0:
		return origin.Apart(p.Origin(p.Key), differs)
	}
	// Most aliases come from the last source. If the key does, too, this may be a changed copy: it stays a conflict.
	return marked && differs && !p.Last
}

// The first byte of a link's fingerprint is its kind. A third kind, 0xa2, leads from a claim that existed before to the
// other key of a copy.
const (
	// markLink leads from an alias to the key that claimed it.
	markLink = 0xa1
	// ownLink leads from a key to the alias with which it was claimed.
	ownLink = 0xa3
)

// LinkOf returns the row to look up for the link of c.
func LinkOf(c driver.Claim) driver.Claim {
	sum := sha256.Sum256([]byte(c.Key))
	return driver.Claim{Consumer: c.Consumer, Key: identity.LinkPrefix + hex.EncodeToString(sum[:16])}
}

// LinkTarget returns the key to which a link leads, or "".
func LinkTarget(link driver.Record) string {
	if len(link.Fingerprint) == 0 {
		return ""
	}
	return string(link.Fingerprint[1:])
}

// madeAs reports whether the link of a claim has a kind. A link that is older than the claim is of a deleted one.
func madeAs(kind byte, claim, link driver.Record) bool {
	return claim.Found && LinkTarget(link) != "" && link.Fingerprint[0] == kind &&
		!link.ProcessedAt.Before(claim.ProcessedAt)
}

// Spare returns the claim that stands in for c if its key is taken by the alias of another event.
func Spare(c driver.Claim) driver.Claim {
	c.Key = LinkOf(c).Key + ":spare"
	return c
}

// Renewer is a store that can make claims young again. A copy finds a Spare only through the alias that it stands in
// for, so no purge may delete that one earlier.
type Renewer interface {
	// Renew sets the time of those claims that exist to the present, in order and atomically.
	Renew(ctx context.Context, cs []driver.Claim) error
}

// KeyState is what a store has of the Keys of a message.
type KeyState struct {
	Key, KeyLink, Spare, Alias, AliasLink driver.Record
	// Message has the hashes of the message itself.
	Message identity.Prints
}

// Lookup is Inbox.Lookup.
type Lookup func(ctx context.Context, cs ...driver.Claim) ([]driver.Record, error)

// Rows returns the claims of a KeyState, in the order of its fields.
func (p Keys) Rows(consumer string) []driver.Claim {
	key, old := driver.Claim{Consumer: consumer, Key: p.Key}, driver.Claim{Consumer: consumer, Key: p.Alias}
	rows := []driver.Claim{key, LinkOf(key), Spare(key)}
	if p.Alias == "" {
		return rows
	}
	return append(rows, old, LinkOf(old))
}

// Lookup reads the committed state for the message that has the claim c.
func (p Keys) Lookup(ctx context.Context, lookup Lookup, c driver.Claim) (*KeyState, error) {
	states, err := LookupAll(ctx, lookup, c.Consumer, []*Keys{&p})
	if err != nil {
		return nil, err
	}

	states[0].Message = identity.PrintsOf(c)
	return states[0], nil
}

// LookupAll reads the states of many messages at once. They lack the hashes of the messages.
func LookupAll(ctx context.Context, lookup Lookup, consumer string, all []*Keys) ([]*KeyState, error) {
	var rows []driver.Claim
	for _, p := range all {
		rows = append(rows, p.Rows(consumer)...)
	}
	records, err := lookup(ctx, rows...)
	if err != nil {
		return nil, err
	}

	states := make([]*KeyState, len(all))
	for i, p := range all {
		states[i] = &KeyState{Key: records[0], KeyLink: records[1], Spare: records[2]}
		records = records[3:]
		if p.Alias != "" {
			states[i].Alias = records[0]
			states[i].AliasLink = records[1]
			records = records[2:]
		}
	}
	return states, nil
}

// Differs reports whether a record was made by a message with other content.
func (s *KeyState) Differs(r driver.Record) bool {
	return identity.Compare(s.Message, identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content}).Conflict()
}

// Marked reports whether the claim of the key is linked as an alias.
func (s *KeyState) Marked() bool { return madeAs(markLink, s.Key, s.KeyLink) }

// Displaced reports whether the spare claim counts instead of the key.
func (p Keys) Displaced(s *KeyState) bool {
	return s.Key.Found && p.Yields(s.Key.Content, s.Marked(), s.Differs(s.Key)) ||
		s.Spare.Found && LinkTarget(s.AliasLink) == Spare(s.Key.Claim).Key
}

// AliasDecides reports whether the claim of the alias is this message's, if its key has none. A linked alias is not: a
// copy with two keys would have claimed the key, too. Neither is a claim that another event made from another source.
func (p Keys) AliasDecides(s *KeyState) bool {
	linked := madeAs(markLink, s.Alias, s.AliasLink) || madeAs(ownLink, s.Alias, s.AliasLink)
	foreign := identity.OriginOf(s.Alias.Content).Apart(p.Origin(p.Alias), s.Differs(s.Alias))
	return s.Alias.Found && !linked && !foreign
}

// Ambiguous reports whether an alias that decides may as well be another event's, see ErrAmbiguous. A claim without a
// fingerprint and an origin has nothing by which to tell a message ID from an equal order number.
func (p Keys) Ambiguous(s *KeyState) bool {
	bare := len(s.Alias.Fingerprint) == 0 && len(s.Alias.Content) == 0
	otherSource := p.AliasSource != p.Source

	return (p.Shared || bare && otherSource) && !s.Alias.Split()
}

// Deciding returns the record that says whether the message was processed.
func (p Keys) Deciding(s *KeyState) (_ driver.Record, ambiguous bool) {
	key := s.Key
	if p.Displaced(s) {
		key = s.Spare
	}

	if key.Found || !p.AliasDecides(s) {
		return key, false
	}
	return s.Alias, p.Ambiguous(s)
}
