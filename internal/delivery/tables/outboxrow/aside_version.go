package outboxrow

import (
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/shown"
)

// AsideVersion identifies a message that was set aside as an operator sees it, see package shown. A move changes its topic.
func AsideVersion(topic string, refusedAt time.Time) string { return shown.Version(topic, refusedAt) }

// JoinVersions returns the Note.Version of a change of several messages. versions are in the order of their IDs in the
// call. An empty one accepts any row.
func JoinVersions(versions []string) string { return strings.Join(versions, ",") }

// SplitVersions is the reverse of JoinVersions for n messages.
func SplitVersions(joined string, n int) []string {
	versions := make([]string, n)
	copy(versions, strings.Split(joined, ","))

	return versions
}
