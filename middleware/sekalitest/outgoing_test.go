package sekalitest_test

import (
	"context"
	"database/sql"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

func TestMistakesInRequests(t *testing.T) {
	t.Parallel()
	s := sqlite(t)
	for name, test := range map[string]struct {
		call func(ctx context.Context, c *courier) ([]*message.Message, error)
		says string
	}{
		"two requests with one key": {func(ctx context.Context, c *courier) ([]*message.Message, error) {
			if _, err := c.book(ctx, plainHTTP, calls.Key(ctx)); err != nil {
				return nil, err
			}
			return c.book(ctx, plainHTTP, calls.Key(ctx))
		}, "two requests with the key,its own key"},
		"a lost answer is taken for a rejection": {func(ctx context.Context, c *courier) ([]*message.Message, error) {
			answer, _ := c.book(ctx, sendsKeys, "")
			if ctx.Err() != nil {
				answer = []*message.Message{message.NewMessage("", []byte("rejected"))}
			}
			return answer, nil
		}, "ignores the error of a call"},
		"a request without the context": {func(_ context.Context, c *courier) ([]*message.Message, error) {
			return c.book(context.Background(), sendsKeys, "")
		}, "becomes uncertain,calls.Transport,its answer was lost"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCourier(t)
			h := func(msg *message.Message) ([]*message.Message, error) { return test.call(msg.Context(), c) }
			check(t, reported(t, func(t testing.TB) {
				sekalitest.OnceCall(t, s, order(), remembers, func(*sql.DB) message.HandlerFunc { return h }, &c.booked)
			}), test.says)
		})
	}
}
