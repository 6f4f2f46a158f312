package calls_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

type typedEvent struct{ kind, body string }

func (e typedEvent) Header(name string) (any, bool) { return e.kind, name == "type" }
func (e typedEvent) MessageID() string              { return "" }
func (e typedEvent) Body() []byte                   { return []byte(e.body) }

func TestOpenCallIsComparedByValueAndType(t *testing.T) {
	testkit.FullOnly(t)
	everywhere(t, courier.Config{}, func(r *rig) {
		conflicts := func(key string, e typedEvent, want bool) {
			r.Helper()
			c := inbox.Claim{Consumer: consumer, Key: key}
			c.Fingerprint, c.Content = inbox.Fingerprints(e)

			box := r.process(calls.Config{Timeout: time.Minute})
			out, err := box.Do(r.Context(), c, func(context.Context) error { return context.DeadlineExceeded })
			if errors.Is(err, inbox.ErrConflict) != want {
				r.Errorf("%s, %v: %s, %v", key, e, out, err)
			}
		}

		conflicts("k", typedEvent{"paid", `{"a":1}`}, false)
		conflicts("k", typedEvent{"paid", `{ "a": 1 }`}, false)
		conflicts("k", typedEvent{"paid", `{"a":2}`}, true)
		conflicts("k", typedEvent{"cancelled", `{"a":1}`}, true)

		conflicts("older", typedEvent{"paid", `{"a":1}`}, false)
		r.exec("UPDATE sekali_calls SET content_print = NULL") // as older releases left it
		conflicts("older", typedEvent{"paid", `{"a":1}`}, false)
		conflicts("older", typedEvent{"paid", `{"a":2}`}, true)
	})
}
