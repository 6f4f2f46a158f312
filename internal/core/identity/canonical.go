package identity

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

const (
	// maxDepth limits nesting. Deeper documents are compared as bytes.
	maxDepth = 1000
	// maxInline is the largest object that is not replaced by its hash. Each enclosing object copies it again.
	maxInline = 512
)

// canonical writes a form that is equal for two JSON documents exactly if their values are equal. Its hash is stored,
// so it must never change. encoding/json would allocate for each value, and merge invalid characters and repeated names.
type canonical struct {
	in      []byte
	next    int // the offset in in; storing a shorter slice would cost a write barrier
	out     []byte
	members []member // of all open objects

	top       []rawMember // of the document, if it is an object
	nonFinite bool        // the document has NaN or Infinity
}

// member has offsets in out.
type member struct{ name, value, end int }

// document reports whether text is one object or array. A bare number may as well be plain text, such as version 1.10.
func (c *canonical) document(text []byte) bool {
	c.in, c.next, c.out, c.members = text, 0, c.out[:0], c.members[:0]
	c.top = c.top[:0]
	c.nonFinite = false

	first := c.peek()
	ok := (first == '{' || first == '[') && c.value(0) && c.peek() == 0 && c.next == len(text)
	c.in = nil
	return ok
}

// peek skips white space, and returns the next byte or 0.
func (c *canonical) peek() byte {
	c.next = skipSpace(c.in, c.next)
	return at(c.in, c.next)
}

// take reads b if it is the very next byte.
func (c *canonical) take(b byte) bool {
	if at(c.in, c.next) != b {
		return false
	}
	c.next++
	return true
}

// token is take after white space.
func (c *canonical) token(b byte) bool { return c.take(b) || c.peek() == b && c.take(b) }

// standardWords is how many of the words are JSON.
const standardWords = 3

// words include those that Python writes for floats.
var words = []string{"true", "false", "null", "NaN", "Infinity", "-Infinity"}

func (c *canonical) value(depth int) bool {
	first := c.peek()
	switch {
	case c.take('"'):
		return c.text()
	case c.take('{'):
		return depth < maxDepth && c.object(depth+1)
	case c.take('['):
		return depth < maxDepth && c.array(depth+1)
	}

	for i, word := range words {
		if word[0] == first && has(c.in[c.next:], word) {
			c.nonFinite = c.nonFinite || i >= standardWords
			c.next += len(word)
			c.out = append(c.out, word...)
			return true
		}
	}
	return c.number()
}

func (c *canonical) array(depth int) bool {
	c.out = append(c.out, '[')
	for first := true; !c.token(']'); first = false {
		if !first && !c.token(',') || !c.value(depth) {
			return false
		}
	}
	c.out = append(c.out, ']')
	return true
}

func (c *canonical) object(depth int) bool {
	start, outer := len(c.out), len(c.members)
	for first := true; !c.token('}'); first = false {
		name := len(c.out)
		if !first && !c.token(',') || !c.token('"') {
			return false
		}
		raw := rawMember{name: c.next - 1}
		if !c.text() {
			return false
		}
		raw.nameEnd = c.next

		value := len(c.out)
		if !c.token(':') || !c.value(depth) {
			return false
		}
		c.members = append(c.members, member{name, value, len(c.out)})
		if depth == 1 {
			raw.end = c.next
			c.top = append(c.top, raw)
		}
	}

	c.sort(start, c.members[outer:])
	c.members = c.members[:outer]
	return true
}

// sort rewrites the object at start. Repeated names keep their order, because parsers disagree on which one counts.
func (c *canonical) sort(start int, members []member) {
	slices.SortStableFunc(members, func(a, b member) int {
		if longer := (a.value - a.name) - (b.value - b.name); longer != 0 { // a name begins with its length
			return longer
		}
		return bytes.Compare(c.out[a.name:a.value], c.out[b.name:b.value])
	})

	out := c.out
	end := len(out)
	out = append(out, '{')
	for _, m := range members {
		out = append(out, out[m.name:m.end]...)
	}
	out = append(out, '}')

	if sorted := out[end:]; len(sorted) <= maxInline {
		out = append(out[:start], sorted...)
	} else {
		sum := sha256.Sum256(sorted)
		out = append(append(out[:start], '#'), sum[:]...)
	}
	c.out = out
}

// text reads a string after its opening quote, and writes its length and bytes.
func (c *canonical) text() bool {
	c.out = append(c.out, '"', 0, 0, 0, 0)
	start := len(c.out)

	for {
		end := plainEnd(c.in, c.next)
		c.out = append(c.out, c.in[c.next:end]...)
		c.next = end

		if c.take('"') {
			binary.BigEndian.PutUint32(c.out[start-4:], uint32(len(c.out)-start)) //nolint:gosec // bodies are far below 4 GiB
			return true
		}
		if !c.escape() {
			return false
		}
	}
}

// escapes can follow a backslash, besides u.
const escapes = `"\/bfnrt`

func (c *canonical) escape() bool {
	if at(c.in, c.next) != '\\' {
		return false
	}
	if i := strings.IndexByte(escapes, at(c.in, c.next+1)); i >= 0 {
		c.next, c.out = c.next+2, append(c.out, "\"\\/\b\f\n\r\t"[i])
		return true
	}

	r, rest := codeUnit(c.in[c.next:])
	if r < 0 {
		return false
	}
	if !utf16.IsSurrogate(r) {
		c.next, c.out = len(c.in)-len(rest), utf8.AppendRune(c.out, r)
		return true
	}

	low, after := codeUnit(rest)
	if pair := utf16.DecodeRune(r, low); pair != utf8.RuneError {
		c.next, c.out = len(c.in)-len(after), utf8.AppendRune(c.out, pair)
	} else { // WTF-8 keeps lone surrogates apart
		c.next, c.out = len(c.in)-len(rest), append(c.out, 0xed, 0x80|byte(r>>6&0x3f), 0x80|byte(r&0x3f))
	}
	return true
}

// codeUnit reads \uXXXX, or returns -1.
func codeUnit(in []byte) (r rune, rest []byte) {
	if len(in) < 6 || in[0] != '\\' || in[1] != 'u' {
		return -1, in
	}

	var unit [2]byte
	if _, err := hex.Decode(unit[:], in[2:6]); err != nil {
		return -1, in
	}
	return rune(binary.BigEndian.Uint16(unit[:])), in[6:]
}

func (c *canonical) digits() (digits []byte) {
	digits = c.in[c.next:digitsEnd(c.in, c.next)]
	c.next += len(digits)
	return digits
}

// number writes the significant digits and a power of ten: 1.50 equals 15e-1, and nothing is rounded.
func (c *canonical) number() bool {
	sign := byte('+')
	if c.take('-') {
		sign = '-'
	}
	whole := c.digits()
	if len(whole) == 0 || len(whole) > 1 && whole[0] == '0' {
		return false
	}

	var fraction []byte
	if c.take('.') {
		if fraction = c.digits(); len(fraction) == 0 {
			return false
		}
	}
	power, ok := c.exponent()

	start := len(c.out)
	c.out = append(append(c.out, whole...), fraction...)
	all := bytes.TrimLeft(c.out[start:], "0")
	significant := bytes.TrimRight(all, "0")
	power += int64(len(all) - len(significant) - len(fraction))
	if len(significant) == 0 {
		sign, power = '+', 0
	}

	c.out = binary.AppendVarint(append(append(c.out[:start], significant...), sign), power)
	return ok
}

func (c *canonical) exponent() (power int64, ok bool) {
	if !c.take('e') && !c.take('E') {
		return 0, true
	}

	negative := !c.take('+') && c.take('-')
	power, err := strconv.ParseInt(string(c.digits()), 10, 32)
	if negative {
		power = -power
	}
	return power, err == nil
}
