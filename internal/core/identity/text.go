package identity

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"errors"
	"fmt"
	"io"

	"github.com/sekali-mq/sekali/internal/base/textfile"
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
	return textfile.UTF8(body)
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
