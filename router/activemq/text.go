package activemq

import (
	"bytes"
	"unicode/utf16"
	"unicode/utf8"
)

// Java's modified UTF-8 has two bytes for NUL, and a surrogate pair of three bytes each for a character above U+FFFF.

// toModifiedUTF8 converts valid UTF-8 that has no NUL. It returns b itself if that changes nothing.
func toModifiedUTF8(b []byte) []byte {
	first := bytes.IndexFunc(b, func(r rune) bool { return r > 0xFFFF })
	if first < 0 {
		return b
	}

	out := bytes.Clone(b[:first])
	for _, r := range string(b[first:]) {
		if r <= 0xFFFF {
			out = utf8.AppendRune(out, r)
			continue
		}

		high, low := utf16.EncodeRune(r)
		for _, half := range [...]rune{high, low} {
			out = append(out, 0xED, 0x80|byte(half>>6&0x3F), 0x80|byte(half&0x3F))
		}
	}

	return out
}

// fromModifiedUTF8 leaves all other bytes as they are, so valid UTF-8 does not change.
func fromModifiedUTF8(b []byte) []byte {
	if utf8.Valid(b) {
		return b
	}

	out := make([]byte, 0, len(b))
	for len(b) > 0 {
		switch r := utf16.DecodeRune(surrogate(b), surrogate(b[min(3, len(b)):])); {
		case r != utf8.RuneError:
			out, b = utf8.AppendRune(out, r), b[6:]
		case bytes.HasPrefix(b, []byte{0xC0, 0x80}):
			out, b = append(out, 0), b[2:]
		default:
			out, b = append(out, b[0]), b[1:]
		}
	}

	return out
}

// surrogate returns the half of a pair with which b begins, or something else.
func surrogate(b []byte) rune {
	if len(b) < 3 || b[0] != 0xED || b[1]&0xC0 != 0x80 || b[2]&0xC0 != 0x80 {
		return 0
	}

	return 0xD000 | rune(b[1]&0x3F)<<6 | rune(b[2]&0x3F)
}
