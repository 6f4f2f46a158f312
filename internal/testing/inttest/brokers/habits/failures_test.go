//go:build long

package habits

import (
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var failureHabits = []habit{
	{name: "`Retry` sets delays and attempts", wire: retries, want: "14 runs"},
	{name: "a service reads the topic of `PoisonQueue`", wire: poisons, want: "a: not yet after 1 runs"},
	{name: "`PoisonQueue` gets a message after the last try of `Retry`", wire: retriesAndPoisons, want: "a: not yet after 3 runs"},
}

// manyAttempts would take hours with Sekali's default delays, and end as a letter with its default attempts.
const manyAttempts = 14

func retry(attempts int) message.HandlerMiddleware {
	return middleware.Retry{MaxRetries: attempts - 1, InitialInterval: 10 * time.Millisecond}.Middleware
}

func (w *world) poisonQueue() message.HandlerMiddleware {
	poison, err := middleware.PoisonQueue(w.server.publisher(w.t), w.topic("poison"))
	testkit.Must(w.t, err)

	return poison
}

// addOwnMiddleware gives a middleware to one handler. Without the fix, it comes after the router's, and so after Sekali's.
func (w *world) addOwnMiddleware(h *message.Handler, m message.HandlerMiddleware) {
	h.AddMiddleware(m)
	if w.mode == fixed {
		h.AddMiddleware(w.first().app.Middleware)
	}
}

// fail returns errNotYet. With Sekali, it first writes an effect that the error must roll back.
func (w *world) fail(msg *message.Message) error {
	if w.mode != plain {
		if err := w.write(msg.Context(), "rolled back"); err != nil {
			return err
		}
	}

	return errNotYet
}

// addLateSuccess adds a handler that succeeds in the last of manyAttempts.
func addLateSuccess(w *world, name string) *message.Handler {
	w.config.Router.Stack.Delays = nil

	var runs atomic.Int32
	return w.handle(name, name, func(msg *message.Message) error {
		if runs.Add(1) < manyAttempts {
			return w.fail(msg)
		}
		return w.write(msg.Context(), fmt.Sprint(runs.Load(), " runs"))
	})
}

func retries(w *world) func() string {
	w.outside = []message.HandlerMiddleware{retry(manyAttempts)}
	addLateSuccess(w, "orders")

	return w.sends("a", 1)
}

func retriesOneHandler(w *world) func() string {
	for _, name := range []string{"orders", "returns"} { // the finding stands once for both
		w.addOwnMiddleware(addLateSuccess(w, name), retry(manyAttempts))
	}

	return w.sends("a", 1)
}

// addPoisoned adds a handler that always fails, and a reader of the poison topic. With Sekali, play also waits for the letter.
func addPoisoned(w *world) (h *message.Handler, play func() string) {
	var runs atomic.Int32
	h = w.handle("stock", "orders", func(msg *message.Message) error {
		runs.Add(1)
		return w.fail(msg)
	})
	w.watch("poison", func(msg *message.Message) string {
		return body(msg) + ": " + msg.Metadata.Get(middleware.ReasonForPoisonedKey)
	})

	return h, func() string {
		outcomes := 2
		if w.mode == plain {
			outcomes = 1
		}
		poisoned := strings.TrimSuffix(w.sends("a", outcomes)(), " letter")
		return fmt.Sprintf("%s after %d runs", poisoned, runs.Load())
	}
}

func poisons(w *world) func() string {
	w.outside = []message.HandlerMiddleware{w.poisonQueue()}
	_, play := addPoisoned(w)

	return play
}

func retriesAndPoisons(w *world) func() string {
	w.outside = []message.HandlerMiddleware{w.poisonQueue(), retry(3)}
	_, play := addPoisoned(w)

	return play
}

func poisonsOneHandler(w *world) func() string {
	h, play := addPoisoned(w)
	w.addOwnMiddleware(h, w.poisonQueue())

	return play
}
