// Package alias keeps a message recognisable whose key earlier releases read differently.
//
// Such a message claims both keys. The claim of the alias is an ordinary one, so that old instances find duplicates
// and conflicts by it. Two more rows link the keys, one for each direction. They are claims, too, with the other key
// in place of a fingerprint: so every store keeps, renames and purges them, without a migration.
package alias

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Pair has the two keys of one message, in stored form.
type Pair struct {
	Key, Alias string
	// Shared: events of different sources can have this alias and the same body.
	Shared bool
}

// ErrAmbiguous means that a Shared alias was claimed without a link.
var ErrAmbiguous = errors.New("its ID was claimed without a CloudEvents source, so it may be a copy or another event: " +
	"discard it if it took effect, or else redrive it with a new key")

type contextKey struct{}

// With returns a context in which the claim of p.Key has an alias.
func With(ctx context.Context, p Pair) context.Context {
	return context.WithValue(ctx, contextKey{}, &p)
}

// From returns the pair of a stored key, or nil.
func From(ctx context.Context, key string) *Pair {
	if p, ok := ctx.Value(contextKey{}).(*Pair); ok && p.Key == key {
		return p
	}
	return nil
}

// Kind is the first byte of a link's fingerprint.
type Kind byte

const (
	// Mark leads from an alias to the key that claimed it.
	Mark Kind = 0xa1
	// Own leads from a key to the alias with which it was claimed.
	Own Kind = 0xa3
	// Copy leads from a claim that existed before to the other key of a copy.
	Copy Kind = 0xa2
)

// LinkOf returns the row to look up for the link of c.
func LinkOf(c driver.Claim) driver.Claim {
	sum := sha256.Sum256([]byte(c.Key))
	return driver.Claim{Consumer: c.Consumer, Key: "sekali-alias:" + hex.EncodeToString(sum[:16])}
}

// Link returns the row that leads from c to another key.
func Link(c driver.Claim, kind Kind, to string) driver.Claim {
	link := LinkOf(c)
	link.Fingerprint = append([]byte{byte(kind)}, to...)
	return link
}

// Target returns the key to which a link leads, or "".
func Target(link driver.Record) string {
	if len(link.Fingerprint) == 0 {
		return ""
	}
	return string(link.Fingerprint[1:])
}

// MadeAs reports whether the link of a claim has a kind. A link that is older than the claim is of a deleted one.
func MadeAs(kind Kind, claim, link driver.Record) bool {
	return claim.Found && Target(link) != "" && Kind(link.Fingerprint[0]) == kind &&
		!link.ProcessedAt.Before(claim.ProcessedAt)
}

// Spare returns the claim that stands in for c if its key is taken by the alias of another message. That happens if
// both order numbers and message IDs are counters.
func Spare(c driver.Claim) driver.Claim {
	c.Key = LinkOf(c).Key + ":spare"
	return c
}

// State is what a store has of a Pair.
type State struct{ Key, KeyLink, Alias, AliasLink, Spare driver.Record }

// Inbox looks up claims.
type Inbox interface {
	Lookup(ctx context.Context, cs ...driver.Claim) ([]driver.Record, error)
}

// Rows returns the claims of a State, in the order of its fields.
func (p Pair) Rows(consumer string) []driver.Claim {
	key, old := driver.Claim{Consumer: consumer, Key: p.Key}, driver.Claim{Consumer: consumer, Key: p.Alias}
	return []driver.Claim{key, LinkOf(key), old, LinkOf(old), Spare(key)}
}

// Lookup reads the committed state.
func (p Pair) Lookup(ctx context.Context, b Inbox, consumer string) (State, error) {
	r, err := b.Lookup(ctx, p.Rows(consumer)...)
	if err != nil {
		return State{}, err
	}
	return State{r[0], r[1], r[2], r[3], r[4]}, nil
}

// Displaced reports whether the spare claim counts instead of the key.
func (s *State) Displaced() bool {
	return MadeAs(Mark, s.Key, s.KeyLink) || Target(s.AliasLink) == Spare(s.Key.Claim).Key
}

// Deciding returns the record that says whether the message was processed. That of the alias does so only if a
// message with one key has made it: a copy with two keys would have claimed the key, too.
func (p Pair) Deciding(s *State) (_ driver.Record, ambiguous bool) {
	key := s.Key
	if s.Displaced() {
		key = s.Spare
	}

	if key.Found || !s.Alias.Found || MadeAs(Mark, s.Alias, s.AliasLink) || MadeAs(Own, s.Alias, s.AliasLink) {
		return key, false
	}
	return s.Alias, p.Shared && !s.Alias.Split()
}
