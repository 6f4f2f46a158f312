package identity

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// ErrOtherQueue begins the refusal of a consumer that is registered with another queue.
var ErrOtherQueue = errors.New("the name belongs to queue")

// OtherQueue returns ErrOtherQueue with the registered queue, and the one that a start has asked for.
func OtherQueue(registered, asked string) error {
	return fmt.Errorf("%w%s%q", ErrOtherQueue, beforeAsked(registered), asked)
}

func beforeAsked(registered string) string { return fmt.Sprintf(" %q, and this is queue ", registered) }

// AskedQueues finds the errors of OtherQueue for one registered queue in the stored text of a failed start, and returns
// the queues that they ask for.
func AskedQueues(text, registered string) (asked []string) {
	for _, rest := range strings.Split(text, ErrOtherQueue.Error()+beforeAsked(registered))[1:] {
		quoted, _ := strconv.QuotedPrefix(rest) // a stored text can be cut off
		if queue, err := strconv.Unquote(quoted); err == nil {
			asked = append(asked, queue)
		}
	}

	return asked
}
