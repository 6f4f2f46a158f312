package letter

import (
	"bytes"
	"encoding/hex"
	"errors"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// Needle is a text that an operator searches for, in any case.
type Needle struct {
	lower string
	// caseless is the longest part that has only one spelling, such as "-17" in "order-17". It rules out most texts, which
	// then need no conversion to lower case.
	caseless string
}

// NewNeedle returns the Needle for a text. The empty text is found everywhere.
func NewNeedle(text string) Needle {
	n := Needle{lower: strings.ToLower(text)}

	mayHaveCase := func(r rune) bool { return r >= utf8.RuneSelf || unicode.IsLetter(r) }
	for part := range strings.FieldsFuncSeq(text, mayHaveCase) {
		if len(part) > len(n.caseless) {
			n.caseless = part
		}
	}

	return n
}

// In reports whether a text contains the needle.
func (n Needle) In(text string) bool {
	return strings.Contains(text, n.caseless) && strings.Contains(strings.ToLower(text), n.lower)
}

// InBody searches the first limit bytes of a body, which may be compressed, in UTF-16, or JSON with escapes.
func (n Needle) InBody(body []byte, limit int) (found, truncated bool) {
	text, truncated := BodyText(body, limit)

	return n.In(string(text)) || bytes.ContainsRune(text, '\\') && n.In(UnescapeJSON(text)), truncated
}

// BodyText returns the first limit bytes of a body, without compression and with UTF-16 as UTF-8.
func BodyText(body []byte, limit int) (text []byte, truncated bool) {
	truncated = len(body) > limit
	body = body[:min(len(body), limit)]
	text, err := identity.Text(body)
	if err != nil {
		text = body
	}

	truncated = truncated || len(text) > limit || errors.Is(err, identity.ErrTooLarge)

	return text[:min(len(text), limit)], truncated
}

// UnescapeJSON resolves the escapes of printable characters: Python writes ü as \u00fc, and PHP writes / as \/.
func UnescapeJSON(b []byte) string {
	text := make([]byte, 0, len(b))
	for len(b) > 0 {
		switch r, ok := unicodeEscape(b); {
		case ok:
			b = b[len(`\u0000`):]
			if low, ok := unicodeEscape(b); ok && utf16.IsSurrogate(r) {
				r, b = utf16.DecodeRune(r, low), b[len(`\u0000`):]
			}
			text = utf8.AppendRune(text, r)
		case len(b) > 1 && b[0] == '\\' && strings.IndexByte(`"\/`, b[1]) >= 0:
			text, b = append(text, b[1]), b[2:]
		default:
			text, b = append(text, b[0]), b[1:]
		}
	}

	return string(text)
}

func unicodeEscape(b []byte) (rune, bool) {
	if len(b) < len(`\u0000`) || b[0] != '\\' || b[1] != 'u' {
		return 0, false
	}

	var unit [2]byte
	_, err := hex.Decode(unit[:], b[2:6])

	return rune(unit[0])<<8 | rune(unit[1]), err == nil
}
