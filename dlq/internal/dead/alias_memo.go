package dead

// A verdict needs both keys of a letter's message, see aliasJudge. With a rule such as "json:/id" they are in the body,
// and reading all bodies would make the verdicts of many letters slow. So the collector, which has the body at hand,
// stores the keys in the column key_memo.
//
// A memo begins with a digest of everything that its keys depend on. After an edit, also by a release that does not know
// the column, or under another rule, the digest no longer fits. The keys are then read from the body, as they are for
// a letter without a memo.

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// memoVersion must rise when letter.ReadKey finds other keys in any message. That outdates all memos.
const memoVersion = 1

// ReadPair returns the pair of keys in the letter's message, or nil. needsBody reports that the rule has read the body.
func ReadPair(l *Letter, rule inbox.Key) (_ *keyalias.Keys, needsBody bool) {
	m := &bodyProbe{View: View{&Death{Letter: *l}}}
	found, _ := letter.ReadKey(rule, m) // without a key, there is no alias

	return keyalias.KeysOf(found.Context(context.Background()), inbox.StoredKey(found.Key)), m.asked
}

// bodyProbe notes whether a key rule reads the body.
type bodyProbe struct {
	View

	asked bool
}

// Body implements inbox.Message.
func (p *bodyProbe) Body() []byte {
	p.asked = true
	return p.View.Body()
}

// Memoize returns the memo for a new letter, or nil if its consumer's rule is a func or needs only headers.
func (d *Death) Memoize(c *Registered) []byte {
	if c.KeyError != nil {
		return nil
	}

	stored := d.Letter
	stored.Message = Readable(d.Envelope, d.Message.Body) // the envelope rounds times
	pair, needsBody := ReadPair(&stored, c.Key)
	if !needsBody {
		return nil
	}

	memo := KeySource{Letter: &stored, Envelope: d.Envelope}.memoDigest(c.Key)
	if pair == nil {
		return memo
	}

	memo = AppendText(memo, pair.Key)
	memo = AppendText(memo, pair.Alias)

	return fmt.Append(memo, pair.Source, pair.AliasSource, pair.Last, pair.Shared)
}

// KeySource has the columns on which the keys of a letter depend, apart from its body. Decoding the headers of each letter
// would take half of the time of a verdict.
type KeySource struct {
	Letter   *Letter // without its message
	Envelope []byte  // without the prefix for a body in parts
	Memo     []byte
}

// Pair returns the keys in the memo, or else in the headers. If needsBody is true, neither has them.
func (s KeySource) Pair(rule inbox.Key) (pair *keyalias.Keys, needsBody bool, err error) {
	if memoized, ok := s.memoizedPair(rule); ok {
		return memoized, false, nil
	}

	s.Letter.Message, err = Decode(s.Envelope)
	if err != nil {
		return nil, false, fmt.Errorf("letter %d: %w", s.Letter.ID, err)
	}
	pair, needsBody = ReadPair(s.Letter, rule)
	s.Letter.Message = nil // the caller may keep many letters

	return pair, needsBody, nil
}

// memoizedPair returns what ReadPair would find in the whole message. ok is false if the letter has no memo that fits.
func (s KeySource) memoizedPair(rule inbox.Key) (_ *keyalias.Keys, ok bool) {
	if len(s.Memo) == 0 {
		return nil, false
	}
	rest, fits := bytes.CutPrefix(s.Memo, s.memoDigest(rule))
	if !fits || len(rest) == 0 {
		return nil, fits
	}

	r := &reader{b: rest}
	pair := &keyalias.Keys{}
	pair.Key = string(r.take(r.length()))
	pair.Alias = string(r.take(r.length()))
	_, err := fmt.Sscan(string(r.b), &pair.Source, &pair.AliasSource, &pair.Last, &pair.Shared)

	return pair, err == nil && !r.failed
}

// memoDigest covers the rule and all that a view shows to it.
func (s KeySource) memoDigest(rule inbox.Key) []byte {
	l := s.Letter
	inputs := make([]byte, 0, 128+len(s.Envelope))
	inputs = fmt.Appendf(inputs, "%d %q %t %q %x ", memoVersion, rule.String(), l.stored.AMQP, l.VirtualHost, l.stored.BodyPrint)
	sum := sha256.Sum256(append(inputs, s.Envelope...))

	return sum[:16]
}
