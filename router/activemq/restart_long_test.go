//go:build long

package activemq_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

func TestARestartWithEmptyQueuesIsNoLoss(t *testing.T) {
	server := testkit.Start(t, "activemq")
	log := new(testkit.Log)
	config := activemq.Config{Service: "shop", Logger: log.Logger()}
	moving := testkit.Name(t)
	subscribe(t, connect(t, server.URL()+","+testkit.ActiveMQURL(t), config), moving, broker.SubscriberConfig{})
	b := connect(t, server.URL(), config)
	for _, topic := range []string{"orders", "VirtualTopic.payments", "deleted"} {
		subscribe(t, b, topic, broker.SubscriberConfig{})
	}

	// The report about the last subscription shows that the sessions watch their queues.
	jms.New(t, server.OpenWireURL()).DeleteQueue("queue://deleted")
	log.Line(t, history.DeletedQueue, "queue=deleted")

	server.Restart()
	for _, queue := range []string{moving, "orders", "payments"} {
		log.Line(t, "connected to ActiveMQ again", queue)
	}
	if log.Count(history.DeletedQueue) != 1 {
		t.Errorf("a loss is reported:\n%s", log)
	}
}
