// Package stomp is a client for STOMP 1.2 as ActiveMQ Classic speaks it. That differs from the specification in three
// ways: the names of headers are not escaped, every frame ends with NUL and a line feed, and an ERROR frame that names
// a receipt leaves the connection open.
package stomp

import (
	"strings"
	"unicode/utf8"
)

// Frame is one STOMP frame.
type Frame struct {
	Command string
	Header  Header
	Body    []byte
	// Damage says why a received frame is not whole. Its Header then still has what settles it.
	Damage string
}

// Header has the headers of a frame, without escapes.
type Header map[string]string

// MaxLine is the longest line of a header that is sent. ActiveMQ closes the connection at 10 kB.
const MaxLine = 10_000

var (
	escaper   = strings.NewReplacer(`\`, `\\`, "\n", `\n`, "\r", `\r`, ":", `\c`)
	unescaper = strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\r`, "\r", `\c`, ":")
)

func unescape(value string) string {
	if !strings.Contains(value, `\`) { // Replace would copy it
		return value
	}

	return unescaper.Replace(value)
}

// Carries reports whether a header arrives as it was sent. No other may be sent.
func Carries(name, value string) bool {
	return name != "" && !strings.ContainsAny(name, ":\\\r\n\x00") && !strings.Contains(value, "\x00") &&
		utf8.ValidString(name) && utf8.ValidString(value) && len(name)+1+len(escaper.Replace(value)) <= MaxLine
}

// Size returns about how many bytes the frame has.
func (f Frame) Size() int {
	n := len(f.Body)
	for name, value := range f.Header {
		n += len(name) + len(value) + len(":\n")
	}

	return n
}

// appendTo encodes the frame. A body with a NUL needs the header content-length.
func (f Frame) appendTo(b []byte) []byte {
	b = append(append(b, f.Command...), '\n')
	for name, value := range f.Header {
		b = append(append(b, name...), ':')
		b = append(append(b, escaper.Replace(value)...), '\n')
	}

	return append(append(append(b, '\n'), f.Body...), 0, '\n')
}

// Error is an ERROR frame.
type Error struct {
	// Message of the broker's exception.
	Message string
	// Trace is its stack trace, which begins with the class.
	Trace string
}

func (e *Error) Error() string { return "the broker says: " + e.Message }

func errorOf(f Frame) *Error {
	const limit = 1000

	message := f.Header["message"]

	return &Error{strings.ToValidUTF8(message[:min(limit, len(message))], ""), string(f.Body[:min(limit, len(f.Body))])}
}
