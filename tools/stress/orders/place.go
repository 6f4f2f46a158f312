package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// startStock of each item; large enough for any number of orders.
const startStock = 1_000_000

// topic that the orders are published to.
const topic = "orders"

// place has the database and the queues of a run.
type place struct {
	*fleet.Place

	driver   string // of database/sql
	database string // URL
	db       *sql.DB
}

// newPlace creates the database. The services declare their queues.
func newPlace(ctx context.Context, driver string, adopt bool) (*place, error) {
	shared, err := fleet.NewPlace(ctx, driver)
	if err != nil {
		return nil, err
	}
	p := &place{Place: shared, driver: driver}
	if p.database, err = p.Database(ctx, "shop"); err == nil {
		err = p.prepare(ctx, adopt)
	}
	if err != nil {
		return nil, errors.Join(err, p.clear(ctx))
	}
	return p, nil
}

// tables of the shop. Mails have no unique key, so a second one is counted, not refused.
const tables = `
	CREATE TABLE stock (item TEXT PRIMARY KEY, n INTEGER NOT NULL);
	CREATE TABLE mails (order_id INTEGER NOT NULL, item TEXT NOT NULL)`

// prepare creates the tables. With adopt, it also creates the tables and queues that were there before Sekali.
func (p *place) prepare(ctx context.Context, adopt bool) error {
	var err error
	if p.db, err = sql.Open(p.driver, p.database); err != nil {
		return err
	}
	if err := pginbox.Migrate(ctx, p.db, pginbox.Config{}); err != nil {
		return err
	}
	statements := []string{
		tables,
		fmt.Sprintf("INSERT INTO stock SELECT 'item-' || lpad(i::text, 2, '0'), %d FROM generate_series(0, %d) AS i", startStock, items-1),
	}
	if adopt {
		for service := range handlers {
			statements = append(statements, handledSchema(service))
		}
	}
	for _, statement := range statements {
		if _, err := p.db.ExecContext(ctx, statement); err != nil {
			return fmt.Errorf("make the shop's tables: %w", err)
		}
	}
	if !adopt {
		return nil
	}
	return p.OnBroker(func(ch *amqp.Channel) error {
		for service := range handlers {
			if err := declareByHand(ch, service); err != nil {
				return err
			}
		}
		return nil
	})
}

// queueOf a service.
func queueOf(service string) string { return rabbit.PubSub(service).Queue(topic) }

// clear deletes everything. All children must have ended.
func (p *place) clear(ctx context.Context) error {
	if p.db != nil {
		_ = p.db.Close()
	}
	return p.Clear(ctx)
}
