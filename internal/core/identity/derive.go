package identity

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"
)

// Derive returns a UUID that depends only on a stored key and the parts. Consumers and providers remember the results, so
// they must never change.
//
// If the key is a UUID of version 7, the result has its time and version, which keeps the next index compact. Any other
// has version 8.
func Derive(key string, parts ...string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%x %x", key, parts))
	id, version := sum[:16], byte(8)
	if raw, ok := uuidV7(key); ok {
		copy(id, raw[:6])
		version = 7
	}
	id[6], id[8] = id[6]&0x0f|version<<4, id[8]&0x3f|0x80

	return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:])
}

func uuidV7(text string) (raw []byte, ok bool) {
	if len(text) != 36 || text[8] != '-' || text[13:15] != "-7" {
		return nil, false
	}
	raw, err := hex.DecodeString(strings.ReplaceAll(text, "-", ""))

	return raw, err == nil && len(raw) == 16
}
