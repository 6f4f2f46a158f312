package sekaliamqp

import (
	"errors"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"

	"github.com/sekali-mq/sekali/router/rabbit"
)

// maxTag leaves room in a consumer tag for its number.
const maxTag = 200

func checkConnection(c amqp.ConnectionConfig) error {
	if c.AmqpURI == "" {
		return errors.New("Connection.AmqpURI is empty: set Connection, also in place of a shared ConnectionWrapper")
	}
	if c.TLSConfig != nil && c.AmqpConfig != nil && c.AmqpConfig.TLSClientConfig != nil {
		return errors.New("Connection.TLSConfig and Connection.AmqpConfig.TLSClientConfig are both set: remove one")
	}

	return nil
}

func checkPublisher(c amqp.Config) error {
	errs := []error{checkConnection(c.Connection), c.ValidatePublisherWithConnection()}
	if c.Publish.Immediate {
		errs = append(errs, errors.New("Publish.Immediate makes RabbitMQ close the connection: remove it"))
	}

	return errors.Join(errs...)
}

func checkSubscriber(c amqp.Config) error {
	errs := []error{checkConnection(c.Connection), c.ValidateSubscriberWithConnection()}
	if c.Consume.NoRequeueOnNack {
		errs = append(errs, errors.New("Consume.NoRequeueOnNack would drop messages at a shutdown: remove it, because "+
			"a service keeps dead letters itself; a handler on a plain router can keep amqp.NewSubscriber"))
	}
	if len(c.Consume.Consumer) > maxTag {
		errs = append(errs, errors.New("Consume.Consumer has more than 200 bytes: shorten it"))
	}

	return errors.Join(errs...)
}

// adapt returns the configuration that is in effect.
func adapt(c amqp.Config) amqp.Config {
	c.Marshaler = rabbit.TextHeaders(c.Marshaler)
	c.Publish.ConfirmDelivery = true
	c.Publish.Mandatory = true
	c.Publish.Transactional = false
	c.Exchange.NoWait = false
	c.Queue.NoWait = false
	c.QueueBind.NoWait = false

	if c.TopologyBuilder == nil {
		c.TopologyBuilder = &amqp.DefaultTopologyBuilder{}
	}
	if c.QueueBind.GenerateRoutingKey == nil {
		c.QueueBind.GenerateRoutingKey = constant("")
	}

	return c
}

func constant(name string) func(topic string) string {
	return func(string) string { return name }
}
