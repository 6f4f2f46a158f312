package kafka

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

// askTimeout limits one question to Kafka. franz-go would repeat a request for much longer.
const askTimeout = 5 * time.Second

// These timestamps ask for the bounds of a log.
const (
	listStart = -2
	listEnd   = -1
)

// topicView asks the cluster about one topic. It needs only the right to describe the topic and the groups.
type topicView struct {
	client     *kgo.Client
	name       string
	id         [16]byte
	partitions []int32
	leaderless map[int32]bool
	epochs     map[int32]int32 // of the leaders
	isolation  int8
	// copiedCommits makes commits also return the commits that name another topic ID.
	copiedCommits bool
}

// view describes a topic. With create, it creates a missing topic.
func (b *transport) view(ctx context.Context, topic string, create bool) (topicView, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	c, err := b.shared.Get(ctx)
	if err != nil {
		return topicView{}, err
	}

	found, err := b.ensureTopic(ctx, c.client, topic, create)
	v := topicView{client: c.client, name: topic, id: found.TopicID, leaderless: make(map[int32]bool)}
	v.epochs = make(map[int32]int32)
	for _, p := range found.Partitions {
		v.epochs[p.Partition] = p.LeaderEpoch
		v.partitions, v.leaderless[p.Partition] = append(v.partitions, p.Partition), p.Leader < 0
	}

	return v, explainDenial(err, topic, "")
}

// explainDenial names the ACL that a consumer lacks.
func explainDenial(err error, topic, group string) error {
	switch {
	case needsOperator(err):
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		return setupErrorf("grant this user Read on topic %q (%w)", topic, err)
	case errors.Is(err, kerr.GroupAuthorizationFailed):
		return setupErrorf("grant this user Read on group %q (%w)", group, err)
	}

	return err
}

// topicID writes an ID as Kafka's tools do. Old clusters have no IDs.
func topicID(id [16]byte) string {
	if id == [16]byte{} {
		return ""
	}

	return base64.RawURLEncoding.EncodeToString(id[:])
}

// inspect returns what Kafka has for the partitions of any service's queue. A log ends before its first open transaction,
// which no consumer can pass.
func (b *transport) inspect(ctx context.Context, queue string) (map[int32]offsets.Found, error) {
	topic, _ := topicOf(queue)
	v, err := b.view(ctx, topic, false)
	if err != nil {
		return nil, err
	}
	v.isolation = readCommitted

	group, err := v.commits(ctx, b.groupOf(queue))
	if err != nil {
		return nil, err
	}

	return v.logs(ctx, group)
}

// logs returns the bounds of each partition, with a group's offset. After an error, it has the partitions that answered.
func (v topicView) logs(ctx context.Context, group map[int32]commit) (map[int32]offsets.Found, error) {
	starts, startErr := v.listOffsets(ctx, listStart)
	ends, endErr := v.listOffsets(ctx, listEnd)

	var err error
	all := make(map[int32]offsets.Found)
	for _, n := range v.partitions {
		start, hasStart := starts[n]
		end, hasEnd := ends[n]
		if !hasStart || !hasEnd {
			cause := cmp.Or[error](startErr, endErr, kerr.LeaderNotAvailable)
			err = fmt.Errorf("ask for the offsets of partition %d: %w", n, cause)
			continue
		}

		f := offsets.Found{TopicID: topicID(v.id), Group: -1, Start: start, End: end}
		if c, ok := group[n]; ok {
			f.Group = c.offset
		}
		all[n] = f
	}

	return all, err
}

func (v topicView) listOffsets(ctx context.Context, timestamp int64) (map[int32]int64, error) {
	answers, err := v.list(ctx, timestamp)
	found := make(map[int32]int64)
	for _, p := range answers {
		found[p.Partition] = p.Offset
	}

	return found, err
}

// list returns the partitions that have an offset for a timestamp.
func (v topicView) list(ctx context.Context, timestamp int64) (found []kmsg.ListOffsetsResponseTopicPartition, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	topic := kmsg.ListOffsetsRequestTopic{Topic: v.name}
	for _, n := range v.partitions {
		if !v.leaderless[n] {
			p := kmsg.NewListOffsetsRequestTopicPartition()
			p.Partition, p.Timestamp = n, timestamp
			topic.Partitions = append(topic.Partitions, p)
		}
	}
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics, request.IsolationLevel = append(request.Topics, topic), v.isolation

	answer, err := request.RequestWith(ctx, v.client)
	if answer == nil {
		return nil, err
	}

	for _, t := range answer.Topics {
		for _, p := range t.Partitions {
			if err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode)); p.ErrorCode == 0 && p.Offset >= 0 {
				found = append(found, p)
			}
		}
	}

	return found, err
}
