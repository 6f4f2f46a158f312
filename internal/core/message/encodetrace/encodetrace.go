// Package encodetrace reports the messages that a service.Topic encodes, as net/http/httptrace reports requests. The
// hook travels in a context, because the released Topic.Message has no other argument that could carry it.
package encodetrace

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Event describes one encoded value.
type Event struct {
	Topic   string
	Message *message.Message
	Value   any
	// EventID calls the EventID of the topic with Value. It is nil if the topic has none.
	EventID func() string
	// EventIDAt is the program counter of the topic's EventID, for its file and line.
	EventIDAt uintptr
}

// Hook runs on the goroutine that encodes. It must not change the message.
type Hook func(Event)

type hookKey struct{}

// With returns a context with a hook.
func With(ctx context.Context, h Hook) context.Context { return context.WithValue(ctx, hookKey{}, h) }

// From returns the hook of a context, or nil.
func From(ctx context.Context) Hook {
	h, _ := ctx.Value(hookKey{}).(Hook)
	return h
}
