package endpoint

import (
	"net/http"
	"strings"
)

const (
	keyHeader      = "Idempotency-Key"
	replayedHeader = "Idempotent-Replayed"

	maxKey = 255
)

var callerEscaper = strings.NewReplacer("%", "%25", "/", "%2F")

// Key returns the key of a request's claim, as "sekali explain" and "sekali erase" take it: the caller, a slash, and
// the value of Idempotency-Key without quotes. A slash or percent sign in the caller is percent-encoded.
func Key(caller, idempotencyKey string) string {
	return callerEscaper.Replace(caller) + "/" + idempotencyKey
}

// readKey returns the idempotency key of a request, or "" if it has none. ok is false if it is malformed.
func readKey(h http.Header) (key string, ok bool) {
	const maxQuoted = 2 + 2*maxKey

	values := h[keyHeader]
	if len(values) == 0 {
		return "", true
	}
	if len(values) > 1 || len(values[0]) > maxQuoted {
		return "", false
	}

	key = strings.Trim(values[0], " \t")
	if strings.HasPrefix(key, `"`) {
		key = unquote(key)
	}

	unprintable := func(r rune) bool { return r < ' ' || r > '~' }
	if strings.TrimSpace(key) == "" || len(key) > maxKey || strings.ContainsFunc(key, unprintable) {
		return "", false
	}

	return key, true
}

// unquote returns the content of a string of RFC 8941, or "" if s is not exactly one.
func unquote(s string) string {
	var key strings.Builder
	for i := 1; i < len(s); i++ {
		switch s[i] {
		case '"':
			if i < len(s)-1 {
				return ""
			}
			return key.String()
		case '\\':
			if i++; i == len(s) || s[i] != '"' && s[i] != '\\' {
				return ""
			}
		}
		key.WriteByte(s[i])
	}

	return ""
}
