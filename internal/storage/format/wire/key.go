package wire

import (
	"encoding/hex"
	"strings"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// slashes escapes consumer names. Otherwise "a/b/k" would also be key "b/k" of consumer
// "a".
var slashes = strings.NewReplacer("%", "%25", "/", "%2F")

// GivenKey returns the value of HeaderKey: a key for one consumer only.
func GivenKey(consumer, key string) string { return slashes.Replace(consumer) + "/" + key }

// KeyFor reads a value of HeaderKey for a consumer with these names, present and former
// ones. ok is false if the key is for another consumer.
func KeyFor(value string, names ...string) (key string, ok bool) {
	for _, name := range names {
		if name == "" {
			continue
		}
		if key, ok := strings.CutPrefix(value, slashes.Replace(name)+"/"); ok && strings.Trim(key, " \t") != "" {
			return key, true
		}
	}
	return "", false
}

const hashPrefix = "sha256:"

// StoredKey returns the form in which tables keep a key. inbox.StoredKey documents the rule.
func StoredKey(key string) string {
	if len(key) <= driver.MaxKeyBytes && PlainText(key) && !strings.HasPrefix(key, hashPrefix) {
		return key
	}
	return hashOf(key)
}

// PlainText reports whether s is UTF-8 without control characters.
func PlainText(s string) bool {
	for i := range len(s) {
		if s[i] < 0x20 || s[i] == 0x7f {
			return false
		}
	}
	return utf8.ValidString(s)
}

// StoredForms returns how a key may be stored: as an operator typed it, if that is the hash which
// sekali prints for long keys, and as the inbox stores a key.
func StoredForms(key string) []string {
	digest, ok := strings.CutPrefix(key, hashPrefix)
	if b, err := hex.DecodeString(digest); ok && err == nil && len(b) == 32 {
		return []string{key, StoredKey(key)}
	}
	return []string{StoredKey(key)}
}
