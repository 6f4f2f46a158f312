package wire

import (
	"encoding/hex"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox"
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

// StoredForms returns how a key may be stored: as an operator typed it, if that is the hash which
// sekali prints for long keys, and as the inbox stores a key.
func StoredForms(key string) []string {
	digest, ok := strings.CutPrefix(key, "sha256:")
	if b, err := hex.DecodeString(digest); ok && err == nil && len(b) == 32 {
		return []string{key, inbox.StoredKey(key)}
	}
	return []string{inbox.StoredKey(key)}
}
