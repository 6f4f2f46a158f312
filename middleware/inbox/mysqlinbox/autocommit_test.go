package mysqlinbox_test

import (
	"context"
	"errors"
	"log/slog"
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

// TestDSNKeepsOrdinaryWrites shares one connection between a service's own writes and its handlers.
func TestDSNKeepsOrdinaryWrites(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	_, other, direct := stock(t, variant{}, mysqlinbox.Config{})
	dsn, err := mysqlinbox.DSN(direct, mysqlinbox.Config{})
	if err != nil {
		t.Fatal(err)
	}

	written := 0
	for _, v := range []variant{{}, {plain: true}} {
		box, db := v.open(t, dsn, mysqlinbox.Config{})
		db.SetMaxOpenConns(1)
		register(t, box)

		for name, handler := range map[string]func(context.Context) error{
			"commits":      func(ctx context.Context) error { return add(ctx, 1) },
			"does nothing": none,
			"skips":        func(context.Context) error { return inbox.Skip },
			"fails":        func(ctx context.Context) error { return errors.Join(add(ctx, 2), errors.New("no")) },
			"writes late":  func(ctx context.Context) error { return errors.Join(raw(ctx, "ROLLBACK"), add(ctx, 2)) },
		} {
			written++
			_, _ = box.Do(t.Context(), claim(strconv.Itoa(written)), handler)
			exec(t, db, "INSERT INTO scratch VALUES (1)")
			if n := count(t, other, "SELECT count(*) FROM scratch"); n != written {
				t.Fatalf("after a handler that %s, %d of %d writes are committed", name, n, written)
			}
		}
	}

	kept, late := count(t, other, "SELECT n FROM stock WHERE item = 1"), count(t, other, "SELECT n FROM stock WHERE item = 2")
	if kept != 2 || late != 0 {
		t.Errorf("%d effects with a claim and %d without, want 2 and 0", kept, late)
	}
}

func TestOpenWarnsWithoutAutocommit(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	_, _, dsn := stock(t, variant{}, mysqlinbox.Config{})
	for _, v := range variants[:2] {
		var log strings.Builder
		v.open(t, dsn, mysqlinbox.Config{Config: inbox.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}})
		if strings.Contains(log.String(), "set autocommit=1") != v.own {
			t.Errorf("%s: log %q", v.name, &log)
		}
	}
}

// TestQueryLeavesTransactionOpen checks a pool without autocommit on which the service also reads.
func TestQueryLeavesTransactionOpen(t *testing.T) {
	t.Parallel()
	_, other, dsn := stock(t, variant{}, mysqlinbox.Config{})
	box, db := variant{own: true}.open(t, dsn, mysqlinbox.Config{})
	db.SetMaxOpenConns(1)
	const query = "SELECT sum(n) FROM stock"

	count(t, db, query)
	register(t, box)

	count(t, db, query)
	_, one := box.Do(t.Context(), claim("a"), func(ctx context.Context) error { return add(ctx, 1) })

	count(t, db, query)
	_, batch := box.DoBatch(t.Context(), "stock", []inbox.Claim{claim("b")},
		func(ctx context.Context, _ []int) error { return add(ctx, 1) })

	if n := count(t, other, query); n != 2 || one != nil || batch != nil {
		t.Errorf("%d of 2 effects: %v, %v", n, one, batch)
	}
}
