// Package postgres is the recipe for watermill-sql, whose topics are tables in PostgreSQL. Copy it.
package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgconn"
	_ "github.com/jackc/pgx/v5/stdlib" // the driver "pgx"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/pubsub"
)

// Open connects a service to the database that has the topics. address is a PostgreSQL URL.
func Open(address, service string) (broker.Broker, error) {
	return open(address, service, time.Minute)
}

// open has the time after which an unacked message comes again. Its transaction is open for that long.
func open(address, service string, ackDeadline time.Duration) (broker.Broker, error) {
	// A pool of its own, without a limit: each subscription holds a connection while a handler runs.
	db, err := sql.Open("pgx", address)
	if err != nil {
		return nil, fmt.Errorf("open watermill-sql: %w", err)
	}
	db.SetMaxIdleConns(8)

	logger := watermill.NewSlogLoggerWithLevelMapping(nil, map[slog.Level]slog.Level{slog.LevelInfo: slog.LevelDebug})
	publisher, err := wsql.NewPublisher(wsql.BeginnerFromStdSQL(db), wsql.PublisherConfig{SchemaAdapter: schema}, logger)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}

	b, err := pubsub.New(publisher, func(s pubsub.Subscription) (message.Subscriber, error) {
		return wsql.NewSubscriber(wsql.BeginnerFromStdSQL(db), wsql.SubscriberConfig{
			SchemaAdapter: schema, OffsetsAdapter: offsets, PollInterval: 100 * time.Millisecond, AckDeadline: &ackDeadline,
			ConsumerGroup: s.Group, // without a group, all services would share one position
		}, logger)
	}, pubsub.Config{
		Name: "watermill-sql", Service: service, Classify: classify,
		CreateTopic: func(ctx context.Context, topic string) error { return createTables(ctx, db, topic) },
	})
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}

	return withPool{b, db}, nil
}

type withPool struct {
	*pubsub.Broker

	db *sql.DB
}

func (w withPool) Close() error { return errors.Join(w.Broker.Close(), w.db.Close()) }

var schema = wsql.DefaultPostgreSQLSchema{
	GeneratePayloadType: func(string) string { return "BYTEA" }, // by default, a body that is no JSON is refused
}

// All positions are in one table. By default each topic has one, whose longer name PostgreSQL may cut to another's.
var offsets = lockedOffsets{wsql.DefaultPostgreSQLOffsetsAdapter{
	GenerateMessagesOffsetsTableName: func(string) string { return "sekali_positions" },
}}

// lockedOffsets reserves a group with an advisory lock. Watermill's row lock takes a transaction ID, and subscribers
// read nothing that is newer than the oldest running one. So one paused consumer would stop all topics.
type lockedOffsets struct {
	wsql.DefaultPostgreSQLOffsetsAdapter
}

func (lockedOffsets) NextOffsetQuery(p wsql.NextOffsetQueryParams) (wsql.Query, error) {
	return wsql.Query{Args: []any{p.ConsumerGroup}, Query: `
		SELECT offset_acked, last_processed_transaction_id FROM sekali_positions
		WHERE consumer_group = $1 AND pg_try_advisory_xact_lock(hashtextextended($1, 0))`}, nil
}

// createTables needs no permission to create tables that exist.
func createTables(ctx context.Context, db *sql.DB, topic string) error {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-$:._"
	if len("watermill_"+topic) > 63 || strings.Trim(topic, allowed) != "" { // PostgreSQL cuts longer names silently
		return broker.Refused.Errorf("a topic must have at most 53 letters, digits and -$:._ to name a table: rename it")
	}

	var exist bool
	err := db.QueryRowContext(ctx, "SELECT to_regclass($1) IS NOT NULL AND to_regclass('sekali_positions') IS NOT NULL",
		schema.MessagesTable(topic)).Scan(&exist)
	if err != nil || exist {
		return err
	}

	messages, err := schema.SchemaInitializingQueries(wsql.SchemaInitializingQueriesParams{Topic: topic})
	if err != nil {
		return err
	}
	positions, err := offsets.SchemaInitializingQueries(wsql.OffsetsSchemaInitializingQueriesParams{Topic: topic})
	if err != nil {
		return err
	}

	var script strings.Builder // one transaction, which begins with a lock
	for _, q := range append(messages, positions...) {
		script.WriteString(q.Query + ";")
	}
	_, err = db.ExecContext(ctx, script.String())

	return err
}

func classify(err error) broker.Result {
	if _, unreachable := errors.AsType[*pgconn.ConnectError](err); unreachable {
		return broker.NotSent
	}

	// Classes 22 and 54: the table of another producer takes only JSON, or a value is too large.
	if answer, ok := errors.AsType[*pgconn.PgError](err); ok && (answer.Code[:2] == "22" || answer.Code[:2] == "54") {
		return broker.Refused
	}

	return broker.Unknown
}
