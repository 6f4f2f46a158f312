//go:build long

package sekalitest_test

import (
	"context"
	"database/sql"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

func TestSettingsOfProviders(t *testing.T) {
	t.Parallel()
	s := sqlite(t)
	find := func(context.Context, string) (*message.Message, error) {
		return message.NewMessage(watermill.NewUUID(), []byte("label")), nil
	}
	once := func(ctx context.Context, c *courier) ([]*message.Message, error) { return c.book(ctx, sendsKeys, "") }

	for name, test := range map[string]struct {
		config calls.Config
		call   func(ctx context.Context, c *courier) ([]*message.Message, error)
		says   string // empty for a correct handler
	}{
		"the wrong header": {calls.Config{Remembers: time.Hour, Header: "Request-Id"}, once, "has 2 effects,Config.Header"},
		"long waits":       {calls.Config{Find: find, FindAfter: time.Hour, Rate: 0.001}, once, ""},
		"the random key of an SDK": {remembers, func(ctx context.Context, c *courier) ([]*message.Message, error) {
			return c.book(ctx, sendsKeys, watermill.NewUUID())
		}, ""},
		"two steps": {remembers, func(ctx context.Context, c *courier) ([]*message.Message, error) {
			if _, err := once(ctx, c); err != nil {
				return nil, err
			}
			return once(calls.Step(ctx, "return label"), c)
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCourier(t)
			h := func(msg *message.Message) ([]*message.Message, error) { return test.call(msg.Context(), c) }
			text := reported(t, func(t testing.TB) {
				sekalitest.OnceCall(t, s, order(), test.config, func(*sql.DB) message.HandlerFunc { return h }, &c.booked)
			})
			if test.says == "" && text != "" {
				t.Errorf("a correct handler is refused: %s", text)
			}
			check(t, text, test.says)
		})
	}
}
