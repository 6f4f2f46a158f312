package watermillcheck

import (
	"reflect"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// PoisonQueue and PoisonQueueWithFilter return the same method, so only its receiver tells them apart.

// PoisonQueueMaker is Watermill's PoisonQueueWithFilter. It is an argument because its package links further modules.
type PoisonQueueMaker func(p message.Publisher, topic string, filter func(error) bool) (message.HandlerMiddleware, error)

// poisonsAll reports whether a PoisonQueue takes each message of the handler that fails. Later messages then pass it without
// Sekali, too. The result is false if Watermill works differently than it assumes.
func (a Application) poisonsAll(h Handler) bool {
	return a.NewPoisonQueue != nil && a.NewPoisonQueue.isReadable() && slices.ContainsFunc(h.Layout.poisonQueues, lacksFilter)
}

// PoisonFilter returns whether any PoisonQueue of the handler takes an error, or nil if it has none. known is false if
// Watermill works differently than it assumes.
func (l Layout) PoisonFilter(newPoisonQueue PoisonQueueMaker) (takes func(error) bool, known bool) {
	if len(l.poisonQueues) == 0 {
		return nil, true
	}
	if !newPoisonQueue.isReadable() {
		return nil, false
	}

	var filters []func(error) bool
	for _, field := range l.poisonQueues {
		filters = append(filters, peek.PoisonFilter(field))
	}

	return func(err error) bool {
		return slices.ContainsFunc(filters, func(filter func(error) bool) bool { return filter(err) })
	}, true
}

func lacksFilter(field reflect.Value) bool {
	return strings.HasSuffix(sourceOf(reflect.ValueOf(peek.PoisonFilter(field))).file, stockMiddleware+"/"+poisonQueue.file)
}

// isReadable looks for a known filter in its middleware.
func (newPoisonQueue PoisonQueueMaker) isReadable() bool {
	known := func(error) bool { return true }
	middleware, err := newPoisonQueue(nil, "known", known)

	return err == nil && peek.CanReadPoisonFilter(middleware, known)
}
