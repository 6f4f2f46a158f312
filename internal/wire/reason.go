package wire

import (
	"strings"
	"unicode/utf8"
)

// MaxReason is the longest reason that Reason returns, in bytes.
const MaxReason = 4 << 10

// Reason returns the text of an error for the header of a dead letter: valid UTF-8 without
// NUL, at most MaxReason bytes. All headers together must fit one frame of the broker.
func Reason(err error) string {
	if err == nil {
		return ""
	}
	s := err.Error()
	if len(s) > 2*MaxReason {
		s = s[:2*MaxReason]
	}
	s = strings.ToValidUTF8(s, "\uFFFD")
	return cut(strings.ReplaceAll(s, "\x00", "\uFFFD"), MaxReason)
}

// cut shortens valid UTF-8 to at most n bytes, and shows that something is missing.
func cut(s string, n int) string {
	const mark = " ..."
	if len(s) <= n {
		return s
	}
	end := n - len(mark)
	for end > 0 && !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end] + mark
}
