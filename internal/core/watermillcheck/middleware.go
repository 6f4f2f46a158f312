package watermillcheck

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

const (
	stockMiddleware = "/message/router/middleware"

	deduplicatingPublisher = "middleware.deduplicatingPublisherDecorator"
	dropsRepeatedPublish   = "the Deduplicator's PublisherDecorator drops a message whose first publish failed " +
		"or was rolled back: remove it"
)

// unsafeMiddleware is stock middleware that gives wrong results inside a claim.
type unsafeMiddleware struct {
	file, receiver string
	reason         string
}

var refusedMiddleware = []unsafeMiddleware{
	{
		file: "deduplicator.go", receiver: "(*Deduplicator)",
		reason: "Watermill's Deduplicator drops the retry of a failed message: remove it, the claim deduplicates; " +
			"for another key than the message's ID, set Key in Config.Handlers",
	},
	{
		file:   "duplicator.go",
		reason: "Watermill's Duplicator runs the handler twice in one transaction: remove it, and test duplicates with servicetest",
	},
	{
		file: "ignore_errors.go", receiver: "IgnoreErrors",
		reason: "Watermill's IgnoreErrors hides whether the handler's writes should commit: remove it, " +
			"and return nil to commit or service.Skip to roll back",
	},
	{
		file: "poison.go", receiver: "poisonQueue",
		reason: "Watermill's PoisonQueue, also inside a DelayedRequeuer, publishes a message that is retried, too: " +
			"remove it, the service keeps retries and dead letters; in place of a filter, return service.Permanent(err); " +
			"if something reads the poison topic, publish an event after the last attempt",
	},
	{file: "retry.go", receiver: "Retry", reason: replacesRetry},
}

const replacesRetry = "Watermill's Retry cannot repeat a handler inside its transaction, so the service would retry " +
	"against its settings: remove it, set Delays and MaxAttempts in Config.Router.Stack, " +
	"and return service.Permanent(err) where ShouldRetry returns false"

func (m unsafeMiddleware) matches(s source) bool {
	return strings.HasSuffix(s.file, stockMiddleware+"/"+m.file) ||
		strings.HasSuffix(s.name, stockMiddleware+"."+m.receiver+".Middleware-fm") ||
		strings.HasSuffix(s.name, stockMiddleware+".(*"+m.receiver+").Middleware-fm")
}

// CheckMiddleware refuses the stock middleware and publisher decorators that give wrong results inside a claim.
func (a Application) CheckMiddleware() error {
	var errs []error
	refuse := func(reason string, applies func(h Handler) bool) {
		var names []string
		for _, h := range a.Handlers {
			if applies(h) {
				names = append(names, h.Name)
			}
		}
		if len(names) > 0 {
			errs = append(errs, fmt.Errorf("handlers %q: %s", names, reason))
		}
	}

	for _, m := range refusedMiddleware {
		refuse(m.reason, func(h Handler) bool {
			byHand := m.matches(sourceOf(reflect.ValueOf(h.Func)))
			return byHand || slices.ContainsFunc(a.middlewareOf(h), m.matches)
		})
	}
	refuse(SecondClaim, func(h Handler) bool { return slices.ContainsFunc(a.middlewareOf(h), source.claims) })
	refuse(dropsRepeatedPublish, func(h Handler) bool {
		return slices.ContainsFunc(layersOf(h.Publisher), func(l layer) bool {
			return !l.optional && stockType(l.value) == deduplicatingPublisher
		})
	})

	return errors.Join(errs...)
}

// delayOnError only sets metadata for a requeuer, which the service's retries replace.
var delayOnError = unsafeMiddleware{file: "delay_on_error.go", receiver: "DelayOnError"}

// IgnoredMiddleware warns of the stock middleware that has no effect.
func (a Application) IgnoredMiddleware() []Warning {
	var f findings
	for _, h := range a.Handlers {
		if slices.ContainsFunc(a.middlewareOf(h), delayOnError.matches) {
			r := reporter{to: &f, subject: fmt.Sprintf("handler %q", h.Name)}
			r.warn("Watermill's DelayOnError has no effect, and by default the service first retries after 5 s: " +
				"remove it, and set Delays in Config.Router.Stack")
		}
	}

	return f.warnings
}

// middlewareOf includes the outermost closure, which reveals stock middleware that a function of the application applies.
func (a Application) middlewareOf(h Handler) []source {
	all := []source{sourceOf(reflect.ValueOf(h.Chain))}

	added := at(reflect.ValueOf(a.Router), "middlewares")
	if added.Kind() != reflect.Slice {
		return all
	}
	for i := range added.Len() {
		m := added.Index(i)
		if isTrue(at(m, "IsRouterLevel")) || text(at(m, "HandlerName")) == h.Name {
			all = append(all, sourceOf(at(m, "Handler")))
		}
	}

	return all
}

// SecondClaim refuses Sekali's own middleware on the router of a service.
const SecondClaim = "the service already deduplicates its handlers: remove middleware.Idempotent " +
	"from its router, and set their Consumer and Key in Config.Handlers"

// claims recognises the method values of package middleware, and the closures that they return.
func (s source) claims() bool {
	return strings.Contains(s.name, "/sekali/middleware.(*Stack).") ||
		strings.Contains(s.name, "/sekali/middleware.(*Idempotent).") ||
		strings.Contains(s.name, "/sekali/internal/core/stack.")
}
