package order_test

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

// stackLosingInserts returns a consumer with one attempt, whose inserts into a table lose their connection.
func stackLosingInserts(t *testing.T, table string) (ordered *stack.Stack, dead <-chan *message.Message) {
	ctx, pool := t.Context(), faultdb.Open(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "db")))
	testkit.Must(t, errors.Join(sqliteinbox.Migrate(ctx, pool.DB, sqliteinbox.Config{}), order.Migrate(ctx, pool.DB)))
	box, err := sqliteinbox.Open(ctx, pool.DB, sqliteinbox.Config{Config: inbox.Config{Service: "shop", Logger: quiet}})
	testkit.Must(t, err)
	store, err := order.Open(ctx, pool.DB)
	testkit.Must(t, err)

	r := &rig{dead: make(chan *message.Message, 1)}
	ordered, err = stack.New(box, r, stack.Options{
		Config: stack.Config{Consumer: "orders", Queue: "orders"}, Order: store.By(order.Config{}), MaxAttempts: 1,
		Delayer: r.delay, Logger: quiet,
	})
	testkit.Must(t, err)

	pool.Set(faultdb.Faults{Statement: func(_ context.Context, text string) error {
		if strings.Contains(text, "INTO "+table) && strings.Contains(text, "VALUES") {
			return faultdb.ErrLost
		}
		return nil
	}})

	return ordered, r.dead
}

// Without the proof, a redrive leaves the letter, and its group stays blocked.
func TestTheLetterOfAnEarlyMessageProvesThatItWasNotProcessed(t *testing.T) {
	ordered, dead := stackLosingInserts(t, "sekali_order_held")
	testkit.Must(t, ordered.StartOrder(t.Context(), "orders"))

	_, err := ordered.Middleware(message.PassthroughHandler)(event("a", 2))
	testkit.Must(t, err)

	if letter := receive(t, dead); letter.Metadata[wire.HeaderClaimedAt] == "" {
		t.Errorf("the letter does not say when its attempt held the claim: %v", letter.Metadata)
	}
}

func TestAnOutageAtTheStartIsNoConfigurationError(t *testing.T) {
	ordered, _ := stackLosingInserts(t, "sekali_order_groups")

	if err := ordered.StartOrder(t.Context(), "orders"); inbox.ClassOf(err) != driver.Down {
		t.Errorf("got class %v, want %v: %v", inbox.ClassOf(err), driver.Down, err)
	}
}
