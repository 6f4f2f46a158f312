package watermillcheck

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// queue says from where a handler gets its messages. The zero value is an unknown queue.
type queue struct {
	kind, topic string
	// server is equal only for the same server. It may differ for the same server, too, and can contain a password.
	server string
	// group differs between the subscriptions of a server that each get a copy.
	group string
	// unsure says that a function of the application may choose another queue.
	unsure bool
	// name has the server, the virtual host and the name of a queue on RabbitMQ.
	name string
	// nameIsCertain says that no decorator of the application can change that name.
	nameIsCertain bool
}

// relation says how two handlers divide messages.
type relation int

const (
	unrelated relation = iota // as far as is known
	maybeCompeting
	competing
	copied
)

func (q queue) relationTo(other queue) relation {
	proven := q.server != "" && q.server == other.server && !q.unsure && !other.unsure
	comparableGroups := q.kind == other.kind && q.topic == other.topic && q.group != "" && other.group != ""
	sameGroup := comparableGroups && q.group == other.group
	sameName := q.name != "" && q.name == other.name

	switch {
	case sameGroup && proven, sameName && q.nameIsCertain && other.nameIsCertain:
		return competing
	case sameGroup, sameName:
		return maybeCompeting
	case comparableGroups && proven:
		return copied
	default:
		return unrelated
	}
}

// ownQueue is a queue whose name only its subscriber knows.
func ownQueue(subscriber reflect.Value, unsure bool) queue {
	return queue{server: address(subscriber), group: address(subscriber), unsure: unsure}
}

func perInstance(subscriber reflect.Value, fix string) string {
	return "each instance has its own subscription, but only one would handle a message: " + fix +
		", " + orEveryInstance + "; " + newGroupStart(stockType(subscriber))
}

const orEveryInstance = "or, if every instance needs each message, set the handler's EveryInstance in Config.Handlers"

// CheckSubscriber refuses a stock subscriber, also behind decorators, that loses messages. It is for programs without
// service.Watermill, whose handlers are promised no order.
func CheckSubscriber(s message.Subscriber, topic string) ([]Warning, error) {
	var f findings
	h := Handler{Topic: topic, Subscriber: s, Concurrency: 1}
	app := Application{Handlers: []Handler{h}, Unordered: true}
	app.checkSubscriber(reporter{to: &f, subject: fmt.Sprintf("topic %q", topic)}, h)

	return f.result()
}

func (a Application) checkSubscriber(r reporter, h Handler) queue {
	var found queue
	for _, l := range layersOf(h.Subscriber) {
		r.unsure = l.optional
		kind := kindOf(l.value)
		checkFields(r, l.value)
		if !h.KeyLanes {
			a.checkOrder(r, l, h)
		}
		a.checkConcurrency(r, l.value, h)

		switch kind {
		case "gochannel.FanOut":
			r.refuse("FanOut acknowledges before the commit, so messages can be lost: " +
				"give the handler its own queue, " + orEveryInstance + "; " + newGroupStart(kind))
			return queue{}
		case "gochannel.GoChannel":
			found = queue{server: address(l.value), group: h.Name}
		case "amqp.Subscriber":
			checkStockAMQP(r, l.value, h.Paused)
			found = checkAMQP(r, l, h)
		case ownSubscriber:
			kind = "amqp.Subscriber" // both read the same queues
			found = checkAMQP(r, l, h)
		case "kafka.Subscriber":
			found = queue{server: text(peek.KafkaBrokers.Of(l.value)), group: checkGroup(r, l.value)}
		case "redisstream.Subscriber":
			found = queue{server: redisServer(l.value), group: checkGroup(r, l.value)}
		case "nats.Subscriber":
			found = checkNATS(r, l.value)
		case "jetstream.Subscriber":
			found = checkJetStream(r, l.value)
		case "sql.Subscriber":
			found = sqlQueue(l.value)
		default:
			continue
		}

		found.kind = kind
		found.topic = cmp.Or(found.topic, h.Topic)
		found.unsure = found.unsure || l.wrapped
	}

	return found
}

// redisServer is the same for two clients of one database.
func redisServer(subscriber reflect.Value) string {
	if host := text(peek.RedisAddr.Of(subscriber)); host != "" {
		return host + "/" + text(peek.RedisDB.Of(subscriber))
	}

	return address(peek.RedisClient.Of(subscriber))
}

func checkGroup(r reporter, v reflect.Value) string {
	group := peek.ConsumerGroup.Of(v)
	if isUnset(group) {
		r.refuse(perInstance(v, "set ConsumerGroup"))
	}

	return text(group)
}

func checkNATS(r reporter, v reflect.Value) queue {
	group := peek.NATSQueueGroupPrefix.Of(v)
	durable := peek.NATSDurablePrefix.Of(v)
	calculatesGroup := !sourceOf(peek.NATSSubjectCalculator.Of(v)).isStock(v, "DefaultSubjectCalculator")

	if isTrue(peek.NATSNoJetStream.Of(v)) {
		if isUnset(group) && !calculatesGroup {
			r.refuse(perInstance(v, "use JetStream with QueueGroupPrefix and DurablePrefix"))
		}
		r.refuseLoss(LossOnRestart, "core NATS does not redeliver, so a restart or an outage loses messages: create a stream "+
			"for the topic, remove JetStream.Disabled, and set JetStream.DurablePrefix")
		return queue{server: address(peek.NATSConn.Of(v)), group: text(group), unsure: calculatesGroup}
	}

	if calculatesGroup || !isUnset(peek.NATSDurableCalculator.Of(v)) || mayNameConsumer(peek.NATSSubscribeOptions.Of(v)) {
		return ownQueue(v, true)
	}
	if isUnset(group) && isUnset(durable) {
		r.refuse(perInstance(v, "set QueueGroupPrefix and JetStream.DurablePrefix"))
	}

	return queue{server: address(peek.NATSConn.Of(peek.NATSConn.Of(v))), group: cmp.Or(text(durable), text(group))}
}

// namelessOptions are options of nats.go that leave a subscription ephemeral.
var namelessOptions = []string{"DeliverAll", "DeliverNew", "DeliverLast", "AckExplicit", "ManualAck", "MaxDeliver", "MaxAckPending"}

func mayNameConsumer(options reflect.Value) bool {
	if options.Kind() != reflect.Slice {
		return true
	}
	for i := range options.Len() {
		option := peek.Behind(options.Index(i))
		isDuration := option.CanInt() // such as nats.AckWait
		if !isDuration && !slices.ContainsFunc(namelessOptions, sourceOf(option).isIn) {
			return true
		}
	}

	return false
}

func checkJetStream(r reporter, v reflect.Value) queue {
	initializer := sourceOf(peek.JetStreamConsumer.Of(v))
	if initializer.isStock(v, "EphemeralConsumer") {
		r.refuse(perInstance(v, "set ResourceInitializer to GroupedConsumer or ExistingConsumer"))
		return queue{}
	}

	return ownQueue(v, !initializer.isStock(v, "GroupedConsumer"))
}

func sqlQueue(v reflect.Value) queue {
	offsets := peek.SQLOffsetsAdapter.Of(v)
	group := peek.ConsumerGroup.Of(v)
	hasDefaultTable := stockType(offsets) != "" && isUnset(peek.Public(offsets, "GenerateMessagesOffsetsTableName"))
	if !hasDefaultTable || !group.IsValid() {
		return ownQueue(v, stockType(offsets) == "")
	}

	pool := cmp.Or(address(peek.SQLStdPool.Of(v)), address(peek.SQLPgxPool.Of(v)), address(peek.SQLDatabase.Of(v)), address(v))

	return queue{server: pool, group: "group " + text(group)} // "" is a group, too
}
