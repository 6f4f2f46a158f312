package brokers

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/kafka"
)

func TestNoTransportSendsAnEventFromInsideATransaction(t *testing.T) {
	t.Parallel()
	toTopics := func(t *testing.T, b broker.Broker, err error) broker.Publisher {
		testkit.Must(t, err)
		t.Cleanup(func() { _ = b.Close() })
		return b.ToTopics()
	}

	for name, open := range map[string]func(t *testing.T) broker.Publisher{
		"rabbitmq": func(t *testing.T) broker.Publisher { return newRabbitPublisher(t, testkit.NewVirtualHost(t), nil) },
		"activemq": func(t *testing.T) broker.Publisher {
			b, err := activemq.New(testkit.ActiveMQURL(t), activemq.Config{Service: "shop"})
			return toTopics(t, b, err)
		},
		"artemis": func(t *testing.T) broker.Publisher {
			b, err := artemis.New(testkit.ArtemisURL(t), artemis.Config{Service: "shop"})
			return toTopics(t, b, err)
		},
		"kafka": func(t *testing.T) broker.Publisher {
			b, err := kafka.New(testkit.KafkaURL(t), kafka.Config{Service: "shop"})
			return toTopics(t, b, err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			publisher := open(t)
			_, box, err := testinbox.Databases["sqlite"](t)
			testkit.Must(t, err)

			var results []error
			err = box.InTx(t.Context(), func(ctx context.Context) error {
				plain := message.NewMessage("1", nil)
				inside := message.NewMessageWithContext(ctx, "2", nil)
				results = append(results, publisher.PublishEach(ctx, "uncommitted", plain)...)
				results = append(results, publisher.PublishEach(t.Context(), "uncommitted", plain, inside)...)
				return nil
			})

			for _, result := range results {
				if broker.ResultOf(result) != broker.Refused {
					t.Errorf("the results are %v, want refusals", errors.Join(results...))
				}
			}
			testkit.Says(t, fmt.Sprint(err), "outbox")
		})
	}
}
