package watermillcheck

import (
	"reflect"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// CheckPublisher refuses a stock publisher, also behind decorators, that can report success for a message that the broker
// has not stored. It is for programs without service.Watermill. subject says what p is used for.
func CheckPublisher(p message.Publisher, subject string) ([]Warning, error) {
	var f findings
	for _, l := range layersOf(p) {
		checkConfirms(reporter{to: &f, subject: subject, unsure: l.optional}, l.value)
	}

	return f.result()
}

func checkConfirms(r reporter, publisher reflect.Value) {
	const unconfirmed = "the publisher does not wait for the broker's confirm, so messages can be lost: "

	switch stockType(publisher) {
	case "amqp.Publisher":
		if isTrue(peek.AMQPTransactional.Of(publisher)) {
			r.refuse("with Publish.Transactional, watermill-amqp reports success after a rollback, and loses the message: " +
				"remove it, and set Publish.ConfirmDelivery for publisher confirms")
		} else if isUnset(peek.AMQPConfirmDelivery.Of(publisher)) {
			r.refuse(unconfirmed + "set Publish.ConfirmDelivery in its amqp.Config")
		}
		r.refuseLoss(LossUnrouted, "watermill-amqp reports success for a message that no queue takes, so a reader that "+
			"is deployed later never gets it: use sekaliamqp.NewPublisher (package router/sekaliamqp), which takes the "+
			"amqp.Config of watermill-amqp/v3, and name the topics that need no reader in OptionalTopics of the outbox")
	case "kafka.Publisher":
		const fix = "set Producer.RequiredAcks to sarama.WaitForAll in OverwriteSaramaConfig"
		acks := peek.KafkaRequiredAcks.Of(publisher)
		if isUnset(acks) {
			r.refuse(unconfirmed + fix)
		} else if acks.CanInt() && acks.Int() > 0 {
			r.refuseLoss(LossOnFailover, "a Kafka publisher waits only for the leader, so a failover can lose messages: "+fix)
		}
	case "nats.Publisher":
		if isTrue(peek.NATSNoJetStream.Of(publisher)) {
			r.refuse(unconfirmed + "remove JetStream.Disabled")
		}
	case deduplicatingPublisher:
		r.refuse(dropsRepeatedPublish)
	}
}
