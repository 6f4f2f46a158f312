package identity

import (
	"bytes"
	"crypto/sha256"
	"sync"
)

// A claim has two hashes. The fingerprint covers the bytes of the body, or what the user's func returns. Its version
// stays 1, because older releases take every other version for a duplicate. The content print is stored beside it:
//
//	method  1 byte    what made the fingerprint
//	value   16 bytes  hash of the decoded body; JSON by value
//	body    17 bytes  default fingerprint, only with methodCustom
//	types   9 bytes   for each place in which the message names its type or topic: the place, and a hash
//	origin  1 byte    optional, see Origin
//
// A content print with an unknown method counts as absent.

const (
	version   = 1
	hashBytes = 16

	methodBody   = 1
	methodCustom = 2

	// maxPooled is the largest buffer that is kept for the next message.
	maxPooled = 1 << 20
)

// Message is the part of inbox.Message that has content.
type Message interface {
	Header(name string) (any, bool)
	Body() []byte
}

// Fingerprint returns the fingerprint of b.
func Fingerprint(b []byte) []byte {
	sum := sha256.Sum256(b)
	return append(append(make([]byte, 0, 1+hashBytes), version), sum[:hashBytes]...)
}

// ContentPrint returns the content print of m. custom says that a func of the user makes its fingerprint.
func ContentPrint(m Message, custom bool) []byte {
	sum := valueHashOf(m)
	out := append(append(make([]byte, 0, 1+hashBytes+typeBytes), methodBody), sum[:hashBytes]...)
	if custom {
		out[0] = methodCustom
		out = append(out, Fingerprint(m.Body())...)
	}
	return AppendTypes(out, m)
}

// ValueHash returns a hash of a body in which JSON counts by value.
func ValueHash(body []byte) []byte {
	sum := valueHash(body)
	return sum[:]
}

var canonicals = sync.Pool{New: func() any { return new(canonical) }}

// release returns c to the pool.
func (c *canonical) release() {
	if cap(c.out) <= maxPooled {
		canonicals.Put(c)
	}
}

// sum returns the hash of the document that c has read.
func (c *canonical) sum() [sha256.Size]byte {
	sum := sha256.Sum256(c.out)
	sum[0] ^= 1 // differs from a body that happens to be the canonical form
	return sum
}

func valueHash(body []byte) [sha256.Size]byte {
	text, err := Text(body)
	if err != nil {
		return sha256.Sum256(body)
	}

	c, _ := canonicals.Get().(*canonical)
	defer c.release()

	switch {
	case c.document(text):
		return c.sum()
	case bytes.HasPrefix(body, []byte("\x1f\x8b")), bytes.HasPrefix(body, []byte("\xef\xbb\xbf")): // gzip, UTF-8
		return sha256.Sum256(text)
	}
	return sha256.Sum256(body) // other encodings are guessed, which could merge binary bodies
}

// Prints are the two hashes of a message. Each may be absent.
type Prints struct{ Fingerprint, Content []byte }

// Value returns the hash that copies of a message most likely share: that of the body's value, unless a func of the
// user makes the fingerprint.
func (p Prints) Value() []byte {
	if f := parse(p.Content); f.method == methodBody {
		return f.value
	}
	return p.Fingerprint
}

// Body returns the hash of the body's value, and whether a func of the user makes the fingerprint.
func (p Prints) Body() (value []byte, custom bool) {
	f := parse(p.Content)
	return f.value, f.method == methodCustom
}

// Comparison is the result of Compare.
type Comparison int

// The results.
const (
	NotCompared Comparison = iota // a fingerprint is absent, or the versions differ
	Same
	OtherContent
	OtherType
	OtherTopic
)

// Conflict reports whether the messages are known to differ.
func (r Comparison) Conflict() bool { return r == OtherContent || r == OtherType || r == OtherTopic }

// Compare compares two messages with one key. Their order does not matter.
func Compare(a, b Prints) Comparison {
	x, y := parse(a.Content), parse(b.Content)
	bothCustom := x.method == methodCustom && y.method == methodCustom // the func may read headers, too

	switch {
	case OriginOf(a.Content).Apart(OriginOf(b.Content), false):
		return OtherContent
	case len(a.Fingerprint) == 0 || len(b.Fingerprint) == 0:
		return NotCompared
	case topicsDiffer(x, y):
		return OtherTopic
	case typesDiffer(x.types, y.types, x.method == methodCustom || y.method == methodCustom):
		return OtherType
	case bytes.Equal(a.Fingerprint, b.Fingerprint),
		x.method != 0 && !bothCustom && bytes.Equal(x.value, y.value),
		x.method == 0 && bytes.Equal(a.Fingerprint, y.body),
		y.method == 0 && bytes.Equal(b.Fingerprint, x.body):
		return Same
	case a.Fingerprint[0] != b.Fingerprint[0]:
		return NotCompared
	}
	return OtherContent
}

// fields of a content print. They are zero if it is absent.
type fields struct {
	method             byte
	value, body, types []byte
}

func parse(b []byte) fields {
	const n = 1 + hashBytes
	switch {
	case len(b) >= n && b[0] == methodBody:
		return fields{method: b[0], value: b[1:n], types: b[n:]}
	case len(b) >= 2*n && b[0] == methodCustom:
		return fields{method: b[0], value: b[1:n], body: b[n : 2*n], types: b[2*n:]}
	}
	return fields{}
}
