package registryrow

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// BindTraits returns the stored form of a consumer's traits. It begins with a hash of the stored topology, because older
// releases replace the topology and leave the traits.
func BindTraits(topology, traits string) string {
	hash := sha256.Sum256([]byte(topology))
	return hex.EncodeToString(hash[:8]) + " " + traits
}

// BoundTraits reverses BindTraits. It returns "" if the topology has changed since.
func BoundTraits(topology, stored string) string {
	traits, current := strings.CutPrefix(stored, BindTraits(topology, ""))
	if !current {
		return ""
	}

	return traits
}
