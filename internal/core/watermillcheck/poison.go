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

// lacksFilter takes the field in which a router keeps the middleware.
func lacksFilter(field reflect.Value) bool {
	middleware := *(*message.HandlerMiddleware)(field.Addr().UnsafePointer())
	filter := closureOf[poisonReceiver[func(error) bool]](middleware).first.filter

	return strings.HasSuffix(sourceOf(reflect.ValueOf(filter)).file, stockMiddleware+"/"+poisonQueue.file)
}

// isReadable looks for a known filter in its middleware. It compares addresses, and so follows no unknown pointer.
func (newPoisonQueue PoisonQueueMaker) isReadable() bool {
	known := func(error) bool { return true }
	middleware, err := newPoisonQueue(nil, "known", known)
	address := *(*uintptr)(unsafe.Pointer(&known)) //nolint:gosec // it is only compared

	return err == nil && closureOf[poisonReceiver[uintptr]](middleware).first.filter == address
}
