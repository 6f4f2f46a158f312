package inbox

import (
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// StoredKey returns the form in which the column message_key keeps a key, the same
// for every database. Usually it is the key itself. It is "sha256:" and the hex
// digest of the key's bytes if the key is longer than 200 bytes, is not UTF-8, has a
// control character (U+0000-001F, 007F), or begins with "sha256:". Because of the
// last rule, no key can be chosen to equal the hash of another one.
func StoredKey(key string) string { return wire.StoredKey(key) }

// isBlank reports whether a key counts as absent: empty, or only spaces and tabs.
func isBlank(key string) bool { return strings.Trim(key, " \t") == "" }

// checkConsumer returns what is wrong with a consumer's name.
func checkConsumer(name string) error {
	switch {
	case name == "":
		return fmt.Errorf("consumer name is empty: use the name of the queue, or one of your own")
	case len(name) > driver.MaxConsumerBytes:
		return fmt.Errorf("consumer name %q has %d bytes, the limit is %d: choose a shorter name", name, len(name), driver.MaxConsumerBytes)
	case !wire.PlainText(name):
		return fmt.Errorf("consumer name %q must be UTF-8 without control characters", name)
	}
	return nil
}
