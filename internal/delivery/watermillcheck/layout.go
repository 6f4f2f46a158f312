package watermillcheck

import (
	"reflect"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// Layout says where the claim of a handler begins among its middleware. The application adds a mark, which is
// service.App.Middleware. The claim begins at the handler's last mark, or before all middleware if it has none.
type Layout struct {
	// Marks counts the handler's marks.
	Marks int
	// LacksFailureMark says that a PoisonQueue is not directly followed by service.App.FailureMiddleware.
	LacksFailureMark bool

	outside, inside []source
	poisonQueues    []reflect.Value // the router's fields that have them
}

// LayoutOf returns the layout of a router's handler.
func LayoutOf(r *message.Router, handler string) Layout {
	var l Layout
	var afterPoisonQueue bool
	for _, m := range listOf(r, peek.RouterMiddlewares) {
		s := sourceOf(peek.MiddlewareFunc.Of(m))
		applies := isTrue(peek.MiddlewareIsRouterLevel.Of(m)) || text(peek.MiddlewareHandlerName.Of(m)) == handler
		if !applies || strings.HasPrefix(s.name, sekaliPath+"router/internal/mill.") {
			continue
		}

		isFailureMark := s.name == sekaliPath+"router/service.(*App).FailureMiddleware-fm"
		l.LacksFailureMark = l.LacksFailureMark || afterPoisonQueue && !isFailureMark
		afterPoisonQueue = strings.HasSuffix(s.name, stockMiddleware+".poisonQueue.Middleware-fm")

		switch {
		case isFailureMark:
		case s.name == sekaliPath+"router/service.(*App).Middleware-fm":
			l.Marks++
			l.outside = append(l.outside, l.inside...)
			l.inside = nil
		case afterPoisonQueue:
			l.poisonQueues = append(l.poisonQueues, peek.MiddlewareFunc.Of(m))
			l.inside = append(l.inside, s)
		default:
			l.inside = append(l.inside, s)
		}
	}

	return l
}

// HasOutside reports whether middleware runs outside the claim.
func (l Layout) HasOutside() bool { return len(l.outside) > 0 }

// Wrappers counts what a router applies to each handler that it starts. A started handler misses what is added later.
type Wrappers struct {
	RouterMiddleware, HandlerMiddleware       int
	PublisherDecorators, SubscriberDecorators int
}

// WrappersOf counts the middleware and the decorators of a router.
func WrappersOf(r *message.Router) Wrappers {
	w := Wrappers{
		PublisherDecorators:  len(listOf(r, peek.RouterPublisherDecorators)),
		SubscriberDecorators: len(listOf(r, peek.RouterSubscriberDecorators)),
	}
	for _, m := range listOf(r, peek.RouterMiddlewares) {
		if isTrue(peek.MiddlewareIsRouterLevel.Of(m)) {
			w.RouterMiddleware++
		} else {
			w.HandlerMiddleware++
		}
	}

	return w
}

// listOf returns the elements of a router's slice, or none if it lacks the field.
func listOf(r *message.Router, field peek.Field) (all []reflect.Value) {
	list := field.Of(reflect.ValueOf(r))
	if list.Kind() != reflect.Slice {
		return nil
	}
	for i := range list.Len() {
		all = append(all, list.Index(i))
	}

	return all
}

// HandlerOf returns the name of the handler to which a router has given a decorated subscriber, which is a pointer. Call it
// in that subscriber's Subscribe, while the router holds its lock. ok is false if the router's fields are unknown.
func HandlerOf(r *message.Router, subscriber message.Subscriber) (name string, ok bool) {
	handlers := peek.RouterHandlers.Of(reflect.ValueOf(r))
	if handlers.Kind() != reflect.Map {
		return "", false
	}

	wanted := peek.Behind(reflect.ValueOf(subscriber))
	for name, handler := range handlers.Seq2() {
		its := peek.HandlerSubscriber.Of(handler)
		if its.IsValid() && its.Type() == wanted.Type() && address(its) == address(wanted) {
			return name.String(), true
		}
	}

	return "", false
}

// CloseTimeout returns the CloseTimeout that the application has given its router, or 0 for Watermill's default.
func CloseTimeout(r *message.Router) time.Duration {
	given := peek.RouterCloseTimeout.Of(reflect.ValueOf(r))
	standard := peek.RouterCloseTimeout.Of(reflect.ValueOf(message.NewDefaultRouter(nil)))
	if !given.CanInt() || given.Int() == standard.Int() {
		return 0
	}

	return time.Duration(given.Int())
}
