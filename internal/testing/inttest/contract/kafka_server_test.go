package contract

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/kafka"
)

// A killed instance keeps its partitions until its session ends.
const kafkaQuery = "?start=oldest&session_timeout=4s"

// kafkaServer creates the topic of jobs. The service creates the other topics.
func kafkaServer(t *testing.T, serviceURL, adminURL string, at site) *server {
	admin := kafkakit.Client(t, adminURL)
	kafkakit.CreateTopic(t, admin, at.topic, at.partitions)

	return &server{
		address: serviceURL, lanes: true, laneHeader: wire.RecordKey,
		flags: []string{"--broker", serviceURL}, admin: admin,
		connect: func(url, service string) (broker.Broker, error) {
			return kafka.New(url, kafka.Config{Service: service, Logger: slog.New(slog.DiscardHandler)})
		},
		foreign: func(t *testing.T, topic string, msgs []*message.Message) {
			records := make([]*kgo.Record, len(msgs))
			for i, msg := range msgs {
				records[i] = foreignRecord(topic, msg)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			testkit.Must(t, admin.ProduceSync(ctx, records...).FirstErr())
		},
	}
}

// foreignRecord has Watermill's UUID only if the message has no event_id: Kafka gives a record no ID.
func foreignRecord(topic string, msg *message.Message) *kgo.Record {
	if msg.Metadata["event_id"] == "" {
		msg.Metadata["_watermill_message_uuid"] = msg.UUID
	}

	record := &kgo.Record{Topic: topic, Value: msg.Payload}
	for name, value := range msg.Metadata {
		if name == wire.RecordKey {
			record.Key = []byte(value)
		} else {
			record.Headers = append(record.Headers, kgo.RecordHeader{Key: name, Value: []byte(value)})
		}
	}

	return record
}
