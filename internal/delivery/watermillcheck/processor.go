package watermillcheck

import (
	"reflect"
	"strings"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// IsProcessor reports whether a router's handler belongs to an event, event group or command processor of package cqrs.
// It returns false if Watermill's router works differently than it assumes.
func IsProcessor(handler message.HandlerFunc) bool {
	return isProcessorFunc(handler, "routerHandlerFunc") || IsEventGroup(handler)
}

// IsEventGroup is IsProcessor for event groups.
func IsEventGroup(handler message.HandlerFunc) bool {
	return isProcessorFunc(handler, "routerHandlerGroupFunc")
}

// IsUnknownEvent reports whether the text of an error says that a CQRS processor without AckOnUnknownEvent has no handler for
// an event. Watermill has no value for that error.
func IsUnknownEvent(text string) bool {
	return strings.Contains(text, "no handler found for event ") || strings.Contains(text, "received unexpected event type ")
}

func isProcessorFunc(handler message.HandlerFunc, maker string) bool {
	if !isAdapter(handler) || !adaptersAreReadable() {
		return false
	}

	inner := sourceOf(reflect.ValueOf(peek.Adapted[message.NoPublishHandlerFunc](handler)))

	return inner.inWatermill("components/cqrs") && inner.isIn(maker)
}

// isAdapter reports whether handler is the closure that AddConsumerHandler puts around its argument.
func isAdapter(handler message.HandlerFunc) bool {
	s := sourceOf(reflect.ValueOf(handler))
	return s.inWatermill("message") && s.isIn("AddConsumerHandler")
}

// adaptersAreReadable looks for a known func in its adapter.
var adaptersAreReadable = sync.OnceValue(func() bool {
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	if err != nil {
		return false
	}

	known := func(*message.Message) error { return nil }
	router.AddConsumerHandler("known", "", nil, known)
	adapter := router.Handlers()["known"]

	return isAdapter(adapter) && peek.CanReadAdapted(adapter, known)
})
