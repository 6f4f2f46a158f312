package queues

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

func TestAnApplicationsCountHoldsWhileAnInstanceRuns(t *testing.T) {
	for _, state := range []dlq.ConsumerState{dlq.Runs, "paused", dlq.Absent} {
		q := Queue{Backlog: history.Backlog{Current: true, Waiting: 7}}
		q.BrokerName = wire.Application
		q.State = state
		if state != dlq.Absent {
			q.Processes = 1
		}

		if n, complete := q.Waiting(); complete != (q.Processes > 0) || complete && n != 7 {
			t.Errorf("%s: %d wait, complete: %t", state, n, complete)
		}
	}
}

func TestAPausedConsumerHoldsMessagesUnlessItIsKnownToHaveLeft(t *testing.T) {
	paused := func(broker string, depth *dlq.Depth, backlog history.Backlog) Queue {
		status := dlq.Status{Queue: "orders", BrokerName: broker, State: dlq.PausedByOperator, Processes: 1, Broker: depth}
		return Queue{Status: status, Backlog: backlog}
	}
	connected := &dlq.Depth{Consumers: 1}

	for name, c := range map[string]struct {
		queue Queue
		holds bool
	}{
		"RabbitMQ":                {paused("", connected, history.Backlog{}), true},
		"RabbitMQ, left":          {paused("", &dlq.Depth{}, history.Backlog{}), false},
		"Artemis":                 {paused("artemis", connected, history.Backlog{}), true},
		"ActiveMQ":                {paused("activemq", connected, history.Backlog{}), true},
		"Kafka":                   {paused("kafka", connected, history.Backlog{}), false},
		"an application":          {paused(wire.Application, nil, history.Backlog{Current: true}), true},
		"an application, left":    {paused(wire.Application, nil, history.Backlog{Current: true, Unsubscribed: true}), false},
		"a broker that is unread": {paused("", nil, history.Backlog{}), true},
	} {
		if got := c.queue.HoldsPrefetched(); got != c.holds {
			t.Errorf("%s: holds messages: %t", name, got)
		}
	}
}
