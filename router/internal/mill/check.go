package mill

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Settings are what the checks of the start need to know of the service.
type Settings struct {
	// HasLane and Unordered are as in watermillcheck.Application.
	HasLane, Unordered bool
	// Concurrency returns the concurrency that the application has set for a consumer, or 0.
	Concurrency func(consumer string) int
	// HasKeyLanes reports whether a consumer has service.Options.Lane.
	HasKeyLanes func(consumer string) bool
	// HasKeyRule reports whether the application has chosen a consumer's key rule.
	HasKeyRule func(consumer string) bool
	// Paused has the consumers that an operator has paused.
	Paused []string
	// Allowed has the losses that the application accepts.
	Allowed watermillcheck.Loss
	// Operators get the warnings that may mean a loss.
	Operators *history.Recorder
}

// Check refuses the middleware, subscribers and publishers that would lose or double effects, and logs each warning once.
// Call it after each Add.
func (h *Host) Check(s Settings) error {
	for _, c := range h.consumers {
		for _, handler := range c.Handlers {
			handler.drops.operators.Store(s.Operators)
		}
	}

	app := h.application()
	app.HasLane = s.HasLane
	app.Unordered = s.Unordered
	app.Allowed = s.Allowed
	if h.Publishers.Lane != nil {
		app.SendLanes = lanesAtOnce
	}
	for i, handler := range app.Handlers {
		app.Handlers[i].Paused = slices.Contains(s.Paused, handler.Consumer)
		app.Handlers[i].Concurrency = s.Concurrency(handler.Consumer)
		app.Handlers[i].KeyLanes = s.HasKeyLanes(handler.Consumer)
		app.Handlers[i].HasKeyRule = s.HasKeyRule(handler.Consumer)
	}

	warnings, err := app.CheckPubSubs()
	for _, w := range append(warnings, app.IgnoredMiddleware()...) {
		subjects := strings.Join(w.Subjects, ", ")
		if h.warned.First(w.Text + subjects) {
			h.logger.Warn(w.Text, "affects", subjects)
			w.Show(s.Operators)
		}
	}

	return errors.Join(h.CheckMiddleware(), err)
}

// CheckMiddleware is the part of Check that also applies to a test with other Pub/Subs.
func (h *Host) CheckMiddleware() error { return h.application().CheckMiddleware() }

func (h *Host) application() watermillcheck.Application {
	app := watermillcheck.Application{
		Router: h.router, Publishers: make(map[string]message.Publisher), NewPoisonQueue: middleware.PoisonQueueWithFilter,
	}
	for name, o := range h.Publishers.named() {
		app.Publishers[name] = o.target
	}

	for _, consumer := range slices.Sorted(maps.Keys(h.consumers)) {
		for _, handler := range h.consumers[consumer].Handlers {
			if handler.wanted.Err() != nil {
				continue
			}
			checked := watermillcheck.Handler{
				Name: handler.Name, Consumer: consumer, Topic: handler.Topic,
				Func: handler.fn, Chain: handler.chain, Layout: handler.layout, Subscriber: handler.subscriber,
			}
			if handler.publishes() {
				checked.Publisher = handler.publisher
			}
			app.Handlers = append(app.Handlers, checked)
		}
	}

	return app
}
