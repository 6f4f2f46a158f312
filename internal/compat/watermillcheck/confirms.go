package watermillcheck

import (
	"log/slog"
	"reflect"

	"github.com/ThreeDotsLabs/watermill/message"
)

// WarnUnconfirmed warns if p is or decorates a stock publisher that can succeed without the broker's confirm.
func WarnUnconfirmed(p message.Publisher, logger *slog.Logger) {
	for _, w := range Unconfirmed(p, "") {
		logger.Warn(w.Text)
	}
}

// Unconfirmed returns the warnings of WarnUnconfirmed. subject says what p is used for.
func Unconfirmed(p message.Publisher, subject string) []Warning {
	var f findings
	for _, l := range layersOf(p) {
		checkConfirms(reporter{to: &f, subject: subject, unsure: true}, l.value)
	}

	return f.warnings
}

func checkConfirms(r reporter, publisher reflect.Value) {
	const unconfirmed = "the publisher does not wait for the broker's confirm, so messages can be lost: "
	config := at(publisher, "config")

	switch stockType(publisher) {
	case "amqp.Publisher":
		if isTrue(at(config, "Publish", "Transactional")) {
			r.warnOf(Risk, "with Publish.Transactional, watermill-amqp reports success after a rollback, and loses the message: "+
				"remove it, and set Publish.ConfirmDelivery for publisher confirms")
		} else if isUnset(at(config, "Publish", "ConfirmDelivery")) {
			r.refuse(unconfirmed + "set Publish.ConfirmDelivery in its amqp.Config")
		}
		r.warnOf(Risk, "watermill-amqp reports success for a message that no queue takes, so it is lost: "+
			"use sekaliamqp.NewPublisher, with Publish.Mandatory if each topic must have a reader")
	case "kafka.Publisher":
		const fix = "set Producer.RequiredAcks to sarama.WaitForAll in OverwriteSaramaConfig"
		acks := at(config, "OverwriteSaramaConfig", "Producer", "RequiredAcks")
		if isUnset(acks) {
			r.refuse(unconfirmed + fix)
		} else if acks.CanInt() && acks.Int() > 0 {
			r.warnOf(Risk, "a Kafka publisher waits only for the leader, so a failover can lose messages: "+fix)
		}
	case "nats.Publisher":
		if isTrue(at(config, "JetStream", "Disabled")) {
			r.refuse(unconfirmed + "remove JetStream.Disabled")
		}
	}
}
