package watermillcheck

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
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

	switch {
	case q.kind != other.kind || q.topic != other.topic || q.group == "" || other.group == "":
		return unrelated
	case q.group == other.group && proven:
		return competing
	case q.group == other.group:
		return maybeCompeting
	case proven:
		return copied
	default:
		return unrelated
	}
}

// ownQueue is a queue whose name only its subscriber knows.
func ownQueue(subscriber reflect.Value, unsure bool) queue {
	return queue{server: address(subscriber), group: address(subscriber), unsure: unsure}
}

func perInstance(fix string) string {
	return "each instance has its own subscription, but only one would handle a message: " + fix +
		", or move a handler for all instances to a plain router"
}

func (f *findings) checkSubscriber(h Handler, hasLane bool) queue {
	var found queue
	for _, l := range layersOf(h.Subscriber) {
		r := reporter{to: f, subject: fmt.Sprintf("handler %q", h.Name), unsure: l.optional}
		kind := stockType(l.value)

		switch kind {
		case "gochannel.FanOut":
			r.refuse("FanOut acknowledges before the commit, so messages can be lost: " +
				"give the handler its own queue, or move it to a plain router")
			return queue{}
		case "gochannel.GoChannel":
			found = queue{server: address(l.value), group: h.Name}
		case "amqp.Subscriber":
			found = checkAMQP(r, l.value, h.Paused)
		case "kafka.Subscriber":
			found = checkKafka(r, l.value, hasLane)
		case "redisstream.Subscriber":
			found = queue{server: address(at(l.value, "client")), group: checkGroup(r, l.value)}
		case "nats.Subscriber":
			found = checkNATS(r, l.value)
		case "jetstream.Subscriber":
			found = checkJetStream(r, l.value)
		case "sql.Subscriber":
			found = checkSQL(r, l.value, hasLane)
		default:
			continue
		}

		found.kind = kind
		found.topic = cmp.Or(found.topic, h.Topic)
		found.unsure = found.unsure || l.wrapped
	}

	return found
}

func checkAMQP(r reporter, v reflect.Value, paused bool) queue {
	config := at(v, "config")
	if isTrue(at(config, "Queue", "Exclusive")) || isTrue(at(config, "Queue", "AutoDelete")) {
		r.refuse("its queue is deleted with its subscribers, and loses its messages: " +
			"remove Queue.Exclusive and Queue.AutoDelete, or move a handler for all instances to a plain router")
	}
	if isTrue(at(config, "Consume", "NoRequeueOnNack")) {
		r.refuse("a nack during a shutdown or an outage would drop the message: " +
			"remove Consume.NoRequeueOnNack, the service keeps dead letters itself")
	}
	checkMarshaler(r, config)
	if paused {
		checkPausedQueue(r, config)
	}

	name := sourceOf(at(config, "Queue", "GenerateName"))
	switch {
	case queueType(config) == "stream": // its readers do not compete
		return queue{}
	case name.isStock("GenerateQueueNameTopicName"):
		return queue{server: text(at(v, "ConnectionWrapper", "config")), group: "the topic's name"}
	case name.isStock("GenerateQueueNameConstant"):
		q := ownQueue(v, false)
		q.topic = "all topics"
		return q
	default:
		return ownQueue(v, !name.isStock("GenerateQueueNameTopicNameWithSuffix"))
	}
}

func checkGroup(r reporter, v reflect.Value) string {
	group := at(v, "config", "ConsumerGroup")
	if isUnset(group) {
		r.refuse(perInstance("set ConsumerGroup"))
	}

	return text(group)
}

func checkKafka(r reporter, v reflect.Value, hasLane bool) queue {
	if !hasLane {
		r.refuse("later records of a key would overtake its retry: set Config.Lane to a function that returns the key " +
			`from kafka.MessageKeyFromCtx(msg.Context()), or "" if the order does not matter`)
	}

	return queue{server: text(at(v, "config", "Brokers")), group: checkGroup(r, v)}
}

func checkNATS(r reporter, v reflect.Value) queue {
	config := at(v, "config")
	jetStream := at(config, "JetStream")
	group := at(config, "QueueGroupPrefix")
	durable := at(jetStream, "DurablePrefix")
	calculatesGroup := !sourceOf(at(config, "SubjectCalculator")).isStock("DefaultSubjectCalculator")

	if isTrue(at(jetStream, "Disabled")) {
		if isUnset(group) && !calculatesGroup {
			r.refuse(perInstance("use JetStream with QueueGroupPrefix and DurablePrefix"))
		}
		r.warn("core NATS does not redeliver, so a crash or an outage loses messages: remove JetStream.Disabled")
		return queue{server: address(at(v, "conn")), group: text(group), unsure: calculatesGroup}
	}

	if calculatesGroup || !isUnset(at(jetStream, "DurableCalculator")) || mayNameConsumer(at(jetStream, "SubscribeOptions")) {
		return ownQueue(v, true)
	}
	if isUnset(group) && isUnset(durable) {
		r.refuse(perInstance("set QueueGroupPrefix and JetStream.DurablePrefix"))
	}

	return queue{server: address(at(v, "conn", "conn")), group: cmp.Or(text(durable), text(group))}
}

// namelessOptions are options of nats.go that leave a subscription ephemeral.
var namelessOptions = []string{"DeliverAll", "DeliverNew", "DeliverLast", "AckExplicit", "ManualAck", "MaxDeliver", "MaxAckPending"}

func mayNameConsumer(options reflect.Value) bool {
	if options.Kind() != reflect.Slice {
		return true
	}
	for i := range options.Len() {
		option := at(options.Index(i))
		isDuration := option.CanInt() // such as nats.AckWait
		if !isDuration && !slices.ContainsFunc(namelessOptions, sourceOf(option).isIn) {
			return true
		}
	}

	return false
}

func checkJetStream(r reporter, v reflect.Value) queue {
	initializer := sourceOf(at(v, "consumerBuilder"))
	if initializer.isStock("EphemeralConsumer") {
		r.refuse(perInstance("set ResourceInitializer to GroupedConsumer or ExistingConsumer"))
		return queue{}
	}

	return ownQueue(v, !initializer.isStock("GroupedConsumer"))
}

func checkSQL(r reporter, v reflect.Value, hasLane bool) queue {
	if !hasLane {
		r.warn("watermill-sql delivers in order, but later messages overtake a delayed retry: set Config.Lane")
	}

	offsets := at(v, "config", "OffsetsAdapter")
	group := at(v, "config", "ConsumerGroup")
	hasDefaultTable := stockType(offsets) != "" && isUnset(at(offsets, "GenerateMessagesOffsetsTableName"))
	if !hasDefaultTable || !group.IsValid() {
		return ownQueue(v, stockType(offsets) == "")
	}

	db := at(v, "db")
	pool := cmp.Or(address(at(db, "SQLBeginner")), address(at(db, "Conn")), address(db), address(v))

	return queue{server: pool, group: "group " + text(group)} // "" is a group, too
}
