package identity

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

// MaxExpanded is the largest size to which a body is decompressed. It is RabbitMQ's default limit for a message.
const MaxExpanded = 16 << 20

// ErrTooLarge means that a body expands to more than MaxExpanded.
var ErrTooLarge = errors.New("the body expands to more than 16 MiB")

// Text returns a body without gzip or zlib compression and byte order mark, and UTF-16 as UTF-8. It returns any other
// body as it is. The first bytes decide, because bridges drop or keep content-encoding regardless of the body.
func Text(body []byte) ([]byte, error) {
	body, err := Decompress(body)
	if err != nil {
		return nil, err
	}
	return UTF8(body)
}

// Decompress returns a body without gzip or zlib compression.
func Decompress(body []byte) ([]byte, error) {
	switch {
	case has(body, "\x1f\x8b\x08"):
		return expand(gzip.NewReader(bytes.NewReader(body)))
	case has(body, "\x78\x01"), has(body, "\x78\x5e"), has(body, "\x78\x9c"), has(body, "\x78\xda"):
		return expand(zlib.NewReader(bytes.NewReader(body)))
	}
	return body, nil
}

func has(b []byte, prefix string) bool {
	return len(b) >= len(prefix) && string(b[:len(prefix)]) == prefix
}

// expand returns the output of a decompressor. It takes the results of its constructor.
func expand(r io.Reader, err error) ([]byte, error) {
	var body []byte
	if err == nil {
		body, err = io.ReadAll(io.LimitReader(r, MaxExpanded+1))
	}

	switch {
	case err != nil:
		return nil, fmt.Errorf("decompress the body: after %d bytes: %w", len(body), err)
	case len(body) > MaxExpanded:
		return nil, ErrTooLarge
	}
	return body, nil
}

// UTF8 is Text without decompression. It recognises UTF-16 without a byte order mark by two ASCII characters at its start.
func UTF8(b []byte) ([]byte, error) {
	switch {
	case has(b, "\xef\xbb\xbf"):
		return b[3:], nil
	case has(b, "\xff\xfe"):
		return fromUTF16(b[2:], binary.LittleEndian)
	case has(b, "\xfe\xff"):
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
