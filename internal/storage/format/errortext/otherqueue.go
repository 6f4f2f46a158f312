package errortext

import (
	"fmt"
	"strconv"
	"strings"
)

// OtherQueue begins the refusal of a start whose consumer is registered with another queue. AskedFor continues it.
const OtherQueue = "the name belongs to queue"

// AskedFor names the registered queue, and the one that a start has asked for.
func AskedFor(registered, asked string) string { return beforeAsked(registered) + strconv.Quote(asked) }

func beforeAsked(registered string) string { return fmt.Sprintf(" %q, and this is queue ", registered) }

// AskedQueues returns the queues that the stored error of a start asks for in place of a registered one.
func AskedQueues(text, registered string) (asked []string) {
	for _, rest := range strings.Split(text, OtherQueue+beforeAsked(registered))[1:] {
		quoted, _ := strconv.QuotedPrefix(rest) // a stored text can be cut off
		if queue, err := strconv.Unquote(quoted); err == nil {
			asked = append(asked, queue)
		}
	}

	return asked
}
