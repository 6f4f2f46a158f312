//go:build long || against

package contract

import (
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/examples/brokers/kafka"
	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/examples/brokers/postgres"
	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/router/pubsub"
)

// The recipes of examples/brokers.
var (
	onNATSRecipe = anywhere(startNATS)
	onSQLRecipe  = anywhere(startPostgres)

	enterKafkaRecipe = serviceOn(kafka.Open)
	enterNATSRecipe  = serviceOn(nats.Open)
	enterSQLRecipe   = serviceOn(postgres.Open)
)

func onKafkaRecipe(t *testing.T, at site) *server {
	s := startKafkaFake(t)
	kafkakit.CreateTopic(t, kafkakit.Client(t, s.address), at.topic, at.partitions)

	return s
}

// anywhere is for a server of the test's own, on which the service creates its topics.
func anywhere(start func(*testing.T) *server) func(*testing.T, site) *server {
	return func(t *testing.T, _ site) *server { return start(t) }
}

// startPostgres starts a server that has only the topics.
func startPostgres(t *testing.T) *server {
	private := testkit.Start(t, "postgres")

	return &server{
		address: private.NewDatabase(), connect: postgres.Open, oneAtATime: true, stalls: true,
		down: private.Kill, up: private.Start,
	}
}

func startKafkaFake(t *testing.T) *server {
	k, err := servers.StartKafka()
	testkit.Must(t, err)
	t.Cleanup(k.Stop)

	var generations sync.Map // by group
	k.Cluster.ControlKey(int16(kmsg.SyncGroup), func(r kmsg.Request) (kmsg.Response, error, bool) {
		request := r.(*kmsg.SyncGroupRequest)
		generations.Store(request.Group, int(request.Generation))
		return nil, nil, false
	})

	return &server{address: k.Address(), connect: kafka.Open, oneAtATime: true, stalls: true, generation: func(queue string) int {
		n, _ := generations.LoadOrStore(pubsub.PrivateName(queue), 0)
		return n.(int)
	}}
}
