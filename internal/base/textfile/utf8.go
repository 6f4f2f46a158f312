package textfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"unicode/utf16"
	"unicode/utf8"
)

// UTF8 removes a byte order mark and converts UTF-16. It recognises UTF-16 without the mark by two ASCII characters at
// its start. Keys and content prints of messages depend on the result, so the rule never changes.
func UTF8(b []byte) ([]byte, error) {
	switch {
	case bytes.HasPrefix(b, []byte("\xef\xbb\xbf")):
		return b[3:], nil
	case bytes.HasPrefix(b, []byte("\xff\xfe")):
		return fromUTF16(b[2:], binary.LittleEndian)
	case bytes.HasPrefix(b, []byte("\xfe\xff")):
		return fromUTF16(b[2:], binary.BigEndian)
	case len(b) < 4 || len(b)%2 != 0:
	case b[1] == 0 && b[3] == 0 && b[0] != 0 && b[2] != 0:
		return fromUTF16(b, binary.LittleEndian)
	case b[0] == 0 && b[2] == 0 && b[1] != 0 && b[3] != 0:
		return fromUTF16(b, binary.BigEndian)
	}
	return b, nil
}

// fromUTF16 refuses what utf16.Decode would replace: different bodies must not become equal.
func fromUTF16(b []byte, order binary.ByteOrder) ([]byte, error) {
	if len(b)%2 != 0 {
		return nil, errors.New("the body ends inside a UTF-16 character")
	}

	text := make([]byte, 0, len(b)/2)
	for i := 0; i < len(b); i += 2 {
		r := rune(order.Uint16(b[i:]))
		if utf16.IsSurrogate(r) {
			var low rune
			if i += 2; i < len(b) {
				low = rune(order.Uint16(b[i:]))
			}
			if r = utf16.DecodeRune(r, low); r == utf8.RuneError {
				return nil, fmt.Errorf("the body has half a UTF-16 surrogate pair at byte %d", i)
			}
		}
		text = utf8.AppendRune(text, r)
	}
	return text, nil
}
