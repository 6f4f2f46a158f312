package watermillcheck

import (
	"reflect"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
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
	for _, m := range listOf(r, "middlewares") {
		s := sourceOf(at(m, "Handler"))
		applies := isTrue(at(m, "IsRouterLevel")) || text(at(m, "HandlerName")) == handler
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
			l.poisonQueues = append(l.poisonQueues, at(m, "Handler"))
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
		PublisherDecorators: len(listOf(r, "publisherDecorators")), SubscriberDecorators: len(listOf(r, "subscriberDecorators")),
	}
	for _, m := range listOf(r, "middlewares") {
		if isTrue(at(m, "IsRouterLevel")) {
			w.RouterMiddleware++
		} else {
			w.HandlerMiddleware++
		}
	}

	return w
}

// listOf returns the elements of a router's slice, or none if it lacks the field.
func listOf(r *message.Router, name string) (all []reflect.Value) {
	list := at(reflect.ValueOf(r), name)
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
	handlers := at(reflect.ValueOf(r), "handlers")
	if handlers.Kind() != reflect.Map {
		return "", false
	}

	wanted := at(reflect.ValueOf(subscriber))
	for name, handler := range handlers.Seq2() {
		if its := at(handler, "subscriber"); its.IsValid() && its.Type() == wanted.Type() && address(its) == address(wanted) {
			return name.String(), true
		}
	}

	return "", false
}

// CloseTimeout returns the CloseTimeout that the application has given its router, or 0 for Watermill's default.
func CloseTimeout(r *message.Router) time.Duration {
	given := at(reflect.ValueOf(r), "config", "CloseTimeout")
	standard := at(reflect.ValueOf(message.NewDefaultRouter(nil)), "config", "CloseTimeout")
	if !given.CanInt() || given.Int() == standard.Int() {
		return 0
	}

	return time.Duration(given.Int())
}
