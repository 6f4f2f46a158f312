package wire

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/secret"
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

// FirstError returns the value of HeaderFirstError or HeaderOtherError for a result of Reason.
func FirstError(reason string) string { return cut(reason, MaxChainHeader) }

// placePattern matches a PlaceSuffix without its leading space.
var placePattern = regexp.MustCompile(`\(number (\d+) of group ("(?:[^"\\]|\\.)*")\)$`)

// PlaceSuffix ends the reason of an ordered message, so that operators' tools can read its group and number.
func PlaceSuffix(group string, number int64) string {
	return fmt.Sprintf(" (number %d of group %q)", number, group)
}

// ParsePlace reads the PlaceSuffix of a reason. ok is false if the reason has none.
func ParsePlace(reason string) (group string, number int64, ok bool) {
	m := placePattern.FindStringSubmatch(reason)
	if m == nil {
		return "", 0, false
	}

	number, numberErr := strconv.ParseInt(m[1], 10, 64)
	group, groupErr := strconv.Unquote(m[2])
	return group, number, numberErr == nil && groupErr == nil
}

// MaskReason masks the secrets in a reason. Its PlaceSuffix stays: the group is a key, even if it looks like a URL.
func MaskReason(text string) string {
	masked := secret.Mask(text)
	if masked == text {
		return text
	}
	if at := placePattern.FindStringIndex(text); at != nil && at[0] > 0 {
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
