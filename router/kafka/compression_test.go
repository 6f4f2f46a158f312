package kafka_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/kafka"
)

func TestAServerWithoutCompressionNamesTheParameter(t *testing.T) {
	t.Parallel()
	const codecBits = 0b111

	for _, refusal := range []*kerr.Error{kerr.UnsupportedForMessageFormat, kerr.UnsupportedCompressionType} {
		cluster, url := fakeWith(t, "orders")
		cluster.ControlKey(kmsg.Produce.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			cluster.KeepControl()
			topic := r.(*kmsg.ProduceRequest).Topics[0]
			var batch kmsg.RecordBatch
			if batch.ReadFrom(topic.Partitions[0].Records) == nil && batch.Attributes&codecBits == 0 {
				return nil, nil, false
			}

			answer := r.ResponseKind().(*kmsg.ProduceResponse)
			answer.Topics = []kmsg.ProduceResponseTopic{{
				Topic: topic.Topic, TopicID: topic.TopicID,
				Partitions: []kmsg.ProduceResponseTopicPartition{{Partition: topic.Partitions[0].Partition, ErrorCode: refusal.Code}},
			}}
			return answer, nil, true
		})

		event := keyedEvent("k", strings.Repeat("order ", 1000))
		wantResult(t, producerAt(t, url, kafka.Config{}), "orders", event, broker.Unknown, "compression=none")
		wantResult(t, producerAt(t, url+"?compression=none", kafka.Config{}), "orders", event, broker.Confirmed)
	}
}
