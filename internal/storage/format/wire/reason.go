package wire

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/secret"
)

// MaxReason is the longest reason that Reason returns, in bytes.
const MaxReason = 4 << 10

// Reason returns the text of an error for the header of a dead letter: masked, valid UTF-8 without
// NUL, at most MaxReason bytes. All headers together must fit one frame of the broker.
func Reason(err error) string {
	if err == nil {
		return ""
	}
	s := MaskReason(err.Error())
	if len(s) > 2*MaxReason {
		s = s[:2*MaxReason]
	}
	s = strings.ToValidUTF8(s, "\uFFFD")
	return cut(strings.ReplaceAll(s, "\x00", "\uFFFD"), MaxReason)
}

// Place matches the end of the reason of an ordered message, from which operators' tools read its number and group.
var Place = regexp.MustCompile(`\(number (\d+) of group ("(?:[^"\\]|\\.)*")\)$`)

// MaskReason masks the secrets in a reason. Its Place stays: the group is a key, even if it looks like a URL.
func MaskReason(text string) string {
	masked := secret.Mask(text)
	if masked == text {
		return text
	}
	if at := Place.FindStringIndex(text); at != nil && at[0] > 0 {
		return secret.Mask(text[:at[0]-1]) + text[at[0]-1:]
	}
	return masked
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
