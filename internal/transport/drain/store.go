package drain

import "github.com/ThreeDotsLabs/watermill/message"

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
