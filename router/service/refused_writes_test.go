package service_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// afterHandler returns the context of a handler that has returned.
func (n notes) afterHandler(t *testing.T) context.Context {
	left := make(chan context.Context, 1)
	testkit.Must(t, n.handle(t, func(ctx context.Context) error {
		left <- context.WithoutCancel(ctx)
		return n.add(ctx, "in time")
	}))

	return <-left
}

func (n notes) addThroughTx(ctx context.Context, name string) error {
	if n.pgx != nil {
		tx, _ := pgxinbox.Tx(ctx)
		_, err := tx.Exec(ctx, insertNote(name))
		return err
	}

	tx, _ := inbox.Tx(ctx)
	_, err := tx.ExecContext(ctx, insertNote(name))
	return err
}

func TestOperatorsSeeEachWriteThatIsRefusedOutsideOfARun(t *testing.T) {
	noted := service.Topic[string]{Name: "noted"}
	writes := map[string]func(route, late context.Context, n notes) error{
		"route writes":        func(route, _ context.Context, n notes) error { return n.add(route, "a") },
		"route publishes":     func(route, _ context.Context, n notes) error { return noted.Publish(route, n.App, "a") },
		"goroutine writes":    func(_, late context.Context, n notes) error { return n.add(late, "a") },
		"goroutine publishes": func(_, late context.Context, n notes) error { return noted.Publish(late, n.App, "a") },
		"goroutine has InTx":  func(_, late context.Context, n notes) error { return n.note(late, "a", nil) },
		"goroutine has Tx":    func(_, late context.Context, n notes) error { return n.addThroughTx(late, "a") },
		"InTx drops its context": func(route, _ context.Context, n notes) error {
			return n.InTx(route, func(context.Context) error { return n.add(route, "a") })
		},
	}

	withNotes(t, func(t *testing.T, n notes) {
		recorder := inboxlink.Of(n.Inbox()).History
		late := n.afterHandler(t)

		mentions(t, n.handle(t, func(context.Context) error { return n.add(t.Context(), "a") }), "no transaction")
		if found := recorder.Recurring(); len(found) > 0 {
			t.Fatalf("a failing run is reported as %+v", found)
		}

		for name, write := range writes {
			outboxlink.Of(n.Outbox()).Refusals.Report(errors.New("the one before"))
			if write(t.Context(), late, n) == nil {
				t.Errorf("%s: it is not refused", name)
			}
			text := recorder.Recurring()[0].Text
			if strings.Contains(text, "the one before") {
				t.Errorf("%s: operators see %q, want its error", name, text)
			}
		}
	})
}
