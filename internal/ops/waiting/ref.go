package waiting

import (
	"strconv"
	"strings"
)

// Ref names a retry or a timer. A retry that fails again gets a new Ref.
type Ref struct {
	// Database can be empty if the system has only one.
	Database string
	// InOutbox marks a retry that waits among the timers. The two tables of retries number their rows separately.
	InOutbox bool
	ID       int64
}

const outboxMark = "o"

// String returns "7", "o7", "mail:7" or "mail:o7".
func (r Ref) String() string {
	text := strconv.FormatInt(r.ID, 10)
	if r.InOutbox {
		text = outboxMark + text
	}
	if r.Database != "" {
		text = r.Database + ":" + text
	}

	return text
}

// ParseRef reads what String returns.
func ParseRef(text string) (r Ref, ok bool) {
	colon := strings.LastIndex(text, ":")
	number, inOutbox := strings.CutPrefix(text[colon+1:], outboxMark)
	id, err := strconv.ParseInt(number, 10, 64)

	return Ref{Database: text[:max(colon, 0)], InOutbox: inOutbox, ID: id}, err == nil && id > 0 && colon != 0
}
