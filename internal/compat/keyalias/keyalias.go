// Package keyalias links the key of a message to the key under which earlier releases claimed it. It is frozen.
//
// A message has an alias if earlier releases read another key from it.
//
// Such a message claims both keys. The claim of the alias is an ordinary one, so that old instances find duplicates
// and conflicts by it. Two more rows link the keys, one for each direction. They are claims, too, with the other key
// in place of a fingerprint: so every store keeps, renames and purges them, without a migration.
//
// An alias can equal the key of another event, for instance if both order numbers and message IDs are counters. So a
// claim records the source of its key (Origin). If the alias came first, the other event takes a Spare.
//
// # An example
//
// Earlier releases could not read some encodings. With the rule "json:/id, message-id", they gave a gzipped body its message
// ID as the key. Suppose that these messages arrive in order:
//
//	message                              key  alias  result
//	gzipped {"id":1}, message ID 2       1    2      runs
//	plain {"id":2}                       2    none   runs, and is claimed as sekali-alias:...:spare
//	no id, message ID 2, other content   2    none   a conflict
//
// The second message runs because its 2 comes from the body. The third is a conflict because its 2 is a message ID, like the
// alias.
//
// # Costs and limits
//
//   - A message with an alias runs outside of batches. It takes four rows: both keys, and two links named sekali-alias:...
//   - If an earlier release gets the second message of the example, it makes it a dead letter, or skips it if its content is
//     equal.
//   - If the second message is a call, it waits while the first call is unfinished.
//   - Without the column content_print, only the order of the example is recognised, and only if the bodies differ.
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

// ErrAmbiguous means that a Shared alias was claimed without a link.
var ErrAmbiguous = errors.New("its ID was claimed without a CloudEvents source, so it may be a copy or another event: " +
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
// marked says that a MarkLink leads from it, and differs that the message has other content.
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

// LinkKind is the first byte of a link's fingerprint.
type LinkKind byte

const (
	// MarkLink leads from an alias to the key that claimed it.
	MarkLink LinkKind = 0xa1
	// OwnLink leads from a key to the alias with which it was claimed.
	OwnLink LinkKind = 0xa3
	// CopyLink leads from a claim that existed before to the other key of a copy.
	CopyLink LinkKind = 0xa2
)

// LinkOf returns the row to look up for the link of c.
func LinkOf(c driver.Claim) driver.Claim {
	sum := sha256.Sum256([]byte(c.Key))
	return driver.Claim{Consumer: c.Consumer, Key: identity.LinkPrefix + hex.EncodeToString(sum[:16])}
}

// Link returns the row that leads from c to another key.
func Link(c driver.Claim, kind LinkKind, to string) driver.Claim {
	link := LinkOf(c)
	link.Fingerprint = append([]byte{byte(kind)}, to...)
	return link
}

// LinkTarget returns the key to which a link leads, or "".
func LinkTarget(link driver.Record) string {
	if len(link.Fingerprint) == 0 {
		return ""
	}
	return string(link.Fingerprint[1:])
}

// MadeAs reports whether the link of a claim has a kind. A link that is older than the claim is of a deleted one.
func MadeAs(kind LinkKind, claim, link driver.Record) bool {
	return claim.Found && LinkTarget(link) != "" && LinkKind(link.Fingerprint[0]) == kind &&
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
	r, err := lookup(ctx, p.Rows(c.Consumer)...)
	if err != nil {
		return nil, err
	}

	s := &KeyState{Key: r[0], KeyLink: r[1], Spare: r[2], Message: identity.PrintsOf(c)}
	if p.Alias != "" {
		s.Alias, s.AliasLink = r[3], r[4]
	}
	return s, nil
}

// Differs reports whether a record was made by a message with other content.
func (s *KeyState) Differs(r driver.Record) bool {
	return identity.Compare(s.Message, identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content}).Conflict()
}

// Marked reports whether the claim of the key is linked as an alias.
func (s *KeyState) Marked() bool { return MadeAs(MarkLink, s.Key, s.KeyLink) }

// Displaced reports whether the spare claim counts instead of the key.
func (p Keys) Displaced(s *KeyState) bool {
	return s.Key.Found && p.Yields(s.Key.Content, s.Marked(), s.Differs(s.Key)) ||
		LinkTarget(s.AliasLink) == Spare(s.Key.Claim).Key
}

// Foreign reports whether the claim of the alias was made by another event, from another source.
func (p Keys) Foreign(s *KeyState) bool {
	return s.Alias.Found && identity.OriginOf(s.Alias.Content).Apart(p.Origin(p.Alias), s.Differs(s.Alias))
}

// Deciding returns the record that says whether the message was processed. That of the alias does so only if a
// message with one key has made it: a copy with two keys would have claimed the key, too.
func (p Keys) Deciding(s *KeyState) (_ driver.Record, ambiguous bool) {
	key := s.Key
	if p.Displaced(s) {
		key = s.Spare
	}

	linked := MadeAs(MarkLink, s.Alias, s.AliasLink) || MadeAs(OwnLink, s.Alias, s.AliasLink)
	if key.Found || !s.Alias.Found || linked || p.Foreign(s) {
		return key, false
	}
	return s.Alias, p.Shared && !s.Alias.Split()
}
