package order_test

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

// stackLosingInserts returns a consumer with one attempt, whose inserts into a table lose their connection.
func stackLosingInserts(t *testing.T, table string) (stack *middleware.Stack, dead <-chan *message.Message) {
	ctx, pool := t.Context(), faultdb.Open(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "db")))
	testkit.Must(t, errors.Join(sqliteinbox.Migrate(ctx, pool.DB, sqliteinbox.Config{}), order.Migrate(ctx, pool.DB)))
	box, err := sqliteinbox.Open(ctx, pool.DB, sqliteinbox.Config{Config: inbox.Config{Service: "shop", Logger: quiet}})
	testkit.Must(t, err)
	store, err := order.Open(ctx, pool.DB)
	testkit.Must(t, err)

	r := &rig{dead: make(chan *message.Message, 1)}
	stack, err = middleware.NewStack(box, r, middleware.StackConfig{
		Config: middleware.Config{Consumer: "orders", Queue: "orders"}, Order: store.By(order.Config{}), MaxAttempts: 1, Logger: quiet,
	})
	testkit.Must(t, err)

	pool.Set(faultdb.Faults{Statement: func(_ context.Context, text string) error {
		if strings.Contains(text, "INTO "+table) && strings.Contains(text, "VALUES") {
			return faultdb.ErrLost
		}
		return nil
	}})

	return stack, r.dead
}

// Without the proof, a redrive leaves the letter, and its group stays blocked.
func TestTheLetterOfAnEarlyMessageProvesThatItWasNotProcessed(t *testing.T) {
	stack, dead := stackLosingInserts(t, "sekali_order_held")
	testkit.Must(t, stack.StartOrder(t.Context(), "orders"))

	_, err := stack.Middleware(message.PassthroughHandler)(event("a", 2))
	testkit.Must(t, err)

	if letter := receive(t, dead); letter.Metadata[wire.HeaderClaimedAt] == "" {
		t.Errorf("the letter does not say when its attempt held the claim: %v", letter.Metadata)
	}
}

func TestAnOutageAtTheStartIsNoConfigurationError(t *testing.T) {
	stack, _ := stackLosingInserts(t, "sekali_order_groups")

	if err := stack.StartOrder(t.Context(), "orders"); inbox.ClassOf(err) != driver.Down {
		t.Errorf("got class %v, want %v: %v", inbox.ClassOf(err), driver.Down, err)
	}
}
