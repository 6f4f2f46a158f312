package wire

import (
	"strings"
	"time"
)

// Unstorable follows the name of a dead letter queue in that of the queue for letters that the database refuses.
const Unstorable = ".unstorable"

// RetryQueue names the retry queue of one step.
func RetryQueue(queue string, step time.Duration) string {
	s := step.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return queue + ".retry." + s
}
