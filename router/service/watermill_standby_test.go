package service_test

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheStartNamesTheRetriesOfAStandbyInstance(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	singleActive := client.Table{"x-single-active-consumer": true}
	oneLane := func(*message.Message) string { return "all" }

	for name, c := range map[string]struct {
		kind      string
		arguments client.Table
		config    service.Config
		warnings  int
	}{
		"sekaliamqp":    {"sekaliamqp", singleActive, service.Config{Lane: service.NoLane}, 1},
		"stock":         {"stock", singleActive, service.Config{Lane: service.NoLane}, 1},
		"with the fix":  {"sekaliamqp", singleActive, service.Config{Lane: oneLane}, 0},
		"side by side":  {"sekaliamqp", singleActive, service.Config{Lane: service.NoLane, Concurrency: 4}, 0},
		"a plain queue": {"sekaliamqp", nil, service.Config{Lane: service.NoLane}, 0},
	} {
		a, log := startOn(t, sqlite(t), c.config, amqpSubscriber(t, c.kind, url, name, c.arguments))
		testkit.Must(t, a.Stop(t.Context()))
		if log.Count("a standby instance runs retries") != c.warnings {
			t.Errorf("%s: want %d warnings:\n%s", name, c.warnings, log)
		}
	}
}
