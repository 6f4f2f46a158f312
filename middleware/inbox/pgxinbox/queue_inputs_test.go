package pgxinbox_test

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"unsafe"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// currency is known by its address.
type currency struct{ Digits int }

var euro = &currency{2}

func (c *currency) Value() (sqldriver.Value, error) { return fmt.Sprint(c == euro), nil }

// result compares a field with a sentinel.
type result struct{ Err error }

func (r result) Value() (sqldriver.Value, error) {
	return fmt.Sprint(errors.Is(r.Err, context.Canceled)), nil
}

// shared reports whether it could be locked. A copy that is made while it has a reader keeps that reader forever.
type shared struct{ mu sync.RWMutex }

func (s *shared) MarshalJSON() ([]byte, error) {
	sharedDocument[0].mu.RUnlock() // the reader leaves
	free := s.mu.TryLock()
	if free {
		s.mu.Unlock()
	}
	return fmt.Append(nil, free), nil
}

var sharedDocument = make([]shared, 1)

func TestQueueDoesNotCopyWhatAnEncoderKnowsByAddress(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})

	b.processed("k", func(ctx context.Context, _ pgx.Tx) error {
		sharedDocument[0].mu.RLock()
		return errors.Join(
			pgxinbox.Queue(ctx, note, euro),
			pgxinbox.Queue(ctx, note, result{context.Canceled}),
			pgxinbox.Queue(ctx, "INSERT INTO effects VALUES ($1::jsonb->>0, 1)", sharedDocument))
	})

	if got := b.take(); got != "true,true,true" {
		b.Errorf("committed %q", got)
	}
}

func TestQueueWithAWrongContextFailsTheRun(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})

	t.Run("forgotten", func(t *testing.T) {
		out, err := b.do("forgotten", func(context.Context, pgx.Tx) error {
			pgxinbox.Queue(t.Context(), note, "lost")
			return nil
		})
		if out != inbox.Failed || !errors.Is(err, inbox.ErrNoTransaction) {
			t.Errorf("%s, %v", out, err)
		}
	})

	err := b.ignored("pool", func(ctx context.Context, _ pgx.Tx) { pgxinbox.Queue(inbox.OnPool(ctx), note, "audit") })
	if !strings.Contains(err.Error(), "use Exec") {
		t.Errorf("the error does not name the fix: %v", err)
	}

	err = b.box.InTx(inbox.OnPool(t.Context()), func(ctx context.Context) error { return pgxinbox.Queue(ctx, note, "a") })
	if got := b.take(); err != nil || got != "a" {
		t.Errorf("InTx below OnPool committed %q: %v", got, err)
	}
}

type label struct{ text string }

func (l label) Value() (sqldriver.Value, error) { return l.text, nil }

func TestQueueCopiesStringsOverAReusedBuffer(t *testing.T) {
	t.Parallel()
	inEachMode(t, func(b *bench) {
		b.processed("k", func(ctx context.Context, _ pgx.Tx) (err error) {
			write := func(letter byte, statement string, arg func(text string) any) {
				buffer := []byte{letter}
				err = errors.Join(err, pgxinbox.Queue(ctx, statement, arg(unsafe.String(&buffer[0], 1))))
				buffer[0] = 'x'
			}

			write('a', note, func(text string) any { return text })
			write('b', note, func(text string) any { return &text })
			write('c', note, func(text string) any { return sql.NullString{String: text, Valid: true} })
			write('d', note, func(text string) any { return label{text} })
			write('e', "INSERT INTO effects VALUES (($1::text[])[1], 1)", func(text string) any { return []string{text} })
			write('f', "INSERT INTO effects VALUES (@f, 1)", func(text string) any { return pgx.NamedArgs{text: text} })
			return err
		})

		if got := b.take(); got != "a,b,c,d,e,f" {
			b.Errorf("committed %q", got)
		}
	})
}
