package drain

import (
	"errors"

	"github.com/ThreeDotsLabs/watermill/message"
)

// ErrOutage marks a result of a Store that is not due to its message. If the loop ends with it, the Store gets no later
// message, because that would overtake the one that has failed.
var ErrOutage = errors.New("the database fails")

// A Store keeps messages in their order, and returns a result for each. The loop acks a message whose result is nil, and
// nacks the others. A Store may ack a message earlier, if it has to wait for a later one.
type Store func(batch []*message.Message) []error

// OneByOne makes a Store of a handler.
func OneByOne(handle message.NoPublishHandlerFunc) Store {
	return func(batch []*message.Message) []error {
		results := make([]error, len(batch))
		for i, msg := range batch {
			results[i] = handle(msg)
		}

		return results
	}
}
