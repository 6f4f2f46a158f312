//go:build long

package corpus

import (
	"context"
	"database/sql"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

type sample struct {
	name, dialect, why string   // dialect is "postgres" or "mariadb"
	schema             []string // DDL and seed rows
	payload            string
	handler            func(db *sql.DB) message.HandlerFunc
}

type events = []*message.Message

type dbtx interface {
	ExecContext(context.Context, string, ...any) (sql.Result, error)
	QueryContext(context.Context, string, ...any) (*sql.Rows, error)
	QueryRowContext(context.Context, string, ...any) *sql.Row
}

// work is one attempt at a message.
type work struct {
	ctx  context.Context
	tx   dbtx
	body string
}

func (w work) exec(query string, args ...any) error {
	_, err := w.tx.ExecContext(w.ctx, query, args...)
	return err
}

func (w work) row(query string, args ...any) *sql.Row {
	return w.tx.QueryRowContext(w.ctx, query, args...)
}

func inTx(f func(work) (events, error)) message.HandlerFunc {
	return func(msg *message.Message) (events, error) {
		tx, err := inbox.Tx(msg.Context())
		if err != nil {
			return nil, err
		}
		return f(work{msg.Context(), tx, string(msg.Payload)})
	}
}

func emit(body string) events { return events{message.NewMessage(uuid.NewString(), []byte(body))} }

func shop(more ...string) []string {
	return append([]string{
		"CREATE TABLE stock (item VARCHAR(40) PRIMARY KEY, n INT NOT NULL)",
		"INSERT INTO stock VALUES ('apple', 100), ('pear', 50)",
	}, more...)
}

const (
	takePG    = "UPDATE stock SET n = n - 1 WHERE item = $1"
	takeMaria = "UPDATE stock SET n = n - 1 WHERE item = ?"
)
