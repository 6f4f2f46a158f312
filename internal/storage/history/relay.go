package history

import "context"

// Setback is why the relay of an outbox could not send.
type Setback struct {
	// Topic is empty if the error concerns all, as one of the database does.
	Topic string `json:"topic,omitempty"`
	// Text is the last error, without secrets.
	Text string `json:"text"`
}

// RelayLink is embedded in an outbox.Outbox, which it gives no exported name.
type RelayLink struct {
	read func(ctx context.Context) ([]Setback, error)
}

// LinkRelay returns the value to embed.
func LinkRelay(read func(ctx context.Context) ([]Setback, error)) RelayLink { return RelayLink{read} }

func (l RelayLink) relayLink() RelayLink { return l }

type relayLinked interface{ relayLink() RelayLink }

// SetbacksOf returns a reader of what holds up the running relays of an *outbox.Outbox, in any process. It needs no
// migration, and is a few seconds behind. Relays of older releases report nothing, nor does any other value.
func SetbacksOf(outbox any) func(context.Context) ([]Setback, error) {
	if o, ok := outbox.(relayLinked); ok {
		return o.relayLink().read
	}
	return func(context.Context) ([]Setback, error) { return nil, nil }
}
