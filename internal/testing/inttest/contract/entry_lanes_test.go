package contract

import (
	"context"
	"regexp"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/rabbit"
)

const (
	// accountRule is the Options.Lane of the jobs. The events have none.
	accountRule = "json:/group"
	// eventExchange is all that a service on another team's queues may write to. It does not route to the jobs' queue.
	eventExchange = "amq.direct"
)

// withLaneRule gives the jobs of an entry point Options.Lane.
func withLaneRule(enter entry) entry {
	return func(ctx context.Context, p *program) (application, error) {
		hasHandlers := p.Task == nil
		if hasHandlers && !p.Numbered && !p.WithoutLane { // Order and Lane exclude each other
			p.laneRule = accountRule
		}

		return enter(ctx, p)
	}
}

// serviceOnTheirQueues is for the server of onTheirQueues.
func serviceOnTheirQueues(ctx context.Context, p *program) (application, error) {
	c := p.serviceConfig()
	c.NoDeclare = true
	c.Router.Topics = rabbit.Queues()
	c.Router.Topics.Exchange = func(string) string { return eventExchange }

	return p.open(ctx, c)
}

// onQueuesWithLanes is an empty virtual host for a service with Options.Lane.
func onQueuesWithLanes(t *testing.T, _ site) *server {
	return keyLaneServer(testkit.NewVirtualHost(t))
}

func keyLaneServer(url string) *server {
	s := rabbitMQServer(url, false)
	s.lanes = true

	return s
}

// onTheirQueues has two queues that another team has declared, and no others. The service and the CLI may read them, and
// write only events. The jobs come from the team's own user.
func onTheirQueues(arguments amqp.Table) func(*testing.T, site) *server {
	return func(t *testing.T, at site) *server {
		team := testkit.NewVirtualHost(t)
		declareAsTeam(t, team, at, arguments)

		write := "^" + regexp.QuoteMeta(eventExchange) + "$"
		read := "^(" + regexp.QuoteMeta(at.topic) + "|" + regexp.QuoteMeta(at.events().topic) + ")$"
		s := keyLaneServer(testkit.NewUser(t, team, "", write, read))
		connect := s.connect
		s.connect = func(_, service string) (broker.Broker, error) { return connect(team, service) }

		return s
	}
}

func declareAsTeam(t *testing.T, url string, at site, arguments amqp.Table) {
	ch := testkit.Channel(t, url)
	events := at.events().topic
	testkit.Declare(t, ch, arguments, at.topic, events)
	testkit.Must(t, ch.QueueBind(events, events, eventExchange, false, nil))
}

// checkTwoQueues fails the test if the broker has any queue besides those of the jobs, the events and their dead letters.
func checkTwoQueues(b *bank) {
	b.t.Helper()
	for _, queue := range testkit.Queues(b.t, b.server.address) {
		owner := strings.TrimSuffix(queue, ".dlq")
		if owner != b.queue(jobs.Name) && owner != b.queue(done.Name) {
			b.t.Errorf("the broker has the further queue %s", queue)
		}
	}
}
