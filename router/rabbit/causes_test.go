package rabbit_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestQueueLimitIsNamed(t *testing.T) {
	r := newRig(t)
	r.put("/api/vhost-limits/"+r.vhost()+"/max-queues", `{"value":0}`)

	err := r.subscriber(rabbit.SubscriberConfig{Topology: &rabbit.Topology{}}).SubscribeInitialize("orders")
	r.says(fmt.Sprint(err), "max-queues")
}

func TestConsumerTimeoutIsNamed(t *testing.T) {
	r := newRig(t)
	conn, err := amqp.Dial(r.url)
	r.must(err)
	defer conn.Close()
	if fmt.Sprint(conn.Properties["version"]) < "4.3" {
		t.Skip("before RabbitMQ 4.3, the broker closes the channel and names the cause itself")
	}

	q := r.queue(amqp.Table{"x-queue-type": "quorum", "x-consumer-timeout": int64(1000)})
	r.send(q, amqp.Publishing{})
	sub := r.subscriber(rabbit.SubscriberConfig{CloseTimeout: time.Second})
	defer r.receive(r.subscribe(sub, q)).Ack()

	r.eventually("the consumer is cancelled", func() bool { return r.log.Count("consumer lost") > 0 })
	r.says(r.log.String(), "consumer timeout")
}

func TestBadNodeListsAreRefusedWithoutTheirPasswords(t *testing.T) {
	for _, list := range []string{
		"amqp://u:s3cret@a/x,amqp://u:s3cret@b/y", "amqps://u:s3cret@a,amqp://u:s3cret@b",
		"amqp://u:s3cret@a,,b", "amqp://u:s3cret@a,b:port",
	} {
		_, err := rabbit.NewConnection(list, rabbit.ConnectionConfig{})
		if err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: %v", list, err)
		}
	}
}

func TestConnectionLimitIsNamed(t *testing.T) {
	r := newRig(t)
	r.put("/api/vhost-limits/"+r.vhost()+"/max-connections", `{"value":0}`)

	err := r.subscriber(rabbit.SubscriberConfig{}).SubscribeInitialize("orders")
	r.says(fmt.Sprint(err), "max-connections")
}
