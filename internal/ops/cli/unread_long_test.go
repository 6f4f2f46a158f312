//go:build long

package cli

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/artemis"
)

func (r *branch) repairsMisspeltTopic(url string) {
	r.t.Helper()
	r.fixed.Store(true)
	r.sendUnread(r.service + "s")
	r.stop()
	r.start()
	r.heard()

	collect := "dlq collect " + r.service + "s --until-empty --died-in " + r.service
	redrive := "dlq redrive --queue " + r.service + " --reason unexplained --accept-unknown --why misrouted"
	r.call("status").wants(exitLeft, "no consumer reads its 1 message", collect, redrive)

	operator := r.with("SEKALI_BROKER_URL=" + url)
	operator.call("status").wants(exitLeft, "no consumer reads its 1 message")
	operator.typed(collect).wants(exitDone)
	operator.typed(redrive).wants(exitDone, "1 sent")
	r.hasHandled(1)
	if out := operator.call("status").out; strings.Contains(out, "no consumer reads") {
		r.t.Error(out)
	}
}

func TestUnreadQueuesAreRedUntilTheyAreRepaired(t *testing.T) {
	t.Parallel()
	t.Run("ActiveMQ", func(t *testing.T) {
		t.Parallel()
		b, err := activemq.New(testkit.ActiveMQURL(t), activemq.Config{Logger: silent.Logger})
		testkit.Must(t, err)
		t.Cleanup(func() { b.Close() })

		newBranch(newShop(t, places[2]), b, testkit.Name(t), 0).repairsMisspeltTopic(testkit.ActiveMQURL(t))
	})
	t.Run("Artemis", func(t *testing.T) {
		t.Parallel()
		b, err := artemis.New(testkit.ArtemisURL(t), artemis.Config{Logger: silent.Logger})
		testkit.Must(t, err)
		t.Cleanup(func() { b.Close() })

		newBranch(newShop(t, places[2]), b, testkit.Name(t), 0).repairsMisspeltTopic(testkit.ArtemisURL(t))
	})
	t.Run("RabbitMQ", func(t *testing.T) {
		t.Parallel()
		url := testkit.NewVirtualHost(t)
		besideUnreadQueue(newShop(t, places[1]), url).repairsMisspeltTopic(url)
	})
	t.Run("virtual topic", func(t *testing.T) {
		t.Parallel()
		r := onActiveMQ(t, testkit.ActiveMQURL(t), 0)
		topic := "VirtualTopic." + r.service
		r.put("Consumer.retired."+topic, "a")
		r.put("Consumer.java."+topic, "a")
		take(t, testkit.ActiveMQURL(t), "Consumer.java."+topic)
		r.sendUnread(topic)

		status := r.call("status").wants(exitLeft, "2 messages", "Consumer.retired.", "delete the queue")
		if strings.Contains(status.out, "Consumer.java.") {
			t.Error(status.out)
		}
	})
}
