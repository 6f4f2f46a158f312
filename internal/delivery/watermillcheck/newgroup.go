package watermillcheck

const (
	handover = "a new group or queue replays history or skips traffic unless it begins at the old reader's last handled " +
		"message: hold the producers, let that reader catch up, stop it, "
	handoverEnd = ", and let the producers go on"

	newQueueStart = handover + "create the new queue with SubscribeInitialize" + handoverEnd
)

// newGroupStart follows each advice that makes a new group or queue on a kind of subscriber.
func newGroupStart(kind string) string {
	create := "create the new one at the topic's end"
	switch kind {
	case "amqp.Subscriber":
		return newQueueStart
	case "redisstream.Subscriber":
		create = "run XGROUP CREATE TOPIC GROUP $ MKSTREAM"
	case "kafka.Subscriber":
		create = "run kafka-consumer-groups.sh --bootstrap-server HOST --group GROUP --topic TOPIC " +
			"--reset-offsets --to-latest --execute"
	case "nats.Subscriber", "jetstream.Subscriber":
		create = "create the durable consumer with DeliverNewPolicy"
	case "sql.Subscriber":
		create = "copy the old group's row in the table of offsets to the new group"
	}

	return handover + create + handoverEnd
}
