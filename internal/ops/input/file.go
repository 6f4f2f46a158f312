package input

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"unicode"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/textfile"
)

// MaxFile is the size of the largest file. It is RabbitMQ's default limit for a message.
const MaxFile = 16 << 20

// errFileTooLarge means that the input has more than MaxFile bytes.
var errFileTooLarge = errors.New("it is larger than 16 MiB, the limit for a body: check that it is the right file")

// ReadFile returns the bytes of a file, or those of stdin if the name is "-".
func ReadFile(name string, stdin io.Reader) ([]byte, error) {
	if name == "-" {
		return readLimited(stdin)
	}

	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()

	return readLimited(file)
}

// readLimited returns the bytes of r. It stops at the limit.
func readLimited(r io.Reader) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(r, MaxFile+1))
	if len(b) > MaxFile {
		return nil, errFileTooLarge
	}
	return b, err
}

// ParseBody returns the message body that a saved file means. JSON becomes UTF-8 without a byte order mark; nothing else
// changes. It refuses what begins like JSON but is none, and other text with a byte order mark.
func ParseBody(saved []byte) ([]byte, error) {
	text, err := textfile.UTF8(saved)
	start := bytes.TrimLeftFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })

	switch {
	case err == nil && hasPrefix(start, "{", "[", "'{", "```", "// ", "/*"): // also quoted, fenced or commented
		if err := checkJSON(text); err != nil {
			return nil, fmt.Errorf("it is not valid JSON: %w", err)
		}
		return text, nil
	case !hasPrefix(saved, "\xef\xbb\xbf", "\xff\xfe", "\xfe\xff", "\x00\x00\xfe\xff"):
		return saved, nil
	case err == nil && (len(text) == 0 || checkJSON(text) == nil):
		return text, nil
	}
	return nil, errors.New("it begins with a byte order mark: save it as UTF-8 without one")
}

func hasPrefix(b []byte, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return bytes.HasPrefix(b, []byte(prefix)) })
}

// checkJSON says in which line a text stops being JSON in UTF-8. It builds no values, so it needs little memory. More
// than 10,000 levels of nesting are an error.
func checkJSON(text []byte) error {
	line := func(offset int) int { return 1 + bytes.Count(text[:offset], []byte("\n")) }

	for i := 0; i < len(text); {
		r, size := utf8.DecodeRune(text[i:])
		if r == utf8.RuneError && size == 1 {
			return fmt.Errorf("line %d: byte %#x is of another encoding than UTF-8", line(i), text[i])
		}
		i += size
	}
	if json.Valid(text) {
		return nil
	}

	err := json.Unmarshal(text, new(json.RawMessage))
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d: %w", line(max(0, int(syntax.Offset)-1)), err)
	}
	return err
}
