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
//	store := pginbox.Connect("postgres", url, pginbox.Config{})
//	app, err := service.Open(ctx, store, "amqp://localhost", service.Config{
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
// [Open] takes the result of a store's Connect function, or of Database around a pool that your program has already:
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
//   - [Watermill]: the subscribers and publishers of a Watermill application, as middleware.Attach opens it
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
//	NotYet(err, d)        rolled back, and pending for d: no attempt, and its lane goes on
//	Skip                  rolled back, and acknowledged
//
// A batch handler gets the messages that arrived while the previous batch ran, and can also get a single one, as after a
// failure. Use one statement for all of them, and write rows in the order of their keys. If the handler returns an error,
// nothing is written, and smaller batches find the messages that fail. Return inbox.Failures to name them.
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
// Continue with the [guide], or with the [manual] for all other pages. The rest of this comment is for reference.
//
// # What happens to a message
//
// A message is acknowledged after its claim and its handler's writes have committed, or after its retry or dead letter is
// stored. Otherwise it returns to its queue.
//
//	the handler returns nil                     acknowledged after the commit
//	copy of a processed message                 acknowledged, and the handler is not called
//	same key, other content                     dead letter
//	no key                                      dead letter, unless Router.Stack.ProcessUnclaimed is set
//	Permanent                                   dead letter
//	error, panic, runtime.Goexit                retried, then a dead letter
//	deadlock, serialization failure             retried, which costs no attempt
//	another copy is running                     retried later
//	database unavailable, configuration error   the circuit breaker opens, and closes again by itself
//	shutdown                                    a running handler can commit; other messages are requeued
//
// A service reconnects to its broker without limit. If the pool has too few connections for Concurrency, the service lowers
// it to what the pool allows, and logs that. It refuses to start if a consumer's name belongs to another queue or service.
//
// # Retries that cost no attempt
//
// A retry after a deadlock, or because a copy of the message is running elsewhere, is a wait, which does not count towards
// MaxAttempts. After 30 waits in a row, or about a day, the message becomes a dead letter.
//
// A panic that carries or follows a database error (a conflict, a deadlock, a lock timeout or a lost connection), as from
// sqlx's MustExec, counts as that database error. That also holds behind Watermill's Recoverer, and for endpoints and
// [App.Once], whose callers then see no panic.
//
// # A database that lacks resources
//
// A statement or commit can fail because the database is out of disk space, memory or connections, or because a table is
// full. The error does not say whether the message is the cause, so the consumer looks at what other messages have done
// since this message last failed:
//
//   - If none has committed, the consumer pauses. After Router.Stack.InPlace, the message frees its worker and waits for a
//     retry, which costs no attempt.
//   - If some have committed, and others lack a resource too, the message waits for a retry, which costs no attempt.
//   - If some have committed, and none has lacked a resource for a minute, the message uses an attempt, as after any error.
//
// For at least ten minutes, each of these waits lasts at most 30 s, so all messages are done within a minute of the repair.
// Later waits grow to an hour. The message becomes a dead letter after 30 waits, or about seven hours. If no retry delay is
// 30 s or less, the message keeps its worker for 8 minutes.
//
// MySQL and MariaDB may wait for disk space instead of failing. The run then exceeds its Deadline, which costs an attempt.
//
// # Circuit breaker
//
// The breaker opens after 20 dead letters in a row. Messages that do not fit the consumer are usually a producer's mistake,
// so they open it only after 1,000 dead letters in a row. These are the messages with:
//
//   - a type without a handler, or a missing or unreadable type;
//   - a body that the topic's codec, the Marshaler of sekaliamqp, or the marshaler of DeclareTypes cannot decode;
//   - a body that is not JSON, if the handler decodes it and returns the error of encoding/json.
//
// A dead letter does not count at all if it comes from a redrive, or if its idempotency key is missing or was used for
// other content.
//
// An open breaker keeps trying single messages. One that fails normally waits for a retry, up to 30 times, instead of
// becoming a dead letter. But if all other messages wait behind retries in their lanes, each failed try becomes a dead
// letter.
//
// # Stored retries and lanes
//
// On every broker, a service keeps its retries, redrives and uncollected dead letters in its database, in the table
// sekali_queued. A consumer therefore needs only the right to read its topic, and no limit of the broker applies to Sekali's
// headers.
//
// While a message of a lane waits for its retry, the lane's later messages are stored behind it, and acknowledged. They run
// in order when it has succeeded. If it becomes a dead letter, they wait until a redrive succeeds or the letter is discarded,
// unless you set [Options.PassDeadLetters]. Other lanes do not wait.
//
// "sekali status" reports a stored message that is older than the handler's MaxDelay. It names the three largest lanes, each
// with the key that blocks it and the time at which that retry is due. Other instances take over the lanes of an instance
// that is killed or frozen.
//
// # Catching up
//
// After its retry, a lane runs its stored messages until it has caught up, and then leaves the table. On Kafka and with
// [Options.Lane], the lane's new messages meanwhile wait in memory, unacknowledged and without a worker. They are stored only
// after 5 s, or when the waiting messages exceed 16 MiB or three quarters of the prefetch. On other transports, with a
// Concurrency of 1, and with OrderBy, they are stored at once, so a backlog of many lanes needs more spare capacity there.
//
// If a lane's messages arrive faster than its stored ones run, the surplus waits in the broker, where it can delay other
// lanes. A stored message that is skipped, or that has no claim, costs one more transaction.
//
// # Stored retries in an outage
//
// The table has no size limit, because a consumer that stopped reading at a limit could be blocked forever by a run of bad
// messages. While every run fails, the table takes all that the topic receives: each body, its headers, and about 1 kB.
//
// To notice the end of an outage, a retry that has messages behind it may run early, 30 s after its last run. Such a probe
// costs no attempt. Each instance makes one probe every 5 s, and two more for each probe that succeeds. The lanes then drain
// in turns. A retry does not run early if it belongs to a call, or if its time comes from RetryAfter or from your own
// Delays.
//
// # Redrives
//
// The dead letters of one lane are redriven one at a time, in their original order. To keep that order, a redrive may send
// more letters in one step than its batch size or its ramp says. A letter that fails again holds up the lane's later letters.
// With PassDeadLetters, it does not hold up the lane's live messages. "sekali replay" also runs the events of one lane in
// turn.
//
// A redriven message never runs beside a live message of its lane. On Sekali's Kafka transport, the instance that reads the
// partition runs it. Elsewhere, each message with a lane locks that lane in its transaction, which costs one statement.
// Calls have no such lock, and neither has a replay on Kafka. So with several instances, redrive or replay these while their
// lanes are idle.
//
// # Messages that crash the process
//
// A service counts the crashes of each message in the table sekali_crashes. Before it runs a message that may have crashed a
// process, it stores a mark there, and it deletes the mark afterwards. So each crash leaves a mark behind. A message with such
// a mark runs alone, and it becomes a dead letter once three processes have died while it ran alone. With the unmarked first
// run and one marked run beside other messages, that makes five crashes, or four if the first run was marked.
//
// A message that must run alone waits at most 30 s for the other handlers to finish, and new messages wait as long for it. That
// limit doubles with each further crash beside other messages, up to 8 minutes. A message that an ordered consumer has held
// back for its predecessor can take two more crashes. If PostgreSQL crashes or fails over together with the service, it can
// lose the mark of the second crash, and the message then takes one more.
//
// Which messages are marked depends on whether the broker flags redeliveries:
//
//   - Sekali's transports for RabbitMQ and ActiveMQ Classic, and sekaliamqp, have that flag. They mark first deliveries only
//     for a minute after they have found the mark of another process, or a redelivery has had to wait without running.
//     At the start, any mark of the last 15 minutes counts. On sekaliamqp, the marking lasts up to 15 minutes if the marked
//     message ran alone.
//   - On other brokers and in Watermill applications, the instances watch each other in the database every 3 s. They mark
//     every message that has no such flag for 15 minutes after a crash, and for up to 35 s after they start beside a running
//     instance. On Kafka, this ends with the records that are produced about 5 s after their partition has moved.
//
// Concurrent messages share the cost of a mark. On PostgreSQL, a mark takes one round trip, which does not wait for the disk.
// It takes one commit on MariaDB (in one round trip) and on MySQL (in two), and one more commit deletes 32 marks there. A mark
// takes a transaction of several statements in these cases:
//
//   - the message runs alone;
//   - on SQLite, with a wrapped driver, with NoShortcuts, or behind Pgpool-II;
//   - on MySQL and MariaDB with Galera, a proxy that shares connections, a pool of one connection, or autocommit=0.
//
// # Slow networks and frozen instances
//
// On RabbitMQ and ActiveMQ, a start on a slow network can take longer than Router.StartTimeout, because the broker's last
// replies queue behind the prefetched messages. For large messages, lower Router.Prefetch.
//
// Other instances take over the stored retries of a killed instance after 10 s. A frozen instance, such as a paused VM, also
// keeps its database locks until the database ends its transactions, by default after 62 s. Messages that must follow its
// open ones stall for about 60 to 90 s, and so can the other messages of the instance that takes over.
//
// [fixture]: https://github.com/sekali-mq/sekali/blob/main/router/service/example_setup_test.go
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/service.md
// [manual]: https://github.com/sekali-mq/sekali/blob/main/docs/README.md
package service
