package repositories

import (
	"context"
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestEventsShareTheFateOfAPgxTransaction(t *testing.T) {
	db, url := newDatabase(t)
	box, pool := joinPgx(t, url, inbox.Config{})
	if err := outbox.Migrate(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	out, err := outbox.Open(t.Context(), db, outbox.Config{})
	if err != nil {
		t.Fatal(err)
	}

	errUndo := errors.New("undo")
	for _, c := range []struct {
		inner, outer error
		events       int
	}{{errUndo, nil, 0}, {nil, errUndo, 0}, {nil, nil, 1}} {
		err := box.InTx(t.Context(), func(ctx context.Context) error {
			err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
				if err := out.InPgx(tx).Publish("sold", message.NewMessage("sale-1", []byte("{}"))); err != nil {
					return err
				}
				return c.inner
			})
			if !errors.Is(err, c.inner) {
				return err
			}
			return c.outer
		})
		if got := count(t, db, "sekali_outbox"); got != c.events || !errors.Is(err, c.outer) {
			t.Errorf("%+v: %d events, %v", c, got, err)
		}
	}
}
