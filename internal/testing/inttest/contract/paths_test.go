package contract

import (
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// path is an entry point on a broker.
type path struct {
	name          string // of its subtest
	broker, entry string // in the manual

	server func(t *testing.T, at site) *server
	enter  entry
	wiring wiring // of a Watermill router
	tier   tier
	store  store
	gaps   []gap
	check  func(*bank) // if set, it runs after each scenario

	inSilence outcome
	bare      bool // see settings.Bare
}

// tier is the cheapest run that has a path's quick scenarios.
type tier int

const (
	shortTier tier = iota // with -short
	fullTier              // without -short, when the JMS brokers and Kafka run
	longTier              // only with all scenarios: the path needs a server of its own, or another path has its transport
)

// site is where a scenario runs on a broker that other tests may share.
type site struct {
	topic      string // of the jobs
	partitions int32
	// hasPoisonTopic says that the scenario also needs the topic of a PoisonQueue.
	hasPoisonTopic bool
}

// events returns the site of the events that the jobs cause.
func (s site) events() site {
	s.topic = strings.TrimSuffix(s.topic, jobs.Name) + done.Name
	return s
}

// poison returns the site of the poisoned messages, which have one order.
func (s site) poison() site {
	return site{topic: strings.TrimSuffix(s.topic, jobs.Name) + poisonTopic, partitions: 1}
}

// gap is a limit that the broker or released behaviour puts on a promise. The manual prints it.
type gap struct {
	promise   string
	scenarios []string // that the path fails; none if the gap is a condition that the path meets
	cell      string
	reason    string
}

// The entry points of several paths.
const (
	laneEntry   = "`service.Open` with `Options.Lane`"
	attachEntry = "`middleware.Attach`"
	poisonEntry = attachEntry + " with `Retry` and `PoisonQueue`"
	filterEntry = attachEntry + " with `Retry` and `PoisonQueueWithFilter`"
)

var paths = []path{
	{
		name: "bare", broker: "RabbitMQ", entry: "`service.Open` with only `Name` and `Migrate`", tier: longTier,
		server: onRabbitMQ, enter: withoutLocks(serviceAtURL), bare: true, gaps: []gap{noLanes}, check: checkTwoQueues,
	},
	{
		name: "rabbitmq", broker: "RabbitMQ", entry: "`service.Open`",
		server: onRabbitMQ, enter: serviceAtURL, gaps: []gap{noLanes}, check: checkTwoQueues, inSilence: takeover,
	},
	{
		name: "lanes", broker: "RabbitMQ", entry: laneEntry,
		server: onQueuesWithLanes, enter: withLaneRule(serviceAtURL), check: checkTwoQueues, inSilence: takeover,
	},
	{
		name: "lanes-classic", broker: "RabbitMQ, another team's classic queue", entry: laneEntry, tier: fullTier,
		server: onTheirQueues(nil), enter: withLaneRule(serviceOnTheirQueues),
	},
	{
		name: "lanes-quorum", broker: "RabbitMQ, another team's quorum queue", entry: laneEntry, tier: fullTier,
		server: onTheirQueues(plainQuorum), enter: withLaneRule(serviceOnTheirQueues),
	},
	{
		name: "exchange", broker: "RabbitMQ, one queue on two exchanges", entry: "`service.Open` with `Exchange` and `Options.Lane`",
		server: onExchanges, enter: withLaneRule(serviceOnExchanges), check: checkTwoQueues,
	},
	{
		name: "quorum", broker: "RabbitMQ, your own quorum queues", entry: "`service.Open`", tier: fullTier,
		server: onOwnQuorumQueues, enter: serviceAtURL, gaps: []gap{noLanes},
	},
	{
		name: "mysql", broker: "RabbitMQ, with MySQL", entry: "`service.Open`", tier: fullTier, store: onMySQL,
		server: onRabbitMQ, enter: serviceAtURL, gaps: []gap{noLanes}, inSilence: takeover,
	},
	{
		name: "activemq5", broker: "ActiveMQ 5", entry: "`service.Open`", tier: fullTier,
		server: onActiveMQ(testkit.ActiveMQURL), enter: serviceAtURL, gaps: []gap{retriesLeaveGroups},
	},
	{
		name: "activemq6", broker: "ActiveMQ 6", entry: "`service.Open`", tier: longTier,
		server: onActiveMQ(testkit.ActiveMQ6URL), enter: serviceAtURL, gaps: []gap{retriesLeaveGroups},
	},
	{
		name: "artemis", broker: "Artemis", entry: "`service.Open`", tier: fullTier,
		server: onArtemis, enter: serviceAtURL, gaps: []gap{exclusiveQueue, replayWithoutLanes}, inSilence: rightBooks,
	},
	{
		name: "kafka", broker: "Kafka", entry: "`service.Open`", tier: fullTier,
		server: onKafka, enter: serviceAtURL, inSilence: rightBooks,
	},
	{
		name: "kafka-recipe", broker: "watermill-kafka", entry: "`service.OpenOn`", tier: longTier,
		server: onKafkaRecipe, enter: enterKafkaRecipe, gaps: []gap{noLanes, noDepths},
	},
	{
		name: "nats", broker: "NATS JetStream", entry: "`service.OpenOn`", tier: longTier,
		server: onNATSRecipe, enter: enterNATSRecipe, gaps: []gap{lateRedelivery, noLanes, noDepths},
	},
	{
		name: "watermill-sql", broker: "watermill-sql", entry: "`service.OpenOn`", tier: longTier,
		server: onSQLRecipe, enter: enterSQLRecipe, gaps: []gap{noLanes, noDepths},
	},
	{
		name: "mill-readme", broker: "`sekaliamqp`", entry: poisonEntry + ", as in the README", tier: longTier,
		server: onStock("pair-bare"), enter: withoutLocks(watermillOn("pair-bare")), bare: true, wiring: withPoisonQueue,
		gaps: []gap{noLanes, sampledDepths}, inSilence: takeover,
	},
	{
		name: "mill-bare", broker: "`sekaliamqp`", entry: attachEntry + " with only what the start demands", tier: longTier,
		server: onStock("pair-bare"), enter: withoutLocks(watermillOn("pair-bare")), bare: true,
		gaps: []gap{noLanes, sampledDepths},
	},
	{
		name: "mill-pair", broker: "`sekaliamqp`, your own quorum queues", entry: attachEntry, tier: fullTier,
		server: onStock("pair"), enter: watermillOn("pair"), gaps: []gap{noLanes, sampledDepths}, inSilence: takeover,
	},
	{
		name: "mill-pair-lanes", broker: "`sekaliamqp`, single active consumer", entry: filterEntry, tier: longTier,
		server: onStock("pair-lanes"), enter: watermillOn("pair-lanes"), wiring: withPoisonFilter,
		gaps: []gap{needsLane, replayWithoutLanes, sampledDepths}, inSilence: takeover,
	},
	{
		name: "mill-pair-rule", broker: "`sekaliamqp`, your own quorum queues", entry: attachEntry + " with `Options.Lane`",
		server: onStock("pair-rule"), enter: withLaneRule(watermillOn("pair-rule")), gaps: []gap{sampledDepths}, tier: fullTier,
	},
	{
		name: "mill-pair-poison", broker: "`sekaliamqp`, your own quorum queues", entry: poisonEntry + ", and `Options.Lane`",
		server: onStock("pair-rule"), enter: withLaneRule(watermillOn("pair-rule")), wiring: withPoisonQueue,
		gaps: []gap{sampledDepths}, tier: longTier,
	},
	{
		name: "mill-newrouter", broker: "`sekaliamqp`, single active consumer", entry: "`app.NewRouter`", tier: fullTier,
		server: onStock("pair-lanes"), enter: watermillOn("pair-lanes"), wiring: byNewRouter,
		gaps: []gap{needsLane, replayWithoutLanes, sampledDepths},
	},
	{
		name: "mill-amqp", broker: "watermill-amqp", entry: attachEntry, tier: longTier,
		server: onStock("amqp"), enter: watermillOn("amqp"), gaps: []gap{noLanes, admitsNoDepths},
	},
	{
		name: "mill-amqp-poison", broker: "watermill-amqp", entry: poisonEntry, tier: fullTier,
		server: onStock("amqp"), enter: watermillOn("amqp"), wiring: withPoisonQueue, gaps: []gap{noLanes, admitsNoDepths},
	},
	{
		name: "mill-quorum", broker: "watermill-amqp, your own quorum queues", entry: attachEntry, tier: fullTier,
		server: onStock("amqp-quorum"), enter: watermillOn("amqp-quorum"), gaps: []gap{noLanes, admitsNoDepths},
	},
	{
		name: "mill-mysql", broker: "watermill-amqp, with MySQL", entry: attachEntry, tier: fullTier, store: onMySQL,
		server: onStock("amqp"), enter: watermillOn("amqp"), gaps: []gap{noLanes, admitsNoDepths},
	},
	{
		name: "mill-mariadb", broker: "watermill-amqp, with MariaDB", entry: attachEntry, tier: longTier, store: onMariaDB,
		server: onStock("amqp"), enter: watermillOn("amqp"), gaps: []gap{noLanes, admitsNoDepths},
	},
	{
		name: "mill-kafka", broker: "watermill-kafka", entry: attachEntry, tier: longTier,
		server: onStock("kafka"), enter: watermillOn("kafka"), gaps: []gap{needsLane, replayWithoutLanes, admitsNoDepths},
	},
	{
		name: "mill-kafka-poison", broker: "watermill-kafka", entry: poisonEntry, tier: longTier,
		server: onStock("kafka"), enter: watermillOn("kafka"), wiring: withPoisonQueue,
		gaps: []gap{needsLane, replayWithoutLanes, admitsNoDepths},
	},
	{
		name: "mill-sql", broker: "watermill-sql", entry: attachEntry, tier: longTier,
		server: onStock("sql"), enter: watermillOn("sql"), gaps: []gap{needsLane, replayWithoutLanes, admitsNoDepths},
	},
	{
		name: "mill-nats", broker: "watermill-nats (JetStream)", entry: attachEntry, tier: longTier,
		server: onStock("nats"), enter: watermillOn("nats"), gaps: []gap{lateRedelivery, noLanes, admitsNoDepths},
	},
	{
		name: "mill-redis", broker: "watermill-redisstream", entry: attachEntry, tier: longTier,
		server: onStock("redis"), enter: watermillOn("redis"), gaps: []gap{lateClaim, noLanes, admitsNoDepths},
	},
	{
		name: "in-process", broker: "`service.InProcess`", entry: "`service.Open`",
		server: inProcess, enter: serviceAtURL, gaps: []gap{noLanes, outboxIsQueue, outboxIsBacklog},
	},
}

// portPaths show that the public port is enough: a transport in another module, and each of ours behind a decorator.
// They exist only with the tag long, and the manual does not list them.
var portPaths []path

// byBrokerKey are the scenarios of a lane whose messages have no numbers.
var byBrokerKey = []string{"retries", "redrive", "busy-redrive", "shared-redrive", "held", "hold-removed"}

var (
	noLanes = gap{
		promise: "lane", scenarios: byBrokerKey, cell: "with numbers",
		reason: "This transport gives Sekali no key that ties messages to one instance, and a retry returns behind later messages. " +
			"On RabbitMQ, use a row with `Options.Lane`. Otherwise number the messages, see [message ordering](../guides/ordering.md).",
	}
	retriesLeaveGroups = gap{
		promise: "lane", scenarios: byBrokerKey, cell: "with numbers",
		reason: "STOMP does not show a message's `JMSXGroupID`, so a [retry leaves its group](../guides/jms.md#message-groups). " +
			"Use [message ordering](../guides/ordering.md).",
	}
	exclusiveQueue = gap{
		promise: "lane", cell: "on an exclusive queue",
		reason: "On a shared queue, Artemis itself can [reorder a group](../guides/artemis.md#message-groups) when an instance ends.",
	}
	lateRedelivery = gap{
		promise: "loop", scenarios: []string{"restart"}, cell: "until a restart",
		reason: "JetStream redelivers the messages that a stopped instance had prefetched only after `AckWait`, behind newer ones.",
	}
	noDepths = gap{
		promise: "operators", scenarios: []string{"backlog"}, cell: "no backlog",
		reason: "A Watermill Pub/Sub cannot count its messages, so `sekali status` shows `?`. It still counts retries.",
	}
	// admitsNoDepths skips no scenario: they check that status says so.
	admitsNoDepths = gap{promise: noDepths.promise, cell: noDepths.cell, reason: noDepths.reason}
	needsLane      = gap{
		promise: "lane", cell: "with `Config.Lane`",
		reason: "A Watermill message has no key. `Config.Lane` returns it: the record key on Kafka, or any metadata elsewhere.",
	}
	// replayWithoutLanes skips no scenario: early/restore then expects what a path without lanes keeps.
	replayWithoutLanes = gap{
		promise: "early", cell: "after its delay in a replay",
		reason: "`sekali recover` replays outside the lanes, so no commit wakes a replayed message that is early.",
	}
	sampledDepths = gap{
		promise: "operators", cell: "while an instance runs",
		reason: "Only the application knows its queues, so its instances count them, also while paused. Without one, `sekali status` shows `?`.",
	}
	lateClaim = gap{
		promise: "loop", scenarios: []string{"restart"}, cell: "until a restart",
		reason: "Redis Streams keeps the messages that a stopped instance had prefetched until `MaxIdleTime`, so newer ones pass them.",
	}
	outboxIsQueue = gap{
		promise: "events", scenarios: []string{"task", "last-handler", "busy-relay"}, cell: "at the next start",
		reason: "The outbox is the only queue, so events stay there while no handler runs.",
	}
	outboxIsBacklog = gap{
		promise: "operators", scenarios: []string{"backlog"}, cell: "no backlog",
		reason: "Waiting messages are in the outbox, which `sekali status` counts as a whole.",
	}
)

var (
	// defaultPath is the README's service.
	defaultPath = pathNamed("rabbitmq")
	// readmePath is the README's Watermill router.
	readmePath = pathNamed("mill-readme")
	// watermillLanePath is a Watermill router that skips no promise, and has stored retries as well as a poison topic.
	watermillLanePath = pathNamed("mill-pair-lanes")
	// ciPaths are a service that skips no promise, and the README's router. CI runs all their scenarios.
	ciPaths = []path{pathNamed("lanes"), readmePath}
	// mainPaths are the uses that most users have. The sweep runs on them.
	mainPaths = slices.Concat([]path{defaultPath, watermillLanePath}, ciPaths)
)

func pathNamed(name string) path {
	return paths[slices.IndexFunc(paths, func(p path) bool { return p.name == name })]
}

func (p path) hasPoisonTopic() bool { return p.wiring.hasPoisonTopic() }
func (p path) hasExchange() bool    { return p.name == "exchange" }

// hasOverlaps reports whether several handlers can match one message.
func (p path) hasOverlaps() bool { return p.hasExchange() || strings.HasPrefix(p.name, "mill-") }

// hasRestoreDrill chooses paths on which a second service can send jobs, and whose books are in PostgreSQL.
func (p path) hasRestoreDrill() bool {
	return slices.Contains([]string{
		"rabbitmq", "lanes", "artemis", "kafka", "mill-readme", "mill-pair-lanes", "mill-pair-poison", "mill-kafka",
	}, p.name)
}

// entryOf returns the entry of a path. A storm's broker need not be one.
func entryOf(name string) entry {
	for _, p := range slices.Concat(paths, portPaths) {
		if p.name == name {
			return p.enter
		}
	}

	return serviceAtURL
}

func onRabbitMQ(t *testing.T, _ site) *server {
	return rabbitMQServer(testkit.NewVirtualHost(t), false)
}

// plainQuorum declares a quorum queue with the broker's defaults. On RabbitMQ 4, it drops a message that returns too often.
var plainQuorum = amqp.Table{"x-queue-type": "quorum"}

// onOwnQuorumQueues declares the queues and their DLQs as a team does, before Sekali sees them.
func onOwnQuorumQueues(t *testing.T, at site) *server {
	s := onRabbitMQ(t, at)
	ch := testkit.Channel(t, s.address)
	for _, queue := range []string{at.topic, at.events().topic} {
		testkit.Declare(t, ch, plainQuorum, queue, rabbit.DeadLetterQueue(queue))
	}

	return s
}

func onActiveMQ(url func(testing.TB) string) func(*testing.T, site) *server {
	return func(t *testing.T, _ site) *server { return activeMQServer(url(t), false) }
}

func onArtemis(t *testing.T, at site) *server {
	s := artemisServer(testkit.ArtemisURL(t), false)
	s.createExclusiveQueue(t, at.topic)

	return s
}

func onKafka(t *testing.T, at site) *server {
	url := testkit.KafkaURL(t)
	return kafkaServer(t, url+kafkaQuery, url, at)
}

func inProcess(*testing.T, site) *server {
	return &server{
		address: service.InProcess, oneAtATime: true, stalls: true,
		connect: func(_, _ string) (broker.Broker, error) { return inprocess.New(), nil },
	}
}
