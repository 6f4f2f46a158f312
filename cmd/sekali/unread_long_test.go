//go:build long

package main

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// sendUnread sends a message to each topic, waits until the relay has recorded a queue, and dates that a minute back.
func (r *branch) sendUnread(topics ...string) {
	r.t.Helper()
	for _, name := range topics {
		testkit.Must(r.t, r.app.InTx(r.t.Context(), func(ctx context.Context) error {
			return service.Topic[string]{Name: name}.Publish(ctx, r.app, "order")
		}))
	}

	recorder := history.Of(r.app.Inbox())
	r.until("a queue is recorded", func() bool {
		all, _, _ := recorder.Unread(r.t.Context())
		return len(all) > 0
	})
	testkit.Must(r.t, recorder.EditUnread(r.t.Context(), func(all []history.UnreadQueue, _ time.Time) []history.UnreadQueue {
		for i := range all {
			all[i].Since = all[i].Since.Add(-time.Minute)
		}
		return all
	}))
}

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
		testkit.Declare(t, testkit.Channel(t, url), nil, "ships")
		conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: silent.Logger})
		testkit.Must(t, err)
		b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}})
		testkit.Must(t, err)
		t.Cleanup(func() { b.Close() })

		newBranch(newShop(t, places[1]), b, "ship", 0).repairsMisspeltTopic(url)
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
