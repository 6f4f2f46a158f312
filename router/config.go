package router

import (
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Config is the type of service.Config.Router. The zero value works. Topics, Topology and Connection apply only to the URL of
// RabbitMQ, and are refused with any other broker.
type Config struct {
	// Topics maps the topics of Handle to queues. Defaults to rabbit.Queues(): the topic is the
	// queue.
	Topics rabbit.Topics
	// Topology declares queues and dead letter queues that are missing. Defaults to the zero Topology, or with NoDeclare
	// to none.
	Topology *rabbit.Topology
	// Concurrency is the number of messages of one queue that are handled at once. With more than one, messages overtake
	// each other. It is lowered to the number of connections that the inbox's pool allows. Defaults to 1, which is one
	// loop for each queue.
	Concurrency int
	// Prefetch is the number of unacknowledged messages that the broker sends for one queue, at
	// least Concurrency. Raise it with OrderBy, so that one busy lane leaves work for the others.
	// It does not apply to HandleBatch and HandleCall. On RabbitMQ, a prefetch of 1 keeps a requeued message in its
	// place, but each message waits for the broker. Defaults to a multiple of Concurrency: on ActiveMQ 2; on Artemis 4,
	// at least 32 messages; on Kafka 4, at least 2,048 records; on RabbitMQ 1.25, up to 4 while handlers are fast, and
	// rabbit.ReadAhead if Concurrency is not set or service.Config.Concurrency is 1.
	Prefetch int
	// OrderBy names the lane of a message. Messages of one lane are handled one after the
	// other, except in batches, so they do not contend for a row. Retries, redrives and other instances still reorder
	// them. Defaults to nil: only Kafka's record keys and JMS message groups make lanes.
	OrderBy func(msg *message.Message) string
	// StartTimeout limits what Run does for each handler before the first message: connecting, declaring,
	// registering, but not the wait for prefetched messages on a slow network. Each further routing key of a queue
	// adds a thirtieth. Defaults to 30 s.
	StartTimeout time.Duration
	// CloseTimeout limits how long running handlers can take at the end. Run returns about a
	// second later at the latest, also if a server is silent. Defaults to 25 s, because Kubernetes
	// kills a process after 30 s.
	CloseTimeout time.Duration
	// CallConcurrency is the number of calls that HandleCall makes at once for one queue. They use no
	// connection to the database. Defaults to 100.
	CallConcurrency int
	// Stack has the key rule, the attempts and the delays of all handlers.
	Stack stack.Settings
	// Connection has the name, TLS and timeouts of the connection.
	Connection rabbit.ConnectionConfig
	// PassDeadLetters lets the later messages of a key or group run when one has become a dead letter. It is
	// service.Options.PassDeadLetters for all handlers. Defaults to false: they wait.
	PassDeadLetters bool
	// Logger defaults to the service's.
	Logger *slog.Logger
}
