package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	insertEvent  = "INSERT INTO by_hand_outbox (topic, event_id, payload) VALUES ($1, $2, $3)"
	selectEvents = "SELECT id, topic, event_id, payload FROM by_hand_outbox ORDER BY id LIMIT 500"
	deleteEvents = "DELETE FROM by_hand_outbox WHERE id = ANY($1)"
)

// handOutbox is the SQL of a hand-written consumer that publishes an event for each message.
type handOutbox struct {
	handle func(ctx context.Context, e event, payload []byte) error // commits the claim, the effect and the event
	page   func(ctx context.Context) ([]storedEvent, error)
	remove func(ctx context.Context, ids []int64) error
}

type storedEvent struct {
	id             int64
	topic, eventID string
	payload        []byte
}

// eventRows are the rows of pgx or database/sql. Both close themselves after the last row.
type eventRows interface {
	Next() bool
	Scan(into ...any) error
	Err() error
}

func scanEvents(rows eventRows, err error) (page []storedEvent, _ error) {
	if err != nil {
		return nil, err
	}
	var e storedEvent
	for rows.Next() {
		err = errors.Join(err, rows.Scan(&e.id, &e.topic, &e.eventID, &e.payload))
		page = append(page, e)
	}

	return page, errors.Join(err, rows.Err())
}

// eventsByHand is on pgx.
func eventsByHand(ctx context.Context, w work) error {
	pool, err := openPgx(ctx, w.Database, workers+spare)
	if err != nil {
		return err
	}
	defer pool.Close()

	topic := returned(w.Queue)

	return handOutbox{
		handle: func(ctx context.Context, e event, payload []byte) error {
			return claimAnd(ctx, pool, e, func(tx pgx.Tx) error {
				_, err := tx.Exec(ctx, insertEvent, topic, uuid.NewString(), payload)
				return err
			})
		},
		page: func(ctx context.Context) ([]storedEvent, error) { return scanEvents(pool.Query(ctx, selectEvents)) },
		remove: func(ctx context.Context, ids []int64) error {
			_, err := pool.Exec(ctx, deleteEvents, ids)
			return err
		},
	}.run(ctx, w)
}

// eventsByHandSQL is on database/sql, with prepared statements.
func eventsByHandSQL(ctx context.Context, w work) error {
	db, err := w.openSQL()
	if err != nil {
		return err
	}
	defer db.Close() // and its statements

	claim, prepared, err := w.prepareByHand(ctx, db, update, insertEvent, selectEvents)
	if err != nil {
		return err
	}
	remove, err := w.prepareRemoval(ctx, db)
	if err != nil {
		return err
	}
	topic := returned(w.Queue)

	return handOutbox{
		handle: func(ctx context.Context, e event, payload []byte) error {
			return withPreparedClaim(ctx, db, claim, e.ID, func(tx *sql.Tx) error {
				if _, err := tx.StmtContext(ctx, prepared[0]).ExecContext(ctx, e.N); err != nil {
					return err
				}
				_, err := tx.StmtContext(ctx, prepared[1]).ExecContext(ctx, topic, uuid.NewString(), payload)
				return err
			})
		},
		page:   func(ctx context.Context) ([]storedEvent, error) { return scanEvents(prepared[2].QueryContext(ctx)) },
		remove: remove,
	}.run(ctx, w)
}

// prepareRemoval returns a function that deletes events in one round trip.
func (w work) prepareRemoval(ctx context.Context, db *sql.DB) (func(context.Context, []int64) error, error) {
	if w.store.name == onMariaDB { // it has no arrays
		return func(ctx context.Context, ids []int64) error {
			list := make([]string, len(ids))
			for i, id := range ids {
				list[i] = strconv.FormatInt(id, 10)
			}
			// A scan of the small table would wait for the handlers' uncommitted rows.
			const byKey = "DELETE o FROM by_hand_outbox o FORCE INDEX (PRIMARY) WHERE id IN "
			_, err := db.ExecContext(ctx, byKey+"("+strings.Join(list, ",")+")")
			return err
		}, nil
	}

	statement, err := db.PrepareContext(ctx, deleteEvents)

	return func(ctx context.Context, ids []int64) error {
		_, err := statement.ExecContext(ctx, pq.Int64Array(ids))
		return err
	}, err
}

// run consumes beside one relay, which each commit wakes.
func (o handOutbox) run(ctx context.Context, w work) error {
	unending := context.WithoutCancel(ctx) // a shutdown lets a message and a page finish
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	committed := make(chan struct{}, 1)
	relayEnded := make(chan error, 1)
	go func() {
		relayEnded <- o.relay(unending, w, committed)
		stop()
	}()

	err := consume(ctx, w, w.concurrency(), func(d amqp.Delivery) error {
		e, err := decode(d.Body)
		if err != nil {
			return err
		}
		payload, err := json.Marshal(e.result())
		if err != nil {
			return err
		}

		err = o.handle(unending, e, payload)
		select {
		case committed <- struct{}{}:
		default: // the relay will look anyway
		}

		return err
	})
	close(committed)

	return errors.Join(err, <-relayEnded)
}

func (o handOutbox) relay(ctx context.Context, w work, committed <-chan struct{}) error {
	conn, err := amqp.Dial(w.Broker)
	if err != nil {
		return err
	}
	defer conn.Close()
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	if err := ch.Confirm(false); err != nil {
		return err
	}

	for range committed {
		for {
			page, err := o.page(ctx)
			if err != nil {
				return err
			}
			if len(page) == 0 {
				break
			}

			ids, err := publishPage(ctx, ch, page)
			if err != nil {
				return err
			}
			w.gate.noteRelayed(len(page))
			if err := o.remove(ctx, ids); err != nil {
				return err
			}
		}
	}

	return nil
}

// publishPage sends all events before it waits for their confirms, and returns the IDs of their rows.
func publishPage(ctx context.Context, ch *amqp.Channel, page []storedEvent) (ids []int64, err error) {
	ids = make([]int64, len(page))
	confirms := make([]*amqp.DeferredConfirmation, len(page))
	for i, e := range page {
		ids[i] = e.id
		confirms[i], err = ch.PublishWithDeferredConfirmWithContext(ctx, "", e.topic, true, false, amqp.Publishing{
			DeliveryMode: amqp.Persistent, ContentType: "application/json", MessageId: e.eventID, Body: e.payload,
		})
		if err != nil {
			return nil, err
		}
	}

	for _, confirm := range confirms {
		if !confirm.Wait() {
			return nil, errors.New("the broker did not confirm an event")
		}
	}

	return ids, nil
}
