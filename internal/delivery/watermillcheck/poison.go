package watermillcheck

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/ThreeDotsLabs/watermill/message"
)

// PoisonQueue and PoisonQueueWithFilter return the same method, so only its receiver tells them apart.

// PoisonQueueMaker is Watermill's PoisonQueueWithFilter. It is an argument because its package links further modules.
type PoisonQueueMaker func(p message.Publisher, topic string, filter func(error) bool) (message.HandlerMiddleware, error)

// poisonReceiver has the layout of that receiver.
type poisonReceiver[Filter any] struct {
	_      string
	_      message.Publisher
	filter Filter
}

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
		filters = append(filters, filterOf(field))
	}

	return func(err error) bool {
		return slices.ContainsFunc(filters, func(filter func(error) bool) bool { return filter(err) })
	}, true
}

// filterOf takes the field in which a router keeps the middleware.
func filterOf(field reflect.Value) func(error) bool {
	middleware := *(*message.HandlerMiddleware)(field.Addr().UnsafePointer())
	return closureOf[poisonReceiver[func(error) bool]](middleware).first.filter
}

func lacksFilter(field reflect.Value) bool {
	return strings.HasSuffix(sourceOf(reflect.ValueOf(filterOf(field))).file, stockMiddleware+"/"+poisonQueue.file)
}

// isReadable looks for a known filter in its middleware. It compares addresses, and so follows no unknown pointer.
func (newPoisonQueue PoisonQueueMaker) isReadable() bool {
	known := func(error) bool { return true }
	middleware, err := newPoisonQueue(nil, "known", known)
	address := *(*uintptr)(unsafe.Pointer(&known)) //nolint:gosec // it is only compared

	return err == nil && closureOf[poisonReceiver[uintptr]](middleware).first.filter == address
}
