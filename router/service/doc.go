// Package service runs idempotent message consumers and HTTP endpoints on one broker and one SQL database. Start here,
// whether you write a new service or convert an existing one: [Open] it, add handlers with [Handle], and call [App.Run].
//
// A service has typed handlers, a transactional inbox and outbox, timers, calls to other services, retries and dead
// letters. It works with RabbitMQ, ActiveMQ, Artemis, Kafka and Watermill's Pub/Subs, on PostgreSQL, MySQL, MariaDB and
// SQLite.
//
// # Guarantee
//
// Brokers deliver a message at least once. A service commits the idempotency key of the message (its claim) in one
// transaction with everything that the handler writes and publishes, and acknowledges the message afterwards. A later
// copy finds the claim and is skipped. So the handler's writes happen exactly once, on any number of instances.
//
//   - A handler can run more than once before it commits. Keep other effects, such as HTTP requests, in a [HandleCall].
//   - All copies of a message need the same key, see [Options.Key].
//   - A copy that comes after [Config.Keep] takes effect again.
//   - Published messages are sent at least once. Their copies have the same event_id, so the next service skips them.
//
// # Smallest use
//
//	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), "amqp://localhost", service.Config{
//		Name: "shop", Migrate: true, Keep: 30 * service.Day,
//	})
//	if err != nil {
//		return err
//	}
//	defer app.Close()
//
//	orders := service.Topic[Order]{Name: "orders.stock"}
//	service.Handle(app, orders, func(ctx context.Context, o Order) error {
//		_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", o.Item)
//		return err
//	}, service.Options{Key: "json:/id"})
//
//	return app.Run(ctx) // until ctx ends
//
// # Databases and brokers
//
// [Open] takes the result of a store's Database function, around the pool that your program has already:
//
//   - [github.com/sekali-mq/sekali/middleware/inbox/pginbox]: PostgreSQL with database/sql
//   - [github.com/sekali-mq/sekali/middleware/inbox/pgxinbox]: PostgreSQL with pgx
//   - [github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox]: MySQL and MariaDB
//   - [github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox]: SQLite
//
// Its next argument chooses the broker:
//
//   - an amqp:// URL: RabbitMQ
//   - a kafka:// URL: Kafka, with a blank import of [github.com/sekali-mq/sekali/router/kafka]
//   - a stomp:// URL: ActiveMQ Classic
//   - an artemis:// URL: Artemis, with a blank import of [github.com/sekali-mq/sekali/router/artemis]
//   - [Watermill]: the subscribers and publishers of a Watermill application, see [App.NewRouter]
//   - [InProcess]: none, for demos and tests
//
// [OpenOn] takes any other broker, such as NATS through [github.com/sekali-mq/sekali/router/pubsub].
//
// # Handling messages
//
// A [Topic] names a stream of values of one type. Its bodies are JSON, unless it has a [Codec]. [Handle] sets its
// handler, and [HandleBatch] one that gets many messages in one transaction. [Options] has the key, the number of
// attempts and the ordering. [Middleware] wraps handlers, and [Header] reads a header of the message.
//
// Build your repositories on [App.DB] (with pgx, on pgxinbox.DB), and pass them the handler's context. Their statements
// then join the transaction. If another transaction changes a row between a repository's read and its save, the handler
// runs again.
//
// The handler's error decides what happens to the message:
//
//	nil                   committed, then acknowledged
//	an error or a panic   rolled back, and retried with backoff; a dead letter after the last attempt
//	Permanent(err)        rolled back, and a dead letter at once
//	RetryAfter(err, d)    rolled back, and retried after d
//	Skip                  rolled back, and acknowledged
//
// # Publishing and timers
//
// [Topic.Publish] writes a message to the outbox in the current transaction, and the message is sent after the commit.
// [Topic.PublishAt] schedules one for later, and [App.Cancel] removes it. Outside of a handler, [App.InTx] opens the
// transaction.
//
// # Calls to other services
//
// A rollback cannot undo a payment or an email. [HandleCall] makes such a request outside of any transaction, records
// it, and repeats it only when that is safe. [CallConfig] says what the other service promises.
//
// # HTTP endpoints
//
// [App.Idempotent] is net/http middleware for the header Idempotency-Key. A request that is sent twice takes effect
// once, and gets the same response. [EndpointConfig] names its caller.
//
// # GET routes, jobs and gRPC methods
//
// The repositories of handlers also work elsewhere. With [AllowPool], their statements join a transaction if there is
// one, and otherwise use the pool. [App.InTx] is a transaction, or a savepoint inside of one. [App.Once] adds a key,
// so that a cron job or a repeated request commits once.
//
// # Running and testing
//
// [App.Run] consumes, relays the outbox, collects dead letters and purges old claims. A service without message
// handlers calls it, too, or its messages are not sent. [App.Handler] serves a readiness probe, and can add the web console.
//
// An application that owns its process calls [App.Start] and [App.Stop] in place of Run. It then also starts during an
// outage of the broker.
//
//   - [github.com/sekali-mq/sekali/router/service/servicetest] tests your handlers with duplicates, crashes and races.
//   - [github.com/sekali-mq/sekali/middleware/sekaliprom] exports Prometheus metrics.
//   - [github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice] adds OpenTelemetry traces and metrics.
//   - [github.com/sekali-mq/sekali/cmd/sekali] is the CLI for operators.
//
// Most Examples run on SQLite and [InProcess], with one [fixture]. Its shop.deliver(topic, eventID, body) sends a message
// as a producer would, and returns the outcome.
//
// Continue with the [guide], or with the [manual] for all other pages.
//
// [fixture]: https://github.com/sekali-mq/sekali/blob/main/router/service/example_setup_test.go
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/service.md
// [manual]: https://github.com/sekali-mq/sekali/blob/main/docs/README.md
package service
