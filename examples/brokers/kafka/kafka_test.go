package kafka

import (
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/examples/brokers/internal/recipetest"
	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
)

func start(t *testing.T) (address string, open func(*testing.T, string) broker.Broker) {
	t.Parallel()
	server, err := servers.StartKafka()
	testkit.Must(t, err)
	t.Cleanup(server.Stop)

	return server.Address(), recipetest.Opener(server.Address(), Open)
}

func TestConformance(t *testing.T) {
	t.Parallel()
	c := brokertest.Config{Address: brokertest.ParentAddress(), AckTimeout: time.Second}
	if c.Address == "" {
		server, err := servers.StartKafkaIn(t.TempDir())
		testkit.Must(t, err)
		t.Cleanup(server.Stop)
		c.Address, c.Stop, c.Start = server.Address(), server.Stop, func() { testkit.Must(t, server.Start()) }
	}

	brokertest.Run(t, recipetest.Opener(c.Address, Open), testkit.Size(brokertest.Config{}, c))
}

func TestService(t *testing.T) {
	_, open := start(t)
	recipetest.Service(t, open(t, "stock"))
}

func TestAwkwardMessages(t *testing.T) {
	_, open := start(t)
	recipetest.AwkwardMessages(t, open(t, "stock"))
}

func TestSimilarTopics(t *testing.T) {
	_, open := start(t)
	recipetest.SimilarTopics(t, open(t, "stock"), "a.b", "a-b", "A.b")
}

func TestWhatKafkaNeverTakesIsRefused(t *testing.T) {
	_, open := start(t)
	b := open(t, "stock")
	recipetest.Refuses(t, b, "orders", message.NewMessage("1", make([]byte, 2<<20)))

	testkit.Must(t, recipetest.Publish(t, b.ToTopics(), "a.b", message.NewMessage("1", nil)))
	recipetest.Refuses(t, b, "a_b", message.NewMessage("1", nil)) // Kafka has only one of the two
}

func TestRecordOfAnotherProducerArrivesWithoutUUID(t *testing.T) {
	address, open := start(t)
	testkit.Must(t, createTopic([]string{address}, "billing.invoices"))
	producer, err := sarama.NewSyncProducer([]string{address}, newConfig())
	testkit.Must(t, err)
	defer producer.Close()
	_, _, err = producer.SendMessage(&sarama.ProducerMessage{
		Topic: "billing.invoices", Key: sarama.StringEncoder("customer"), Value: sarama.StringEncoder("{}"),
		Headers: []sarama.RecordHeader{{Key: []byte("event_id"), Value: []byte("7")}},
	})
	testkit.Must(t, err)

	got := recipetest.Subscribe(t, open(t, "stock"), "billing.invoices", 1).Next()
	if got.Ack(); got.UUID != "" || got.Metadata["event_id"] != "7" { // an invented UUID would hide that there is no key
		t.Errorf("got %q with %q", got.UUID, got.Metadata)
	}
}
