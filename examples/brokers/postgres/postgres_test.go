//go:build long

package postgres

import (
	"strings"
	"testing"
	"time"

	wsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/examples/brokers/internal/recipetest"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
)

// The server is a private one, because a transaction that another test leaves open would hold up all topics.
func TestRecipe(t *testing.T) {
	address, c := brokertest.ParentAddress(), brokertest.Config{AckTimeout: 2 * time.Second}
	if address == "" {
		server := testkit.Start(t, "postgres")
		address, c.Stop, c.Start = server.URL(), server.Stop, server.Start
	}
	c.Address = address

	t.Run("Conformance", func(t *testing.T) {
		brokertest.Run(t, recipetest.Opener(address, func(address, service string) (broker.Broker, error) {
			return open(address, service, c.AckTimeout)
		}), c)
	})

	open := recipetest.Opener(address, Open)
	t.Run("Service", func(t *testing.T) { recipetest.Service(t, open(t, "stock")) })
	t.Run("AwkwardMessages", func(t *testing.T) { recipetest.AwkwardMessages(t, open(t, "stock")) })

	t.Run("SimilarTopics", func(t *testing.T) {
		long := strings.Repeat("x", 52)
		recipetest.SimilarTopics(t, open(t, "stock"), "a.b", "a_b", "A.b", "offsets_a.b", long+"1", long+"2")
	})

	t.Run("TopicThatNamesNoTableIsRefused", func(t *testing.T) {
		for _, topic := range []string{strings.Repeat("x", 54), `a"b`, "a b"} {
			recipetest.Refuses(t, open(t, "stock"), topic, message.NewMessage("1", nil))
		}
	})

	t.Run("HeldMessageStopsNoOtherTopic", func(t *testing.T) {
		b := open(t, "stock")
		testkit.Must(t, recipetest.Publish(t, b.ToTopics(), "paused", message.NewMessage("1", nil)))
		held, _ := broker.DeliveryOf(recipetest.Subscribe(t, b, "paused", 1).Next().Context())

		testkit.Must(t, recipetest.Publish(t, b.ToTopics(), "running", message.NewMessage("2", nil)))
		if recipetest.Subscribe(t, b, "running", 1).Next().Ack(); held.Stopping.Err() != nil {
			t.Error("the other topic waited for the ack deadline")
		}
	})

	t.Run("TableOfAnotherProducer", func(t *testing.T) {
		publisher, err := wsql.NewPublisher(wsql.BeginnerFromStdSQL(testkit.Pool(t, "pgx", address)),
			wsql.PublisherConfig{SchemaAdapter: wsql.DefaultPostgreSQLSchema{}, AutoInitializeSchema: true}, nil)
		testkit.Must(t, err)
		testkit.Must(t, publisher.Publish("billing.invoices", message.NewMessage("7", []byte(`{"n": 1}`))))

		b := open(t, "stock")
		got := recipetest.Subscribe(t, b, "billing.invoices", 1).Next()
		if got.Ack(); got.UUID != "7" || string(got.Payload) != `{"n": 1}` {
			t.Errorf("got %q with %q", got.UUID, got.Payload)
		}
		recipetest.Refuses(t, b, "billing.invoices", message.NewMessage("8", []byte("no JSON")))
	})

	t.Run("UnreachableServerHasNothing", func(t *testing.T) {
		b := recipetest.Opener("postgres://sekali@"+testkit.ClosedAddress(t), Open)(t, "stock")
		if err := recipetest.Publish(t, b.ToTopics(), "orders", message.NewMessage("1", nil)); broker.ResultOf(err) != broker.NotSent {
			t.Errorf("the message is %s (%v), want not sent", broker.ResultOf(err), err)
		}
	})
}
