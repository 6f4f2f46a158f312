package sekalitest_test

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

type batchHandler func(ctx context.Context, msgs []*message.Message) error

// orders are a batch. Two of them are for the same item.
func orders() []*message.Message {
	return []*message.Message{
		message.NewMessage("order-1", []byte("apple")), message.NewMessage("order-2", []byte("pear")), message.NewMessage("order-3", []byte("apple")),
	}
}

// take is the part of all handlers of batches that is right.
func take(ctx context.Context, msgs []*message.Message) error {
	items := make([]string, len(msgs))
	for i, msg := range msgs {
		items[i] = string(msg.Payload)
	}
	slices.Sort(items)
	for _, item := range items {
		if _, err := sell(ctx, item); err != nil {
			return err
		}
	}
	return nil
}

func TestRightBatches(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	handlers := map[string]func() batchHandler{
		"one statement for each message": func() batchHandler { return take },
		"one statement for all": func() batchHandler {
			return func(ctx context.Context, msgs []*message.Message) error {
				rows := make([]string, len(msgs))
				for i, msg := range msgs {
					rows[i] = fmt.Sprintf("('%s', 3)", msg.UUID)
				}
				return run(ctx, "INSERT INTO sales VALUES "+strings.Join(rows, ", "))
			}
		},
		"the key of each message": func() batchHandler {
			return func(_ context.Context, msgs []*message.Message) error {
				for _, msg := range msgs {
					claim, _ := inbox.Current(msg.Context())
					if err := run(msg.Context(), "INSERT INTO log VALUES ('"+claim.Key+"')"); err != nil {
						return err
					}
				}
				return nil
			}
		},
	}
	for name, s := range map[string]func(t *testing.T) *sekalitest.Service[*sql.DB]{
		"sqlite": func(t *testing.T) *sekalitest.Service[*sql.DB] { return sqlite(t) }, "postgres": postgres, "mariadb": mariaDB,
	} {
		t.Run(name, func(t *testing.T) {
			s := s(t)
			for what, start := range handlers {
				t.Run(what, func(t *testing.T) {
					sekalitest.Once(t, s, orders(), func(*sql.DB) batchHandler { return start() })
				})
			}
		})
	}
	t.Run("plain AMQP", func(t *testing.T) {
		ds := []amqp.Delivery{{MessageId: "1", Body: []byte("apple")}, {MessageId: "2", Body: []byte("apple")}}
		sekalitest.Once(t, sqlite(t), ds, func(*sql.DB) func(context.Context, []amqp.Delivery, []context.Context) error {
			return func(_ context.Context, ds []amqp.Delivery, each []context.Context) error {
				for i, d := range ds {
					if _, err := sell(each[i], string(d.Body)); err != nil {
						return err
					}
				}
				return nil
			}
		})
	})
}

// The mistakes that people make in handlers of batches.
func TestMistakesInBatches(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	type start func(db *sql.DB) batchHandler
	s := postgres(t)
	for name, c := range map[string]struct {
		start start
		says  string
	}{
		"a row for each message through the pool": {func(db *sql.DB) batchHandler {
			return func(ctx context.Context, msgs []*message.Message) error {
				for _, msg := range msgs {
					if _, err := db.ExecContext(ctx, "INSERT INTO log VALUES ($1)", msg.UUID); err != nil {
						return err
					}
				}
				return take(ctx, msgs)
			}
		}, "batch_test.go:,writes to log outside of the message's transaction,what=order-1"},
		"totals that stay in memory": {func(*sql.DB) batchHandler {
			total := 0
			return func(ctx context.Context, msgs []*message.Message) error {
				for range msgs {
					total++
				}
				if err := run(ctx, fmt.Sprintf("UPDATE stock SET n = n - %d", total)); err != nil {
					return err
				}
				total = 0
				return nil
			}
		}, "does not write the same when it runs again,no total in memory"},
		"a message that is skipped after an error": {func(db *sql.DB) batchHandler {
			return func(ctx context.Context, msgs []*message.Message) error {
				for _, msg := range msgs {
					var price int
					if db.QueryRowContext(ctx, "SELECT price FROM stock WHERE item = $1", string(msg.Payload)).Scan(&price) != nil {
						continue // and log it
					}
					if err := run(ctx, fmt.Sprintf("INSERT INTO sales VALUES ('%s', %d)", msg.UUID, price)); err != nil {
						return err
					}
				}
				return nil
			}
		}, "ignores the error of a statement,SELECT price,orders=order-"},
		"a row for each batch": {func(*sql.DB) batchHandler {
			return func(ctx context.Context, msgs []*message.Message) error {
				return run(ctx, fmt.Sprintf("INSERT INTO log VALUES ('%d orders')", len(msgs)))
			}
		}, "no row for each batch,what=3 orders,what=1 orders"},
		"each item counts once": {func(*sql.DB) batchHandler {
			return func(ctx context.Context, msgs []*message.Message) error {
				var items []string
				for _, msg := range msgs {
					items = append(items, "'"+string(msg.Payload)+"'")
				}
				return run(ctx, "UPDATE stock SET n = n - 1 WHERE item IN ("+strings.Join(items, ", ")+")")
			}
		}, "does not write the same when it runs again,must not depend on the others,n=9,n=8"},
		"the first message counts for all": {func(*sql.DB) batchHandler {
			return func(ctx context.Context, msgs []*message.Message) error {
				return run(ctx, fmt.Sprintf("UPDATE stock SET n = n - %d WHERE item = '%s'", len(msgs), msgs[0].Payload))
			}
		}, "no value from the first message for all"},
		"a goroutine for each message": {func(db *sql.DB) batchHandler {
			return func(ctx context.Context, msgs []*message.Message) error {
				var group sync.WaitGroup
				for _, msg := range msgs {
					group.Go(func() { _, _ = db.ExecContext(ctx, "INSERT INTO log VALUES ($1)", msg.UUID) })
				}
				group.Wait()
				return take(ctx, msgs)
			}
		}, "writes to log outside of the message's transaction. It is on a goroutine"},
		"an ack for each message": {func(*sql.DB) batchHandler {
			return func(ctx context.Context, msgs []*message.Message) error {
				for _, msg := range msgs {
					msg.Ack()
				}
				return take(ctx, msgs)
			}
		}, "acknowledges the message itself"},
	} {
		t.Run(name, func(t *testing.T) {
			check(t, reported(t, func(t testing.TB) { sekalitest.Once(t, s, orders(), c.start) }), c.says)
		})
	}
}
