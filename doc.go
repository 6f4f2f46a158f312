// Package sekali is the index of a library for idempotent consumers, with a transactional inbox and outbox, retries and
// dead letter queues. It declares nothing: import the packages below.
//
// Brokers deliver a message at least once. Sekali commits the key of a message in the same database transaction as the
// handler's writes, and acknowledges the message afterwards. So a duplicate is skipped, and the writes happen once. The
// [README] has a complete program, and the [manual] has a page for each subject.
//
// # Every service
//
// Most programs import two packages. The first is [github.com/sekali-mq/sekali/router/service], which runs typed handlers. An
// existing Watermill router gets such a service from [github.com/sekali-mq/sekali/middleware]. The second is the store for their database:
//
//   - [github.com/sekali-mq/sekali/middleware/inbox/pginbox]: PostgreSQL through database/sql
//   - [github.com/sekali-mq/sekali/middleware/inbox/pgxinbox]: PostgreSQL through a pgxpool.Pool
//   - [github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox]: MySQL and MariaDB
//   - [github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox]: SQLite
//
// RabbitMQ and ActiveMQ Classic need only their URL. The other brokers need one more import:
//
//   - [github.com/sekali-mq/sekali/router/sekaliamqp]: the publisher and subscriber for a Watermill application on RabbitMQ
//   - [github.com/sekali-mq/sekali/router/kafka]: Apache Kafka
//   - [github.com/sekali-mq/sekali/router/artemis]: Apache Artemis
//   - [github.com/sekali-mq/sekali/router/pubsub]: any Watermill Pub/Sub, such as NATS or Redis Streams
//
// # Services that need a feature
//
//   - [github.com/sekali-mq/sekali/router/service/servicetest]: tests a service under duplicates and crashes
//   - [github.com/sekali-mq/sekali/middleware/calls]: requests to other services, such as payments
//   - [github.com/sekali-mq/sekali/middleware/order]: message ordering by sequence numbers
//   - [github.com/sekali-mq/sekali/middleware/endpoint]: the header Idempotency-Key for HTTP APIs
//   - [github.com/sekali-mq/sekali/router/service/protobuf]: bodies in Protocol Buffers
//   - [github.com/sekali-mq/sekali/middleware/sekaliprom]: metrics for Prometheus, in a module of its own
//   - [github.com/sekali-mq/sekali/middleware/sekaliotel]: metrics and traces for OpenTelemetry, in a module of its own
//   - [github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice]: adds these to a service's configuration
//   - [github.com/sekali-mq/sekali/router]: the prefetch, timeouts and retry policy of a service's consumers
//   - [github.com/sekali-mq/sekali/router/rabbit]: layouts of exchanges and queues on RabbitMQ
//   - [github.com/sekali-mq/sekali/router/activemq]: the settings for ActiveMQ Classic that its URL lacks
//
// # Operators and their tools
//
//   - [github.com/sekali-mq/sekali/cmd/sekali]: the CLI
//   - [github.com/sekali-mq/sekali/dlq/console]: the web console, as an http.Handler
//   - [github.com/sekali-mq/sekali/dlq]: collects, inspects and redrives dead letters
//   - [github.com/sekali-mq/sekali/dlq/erase]: erases personal data
//   - [github.com/sekali-mq/sekali/dlq/replay]: finds and replays the messages that a restore has lost
//
// # Programs that keep their loop
//
// These packages deduplicate without a service, and leave retries and dead letters to your program.
//
//   - [github.com/sekali-mq/sekali/middleware/inbox]: runs a function in a transaction that records its key
//   - [github.com/sekali-mq/sekali/middleware/inbox/redisinbox]: deduplicates in Redis, without the guarantee of a transaction
//   - [github.com/sekali-mq/sekali/middleware/outbox]: sends a message after its transaction has committed
//   - [github.com/sekali-mq/sekali/middleware/sekalitest]: tests one handler under duplicates and lost connections
//
// # Authors of a transport or a store
//
//   - [github.com/sekali-mq/sekali/middleware/broker]: the interfaces of a transport
//   - [github.com/sekali-mq/sekali/middleware/broker/sqlqueue]: the table of retries around a transport, for its tests and wrappers
//   - [github.com/sekali-mq/sekali/middleware/broker/brokertest]: the conformance suite for transports
//   - [github.com/sekali-mq/sekali/middleware/inbox/driver]: the interfaces of a store
//   - [github.com/sekali-mq/sekali/middleware/inbox/inboxtest]: the conformance suite for stores
//
// [README]: https://github.com/sekali-mq/sekali/blob/main/README.md
// [manual]: https://github.com/sekali-mq/sekali/blob/main/docs/README.md
package sekali
