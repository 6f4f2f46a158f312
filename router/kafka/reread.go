package kafka

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

// readCommitted is the isolation level in Kafka's requests.
const readCommitted = 1

// rereader is the offsets.Log of a Broker.
type rereader struct{ broker *transport }

// Partitions implements offsets.Log.
func (r rereader) Partitions(ctx context.Context, topic string) (map[int32]offsets.Found, error) {
	v, err := r.broker.view(ctx, topic, false)
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return map[int32]offsets.Found{}, nil
	} else if err != nil {
		return nil, err
	}
	v.isolation = readCommitted // no consumer has passed an open transaction

	return v.logs(ctx, nil)
}

// Committed implements offsets.Log.
func (r rereader) Committed(ctx context.Context, topic, queue string) (map[int32]int64, error) {
	return r.groupOffsets(ctx, topic, queue, currentCommits)
}

// Cut implements offsets.Log.
func (r rereader) Cut(ctx context.Context, p offsets.Position) (int64, error) {
	if p.Reached.Until == 0 {
		return noCut, nil
	}

	v, err := r.broker.view(ctx, p.Topic, false)
	if err != nil {
		return 0, err
	}
	all, err := v.lineages(ctx, []offsets.Position{p})

	return all[p.Partition].cut, err
}

// Read implements offsets.Log. It sends the request itself: franz-go's consumer does not tell when it has passed
// offsets without records.
func (r rereader) Read(ctx context.Context, p offsets.Position) (page []offsets.Record, next int64, err error) {
	answer, err := r.fetch(ctx, p)
	if err != nil {
		return nil, 0, explainDenial(err, p.Topic, "")
	}

	got, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{
		Topic: p.Topic, Partition: p.Partition, Offset: p.Next, IsolationLevel: kgo.ReadCommitted(),
	}, answer, kgo.DefaultDecompressor(), nil)
	if got.Err != nil || next <= p.Next {
		return nil, 0, explainDenial(cmp.Or(got.Err, errNoAnswer), p.Topic, "")
	}

	for _, record := range got.Records {
		page = append(page, offsets.Record{
			Message: messageOf(record), Lane: r.broker.laneOf(record), Offset: record.Offset, Time: record.Timestamp,
			Key: string(record.Key), Stamp: stampOf(record),
		})
	}

	return page, next, nil
}

var errNoAnswer = errors.New("the partition has changed, or has no leader: try again")

// fetch asks the partition's leader.
func (r rereader) fetch(ctx context.Context, p offsets.Position) (*kmsg.FetchResponseTopicPartition, error) {
	ctx, cancel := context.WithTimeout(ctx, 6*askTimeout)
	defer cancel()

	c, err := r.broker.shared.Get(ctx)
	if err != nil {
		return nil, err
	}
	topic, err := describeTopic(ctx, c.client, p.Topic)
	i := slices.IndexFunc(topic.Partitions, func(found kmsg.MetadataResponseTopicPartition) bool {
		return found.Partition == p.Partition && found.Leader >= 0
	})
	if err != nil || i < 0 || offsets.OtherTopic(topicID(topic.TopicID), p.TopicID) {
		return nil, cmp.Or(err, errNoAnswer)
	}

	wanted := kmsg.NewFetchRequestTopicPartition()
	wanted.Partition, wanted.FetchOffset, wanted.PartitionMaxBytes = p.Partition, p.Next, fetchPartitionBytes
	request := kmsg.NewPtrFetchRequest()
	request.IsolationLevel, request.Topics = readCommitted, []kmsg.FetchRequestTopic{
		{Topic: p.Topic, TopicID: topic.TopicID, Partitions: []kmsg.FetchRequestTopicPartition{wanted}},
	}

	answer, err := request.RequestWith(ctx, c.client.Broker(int(topic.Partitions[i].Leader)))
	if err != nil {
		return nil, err
	}
	if len(answer.Topics) == 0 || len(answer.Topics[0].Partitions) == 0 {
		return nil, cmp.Or(kerr.ErrorForCode(answer.ErrorCode), errNoAnswer)
	}

	return &answer.Topics[0].Partitions[0], nil
}
