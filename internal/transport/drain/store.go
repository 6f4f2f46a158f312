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

// OnUnregistered is told of each stored letter that died in a queue without a registered consumer.
type OnUnregistered func(diedIn string)

// Linked is embedded in dlq.Letters, to which it adds no exported name. C is dlq.CollectorConfig.
type Linked[C any] struct {
	newStore func(C, OnUnregistered) Store
}

// LinkedTo returns the value to embed.
func LinkedTo[C any](newStore func(C, OnUnregistered) Store) Linked[C] { return Linked[C]{newStore} }

func (l Linked[C]) linkedStore() Linked[C] { return l }

// StoreOf returns the Collector of a dlq.Letters in its form for batches. unregistered may be nil.
func StoreOf[C any](letters interface{ linkedStore() Linked[C] }, config C, unregistered OnUnregistered) Store {
	return letters.linkedStore().newStore(config, unregistered)
}
