package main

import (
	"context"
	"database/sql"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// redrive moves the poisoned messages into a SQLite file, and sends those back that have no claim in Redis. Keep the
// file: it has the only copy of the letters that were not sent.
func (m *mailer) redrive(ctx context.Context, file string) (dlq.Run, error) {
	db, err := sql.Open("sqlite", sqliteinbox.DSN(file))
	if err != nil {
		return dlq.Run{}, err
	}
	defer db.Close()
	if err := dlq.Migrate(ctx, db); err != nil {
		return dlq.Run{}, err
	}
	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"redis": m.box}})
	if err != nil {
		return dlq.Run{}, err
	}

	if err := m.collect(ctx, letters); err != nil {
		return dlq.Run{}, err
	}

	// PoisonQueue does not record when a message failed. So a letter without a claim has the verdict "unknown": its claim
	// may have expired. Redrive within redisinbox.Config.Keep, 7 days by default, to rule that out.
	return letters.Redrive(ctx, m.publisher.ToQueues(), dlq.RedriveConfig{
		Filter: dlq.Filter{All: true}, AcceptUnknown: true, Note: dlq.Note{Who: "mailer", Why: "the cause is fixed"},
	})
}

// collect stores dead letters until none has come for a second.
func (m *mailer) collect(ctx context.Context, letters *dlq.Letters) error {
	subscriber, err := rabbit.NewSubscriber(m.conn, rabbit.SubscriberConfig{})
	if err != nil {
		return err
	}
	defer func() { _ = subscriber.Close() }()
	poisoned, err := subscriber.Subscribe(ctx, rabbit.DeadLetterQueue(queue))
	if err != nil {
		return err
	}

	store := letters.Collector(dlq.CollectorConfig{})
	for {
		select {
		case msg, ok := <-poisoned:
			if !ok {
				return ctx.Err()
			}
			if err := store(msg); err != nil {
				msg.Nack()
				return err
			}
			msg.Ack()
		case <-time.After(time.Second):
			return nil
		}
	}
}
