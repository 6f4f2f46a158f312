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
	worksOutside   bool // of the claim
}

// beforeMark is the fix for middleware that works outside the claim.
const beforeMark = "add it with AddMiddleware, before Sekali's Middleware; a handler that has its own gets Sekali's again after it"

var poisonQueue = unsafeMiddleware{
	file: "poison.go", receiver: "poisonQueue", worksOutside: true,
	reason: "Watermill's PoisonQueue is inside the transaction, where it would hide the handler's error: " + beforeMark,
}

var refusedMiddleware = []unsafeMiddleware{
	{
		file: "deduplicator.go", receiver: "(*Deduplicator)",
		reason: "Watermill's Deduplicator drops the retry of a failed message: remove it, the claim deduplicates; " +
			"for another key than the message's ID, set Key in Config.Handlers",
	},
	{
		file: "duplicator.go", worksOutside: true,
		reason: "Watermill's Duplicator runs the handler twice in one transaction: " + beforeMark,
	},
	{
		file: "ignore_errors.go", receiver: "IgnoreErrors",
		reason: "Watermill's IgnoreErrors hides whether the handler's writes should commit: remove it, " +
			"and return nil to commit or service.Skip to roll back",
	},
	poisonQueue,
	{
		file: "retry.go", receiver: "Retry", worksOutside: true,
		reason: "Watermill's Retry cannot repeat a handler inside its transaction: " + beforeMark,
	},
}

const (
	requeuesLetters = "Watermill's DelayedRequeuer, or a PoisonQueue with DelayOnError, would retry a message that is a dead " +
		"letter, too: remove both, and set Delays and MaxAttempts in Config.Router.Stack"
	missesReturned = "the messages that they return commit with the claim, so your own middleware before Sekali's Middleware " +
		"cannot change them: move it after Sekali's Middleware"
)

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
			return slices.ContainsFunc(h.inside(), m.matches) || !m.worksOutside && slices.ContainsFunc(h.Layout.outside, m.matches)
		})
	}
	refuse(requeuesLetters, func(h Handler) bool { return len(h.Layout.poisonQueues) > 0 && h.has(delayOnError.matches) })
	refuse(missesReturned, func(h Handler) bool {
		return h.Publisher != nil && slices.ContainsFunc(h.Layout.outside, source.isOfApplication)
	})
	refuse(SecondClaim, func(h Handler) bool { return h.has(source.claims) })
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
		if h.has(delayOnError.matches) {
			r := reporter{to: &f, subject: fmt.Sprintf("handler %q", h.Name)}
			r.warn("Watermill's DelayOnError has no effect, and by default the service first retries after 5 s: " +
				"remove it, and set Delays in Config.Router.Stack")
		}
	}

	return f.warnings
}

// inside returns what runs inside the handler's claim. The handler itself and its outermost closure count, because they reveal
// stock middleware that a function of the application has applied.
func (h Handler) inside() []source {
	all := append([]source{sourceOf(reflect.ValueOf(h.Func))}, h.Layout.inside...)
	if h.Layout.Marks == 0 {
		all = append(all, sourceOf(reflect.ValueOf(h.Chain)))
	}

	return all
}

// has reports whether the handler has a middleware, inside or outside its claim.
func (h Handler) has(matches func(source) bool) bool {
	return slices.ContainsFunc(h.inside(), matches) || slices.ContainsFunc(h.Layout.outside, matches)
}

// isOfApplication reports whether a middleware is not part of Watermill.
func (s source) isOfApplication() bool {
	return !strings.HasPrefix(s.name, watermillPath+"/") && !s.inWatermill("message/router/middleware")
}

// SecondClaim refuses Sekali's own middleware on the router of a service.
const SecondClaim = "the service already deduplicates its handlers: remove middleware.Idempotent " +
	"from its router, and set their Consumer and Key in Config.Handlers"

// claims recognises the method values of package middleware, and the closures that they return.
func (s source) claims() bool {
	return strings.Contains(s.name, "/sekali/middleware.(*Idempotent).") || strings.Contains(s.name, "/sekali/internal/delivery/stack.")
}
