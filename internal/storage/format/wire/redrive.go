package wire

import (
	"regexp"
	"strings"
)

// RedriveMark stands between the key of a letter and what makes it a new one.
const RedriveMark = "#redrive-"

var redriveSuffix = regexp.MustCompile(RedriveMark + `[0-9A-Za-z-]+$`)

// RedrivePrefix returns the beginning of every new key that a redrive makes from a key.
func RedrivePrefix(key string) string { return key + RedriveMark }

// HasRedriveMark reports whether a key, or a value of HeaderKey, has a RedriveMark anywhere.
func HasRedriveMark(key string) bool { return strings.Contains(key, RedriveMark) }

// HasRedriveSuffix reports whether a key ends with a suffix that a redrive appends.
func HasRedriveSuffix(key string) bool { return redriveSuffix.MatchString(key) }

// TrimRedriveSuffix removes the suffix of the last redrive from a key. BaseKey cuts at the first RedriveMark instead.
func TrimRedriveSuffix(key string) string { return redriveSuffix.ReplaceAllString(key, "") }

// BaseKey returns a key as it was before it was redriven as new.
func BaseKey(key string) string {
	base, _, _ := strings.Cut(key, RedriveMark)
	return base
}
