//go:build long

package stock_test

import (
	"slices"
	"testing"

	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill-redisstream/pkg/redisstream"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Neither subscriber connects before Subscribe.
func TestTheConsumerGroupsOfStockSubscribersAreFound(t *testing.T) {
	t.Parallel()
	const unused = "127.0.0.1:0"
	onKafka, err := kafka.NewSubscriber(kafka.SubscriberConfig{
		Brokers: []string{unused}, ConsumerGroup: "billing", Unmarshaler: kafka.DefaultMarshaler{},
	}, nil)
	testkit.Must(t, err)
	client := redis.NewClient(&redis.Options{Addr: unused})
	defer client.Close()
	onRedis, err := redisstream.NewSubscriber(redisstream.SubscriberConfig{Client: client, ConsumerGroup: "billing"}, nil)
	testkit.Must(t, err)

	for _, s := range []message.Subscriber{onKafka, onRedis} {
		if _, groups := watermillcheck.SourcesOf(s, "orders"); !slices.Equal(groups, []string{"billing"}) {
			t.Errorf("%T has the groups %q", s, groups)
		}
	}
}
