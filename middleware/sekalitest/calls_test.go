package sekalitest_test

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// courier is the fake of another service. It gives each order a label.
type courier struct {
	*httptest.Server

	booked sekalitest.Counter
}

func newCourier(t *testing.T) *courier {
	t.Helper()
	c := &courier{}
	c.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.booked.Add(r.Header.Get("Idempotency-Key"))
		_, _ = io.WriteString(w, "label")
	}))
	t.Cleanup(c.Close)
	return c
}

// book asks for a label.
func (c *courier) book(ctx context.Context, client *http.Client, key string) ([]*message.Message, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.URL, http.NoBody)
	if err != nil {
		return nil, err
	}
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	res, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer func() { _ = res.Body.Close() }()
	label, err := io.ReadAll(res.Body)
	return []*message.Message{message.NewMessage(watermill.NewUUID(), label)}, err
}

var (
	sendsKeys = &http.Client{Transport: calls.Transport{Base: &http.Transport{DisableKeepAlives: true}}}
	plainHTTP = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	remembers = calls.Config{Remembers: time.Hour}
)

func TestRightCalls(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	right := func(c *courier) func(*sql.DB) message.HandlerFunc {
		return func(*sql.DB) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) { return c.book(msg.Context(), sendsKeys, "") }
		}
	}
	for name, s := range map[string]func(t *testing.T) *sekalitest.Service[*sql.DB]{
		"sqlite": func(t *testing.T) *sekalitest.Service[*sql.DB] { return sqlite(t) }, "postgres": postgres, "mariadb": mariaDB,
	} {
		t.Run(name, func(t *testing.T) {
			c := newCourier(t)
			sekalitest.OnceCall(t, s(t), order(), remembers, right(c), &c.booked)
		})
	}
	t.Run("pgx", func(t *testing.T) {
		c := newCourier(t)
		migrate := func(ctx context.Context, db *pgxpool.Pool, config pgxinbox.Config) error {
			std := stdlib.OpenDBFromPool(db)
			return errors.Join(pgxinbox.Migrate(ctx, db, config), calls.Migrate(ctx, std), std.Close())
		}
		s := sekalitest.NewPool(t, pgxpool.New, testkit.Postgres(t), migrate, pgxinbox.Open, shop)
		sekalitest.OnceCall(t, s, order(), remembers, func(*pgxpool.Pool) message.HandlerFunc { return right(c)(nil) }, &c.booked)
	})
	t.Run("a service that promises nothing", func(t *testing.T) {
		c := newCourier(t)
		sekalitest.OnceCall(t, sqlite(t), order(), calls.Config{}, right(c), &c.booked)
	})
	t.Run("a service that can be searched", func(t *testing.T) {
		c := newCourier(t)
		config := calls.Config{FindAfter: time.Millisecond, Find: func(context.Context, string) (*message.Message, error) {
			return message.NewMessage(watermill.NewUUID(), []byte("label")), nil
		}}
		sekalitest.OnceCall(t, sqlite(t), order(), config, right(c), &c.booked)
	})
	t.Run("a service that can be searched by a reference", func(t *testing.T) {
		c, sent := newCourier(t), order()
		config := calls.Config{FindAfter: time.Millisecond, FindBy: func(_ context.Context, request *message.Message) (*message.Message, error) {
			if !bytes.Equal(request.Payload, sent.Payload) {
				return nil, nil
			}
			return message.NewMessage(watermill.NewUUID(), []byte("label")), nil
		}}
		sekalitest.OnceCall(t, sqlite(t), sent, config, right(c), &c.booked)
	})
}

// The mistakes that people make in handlers that call another service.
func TestMistakesInCalls(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := sqlite(t)
	for name, test := range map[string]struct {
		config calls.Config
		start  func(c *courier, db *sql.DB) message.HandlerFunc
		says   string
	}{
		"a key of its own": {calls.Config{Remembers: time.Hour, StableKey: true}, func(c *courier, _ *sql.DB) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) {
				return c.book(msg.Context(), plainHTTP, watermill.NewUUID())
			}
		}, "has 2 effects outside of the database instead of 1,Send it calls.Key(ctx),The key was not the same,its answer was lost"},
		"no key": {remembers, func(c *courier, _ *sql.DB) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) { return c.book(msg.Context(), plainHTTP, "") }
		}, "becomes uncertain,calls.Transport"},
		"a timeout is taken for a refusal": {remembers, func(c *courier, _ *sql.DB) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) {
				// With the context of the handler, the ledger would see the request and overrule NotMade.
				answer, err := c.book(context.Background(), plainHTTP, calls.Key(msg.Context()))
				return answer, calls.NotMade(errors.Join(err, msg.Context().Err()))
			}
		}, "has 2 effects outside of the database instead of 1,calls.NotMade only if"},
		"a second call without a key": {calls.Config{Remembers: time.Hour, StableKey: true}, func(c *courier, _ *sql.DB) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) {
				if _, err := c.book(msg.Context(), plainHTTP, ""); err != nil {
					return nil, err
				}
				return c.book(msg.Context(), sendsKeys, "")
			}
		}, "effects outside of the database instead of 2"},
		"a write beside the call": {remembers, func(c *courier, db *sql.DB) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) {
				answer, err := c.book(msg.Context(), sendsKeys, "")
				if err != nil {
					return nil, err
				}
				_, err = db.ExecContext(msg.Context(), "INSERT INTO log VALUES ('label')")
				return answer, err
			}
		}, "calls_test.go:,writes to log outside of the message's transaction,return the answer as a message"},
		"a search that finds nothing": {calls.Config{FindAfter: time.Millisecond, Find: func(context.Context, string) (*message.Message, error) { return nil, nil }}, func(c *courier, _ *sql.DB) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) { return c.book(msg.Context(), sendsKeys, "") }
		}, "becomes uncertain,it must find each request"},
		"a call that no Counter sees": {remembers, func(*courier, *sql.DB) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) { return []*message.Message{msg}, nil }
		}, "No Counter has seen a call"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCourier(t)
			text := reported(t, func(t testing.TB) {
				sekalitest.OnceCall(t, s, order(), test.config, func(db *sql.DB) message.HandlerFunc { return test.start(c, db) }, &c.booked)
			})
			check(t, text, test.says)
		})
	}
}
