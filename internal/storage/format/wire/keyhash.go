package wire

// A key can be personal data, such as an email address, or the caller of an HTTP request. So it is replaced by its hash
// where it leaves its own message: in the headers of the events that it causes, and in the audit log after an erase.
// Older releases wrote the key itself there, so every reader accepts both forms.

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
)

// keyHash matches the results of HashKey.
var keyHash = regexp.MustCompile(`^` + hashPrefix + `[0-9a-f]{64}(?:` + RedriveMark + `[0-9A-Za-z-]{1,64})?$`)

// HashKey returns the hash of a key in stored form: "sha256:" and the SHA-256 of the original key in hex. A key that is a
// hash already stays as it is. The suffix of a redrive stays behind the hash, so that BaseKey still works.
func HashKey(stored string) string {
	if stored == "" || IsKeyHash(stored) {
		return stored
	}

	base := BaseKey(stored)
	if hashed := hashOf(base) + stored[len(base):]; base == stored || IsKeyHash(hashed) {
		return hashed
	}

	return hashOf(stored)
}

// IsKeyHash reports whether a text has the form of a result of HashKey.
func IsKeyHash(text string) bool {
	return strings.HasPrefix(text, hashPrefix) && keyHash.MatchString(text)
}

// SameKey reports whether two keys in stored form are equal, if either or both may be hashed.
func SameKey(a, b string) bool {
	if IsKeyHash(a) == IsKeyHash(b) {
		return a == b
	}

	return HashKey(a) == HashKey(b)
}

// KeyForms returns the StoredForms of a key that an operator typed, and its hash.
func KeyForms(typed string) []string {
	forms := StoredForms(typed)
	if hashed := HashKey(forms[0]); !slices.Contains(forms, hashed) {
		forms = append(forms, hashed)
	}

	return forms
}

func hashOf(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hashPrefix + hex.EncodeToString(sum[:])
}
