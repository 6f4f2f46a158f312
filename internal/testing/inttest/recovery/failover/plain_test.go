//go:build cluster

package failover

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The plain client uses nothing of Sekali. After an error or a timeout, it tries the next node.
const (
	plainInterval = 100 * time.Millisecond
	plainTimeout  = 3 * time.Second
)

// produce publishes orders until ctx ends.
func (w *world) produce(ctx context.Context) {
	for node := 0; pause(ctx, plainInterval); node++ {
		conn, err := amqp.DialConfig(w.Brokers[node%len(w.Brokers)], amqp.Config{Dial: amqp.DefaultDial(plainTimeout)})
		if err != nil {
			continue
		}

		hangUp := func() { conn.CloseDeadline(time.Now()) }
		watchdog := time.AfterFunc(plainTimeout, hangUp)
		if ch, err := conn.Channel(); err == nil && ch.Confirm(false) == nil {
			for pause(ctx, plainInterval) && w.publishNext(ctx, ch) {
				watchdog.Reset(plainTimeout)
			}
		}
		watchdog.Stop()
		hangUp()
	}
}

// publishNext sends the first order that is not confirmed. Every seventh order is sent twice.
func (w *world) publishNext(ctx context.Context, ch *amqp.Channel) bool {
	ctx, cancel := context.WithTimeout(ctx, plainTimeout)
	defer cancel()

	id, copies := w.confirmed.Load()+1, 1
	if id%7 == 0 {
		copies = 2
	}
	for range copies {
		msg := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: fmt.Appendf(nil, `{"id":%d}`, id)}
		confirm, err := ch.PublishWithDeferredConfirm("", paid.Name, false, false, msg)
		if err != nil {
			return false
		}
		if acked, _ := confirm.WaitContext(ctx); !acked {
			return false
		}
	}

	w.confirmed.Store(id)
	w.record(plainProducer, "")

	return true
}

// write commits to the database until ctx ends.
func (w *world) write(ctx context.Context) {
	for pause(ctx, plainInterval) {
		attempt, cancel := context.WithTimeout(ctx, plainTimeout)
		if _, err := w.db().ExecContext(attempt, "UPDATE counters SET n = n + 1 WHERE id = 0"); err == nil {
			w.record(plainWriter, "")
		} else {
			w.node.Add(1)
		}
		cancel()
	}
}

// db returns the node that the plain client writes to.
func (w *world) db() *sql.DB { return w.pools[int(w.node.Load())%len(w.pools)] }

func (w *world) createTables() {
	driver := "mysql"
	if strings.HasPrefix(w.Databases[0], "postgres") {
		driver = "pgx"
	}
	for _, url := range w.Databases {
		w.pools = append(w.pools, testkit.Pool(w.t, driver, url))
	}

	for _, statement := range []string{
		"CREATE TABLE effects (n SERIAL PRIMARY KEY, step VARCHAR(10) NOT NULL, id INT NOT NULL)",
		"CREATE TABLE counters (id INT PRIMARY KEY, n INT NOT NULL)",
		"INSERT INTO counters VALUES (0, 0), (1, 0)", // the second is for instance.Extra
	} {
		_, err := w.db().Exec(statement)
		testkit.Must(w.t, err)
	}
}
