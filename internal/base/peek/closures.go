package peek

import "reflect"

// The variables of a closure have no names that could be checked. So each read has a probe, which looks for a known function
// in a closure made for the purpose. A probe only compares addresses. Never read unless it has succeeded.

// closure is how Go stores a func whose first captured variable is a T.
type closure[T any] struct {
	_     uintptr // the code
	first T
}

// closureOf takes the variable or field that holds a func.
func closureOf[T any](fn reflect.Value) *closure[T] {
	return *(**closure[T])(fn.Addr().UnsafePointer())
}

func variable[F any](fn F) reflect.Value { return reflect.ValueOf(&fn).Elem() }

func addressOf[F any](fn F) uintptr {
	return reflect.ValueOf(closureOf[struct{}](variable(fn))).Pointer()
}

// Adapted returns the function around which Watermill's AddConsumerHandler has put an adapter.
func Adapted[Inner, Adapter any](adapter Adapter) Inner {
	return closureOf[Inner](variable(adapter)).first
}

// CanReadAdapted is the probe for [Adapted].
func CanReadAdapted[Inner, Adapter any](adapter Adapter, known Inner) bool {
	return Adapted[uintptr](adapter) == addressOf(known)
}

// poisonQueue has the layout of the receiver of the method value that Watermill's PoisonQueue returns.
type poisonQueue[Filter any] struct {
	_      string // the topic
	_      any    // the publisher
	filter Filter
}

// PoisonFilter returns the filter of the PoisonQueue in a [MiddlewareFunc].
func PoisonFilter(middleware reflect.Value) func(error) bool {
	return closureOf[poisonQueue[func(error) bool]](middleware).first.filter
}

// CanReadPoisonFilter is the probe for [PoisonFilter].
func CanReadPoisonFilter[Middleware any](middleware Middleware, known func(error) bool) bool {
	return closureOf[poisonQueue[uintptr]](variable(middleware)).first.filter == addressOf(known)
}
