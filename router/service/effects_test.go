package service_test

import (
	"context"
	"database/sql"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// effects is a service on SQLite whose handlers write lines to a table.
type effects struct {
	*service.App

	t  *testing.T
	db *sql.DB
}

func openEffects(t *testing.T, broker string, c service.Config) effects {
	db := sqlite(t)
	testkit.Exec(t, db.Pool, "CREATE TABLE effects (n INTEGER PRIMARY KEY, line TEXT)")
	c.Name, c.Keep = "shop", service.Day
	if c.Logger == nil {
		c.Logger = new(testkit.Log).Logger()
	}

	return effects{App: open(t, db, broker, c), t: t, db: db.Pool}
}

// onEachBroker runs a test in process and on RabbitMQ.
func onEachBroker(t *testing.T, test func(t *testing.T, broker string, c service.Config)) {
	t.Parallel()
	t.Run("in process", func(t *testing.T) { test(t, service.InProcess, service.Config{}) })
	t.Run("RabbitMQ", func(t *testing.T) { test(t, testkit.NewVirtualHost(t), service.Config{Router: fewQueues()}) })
}

func (e effects) write(ctx context.Context, words ...string) error {
	_, err := e.DB().ExecContext(ctx, "INSERT INTO effects (line) VALUES (?)", strings.Join(words, " "))
	return err
}

// writes returns a handler that writes a word and the order's ID.
func (e effects) writes(word string) func(context.Context, Order) error {
	return func(ctx context.Context, o Order) error { return e.write(ctx, word, o.ID) }
}

func (e effects) inTx(fn func(ctx context.Context) error) {
	e.t.Helper()
	testkit.Must(e.t, e.InTx(e.t.Context(), fn))
}

// raw publishes a body with pairs of header names and values.
func (e effects) raw(topic, body string, headers ...string) {
	e.t.Helper()
	metadata := map[string]string{}
	for pair := range slices.Chunk(headers, 2) {
		metadata[pair[0]] = pair[1]
	}
	e.inTx(func(ctx context.Context) error {
		return service.Topic[[]byte]{Name: topic, Metadata: metadata}.Publish(ctx, e.App, []byte(body))
	})
}

// settled waits until the outbox is empty and all letters are collected, with that many lines and dead letters. It returns
// the lines in the order of their commits, and the errors of the letters.
func (e effects) settled(lines, letters int) (written []string, causes string) {
	e.t.Helper()
	until(e.t, "all messages are settled", func() bool {
		return count(e.t, e.db, "sekali_outbox") == 0 && count(e.t, e.db, "effects") >= lines &&
			count(e.t, e.db, "sekali_queued WHERE topic LIKE '%.dlq'") == 0 && count(e.t, e.db, "sekali_dead_letters") >= letters
	})

	rows, err := e.db.Query("SELECT line FROM effects ORDER BY n")
	testkit.Must(e.t, err)
	defer rows.Close()
	for rows.Next() {
		var line string
		testkit.Must(e.t, rows.Scan(&line))
		written = append(written, line)
	}

	var anyOrder dlq.Order
	for letter, err := range e.Letters().Each(e.t.Context(), dlq.Filter{}, anyOrder) {
		testkit.Must(e.t, err)
		causes += letter.Error + "\n"
		letters--
	}
	if letters != 0 {
		e.t.Errorf("%d dead letters too many:\n%s", -letters, causes)
	}

	return written, causes
}

// ends checks the lines in any order, and returns the errors of the dead letters.
func (e effects) ends(letters int, want ...string) (causes string) {
	e.t.Helper()
	got, causes := e.settled(len(want), letters)
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		e.t.Errorf("effects %q, want %q; dead letters:\n%s", got, want, causes)
	}

	return causes
}
