package kafka

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

const (
	// noEpoch is Kafka's value for an unknown leader epoch.
	noEpoch = -1
	// noCut is the cut of a log that has lost nothing.
	noCut = math.MaxInt64
)

// lineage says whether a partition's leader still has the log that a position has read.
type lineage struct {
	epoch int32 // of the leader
	cut   int64 // the first offset below Position.Reached that the leader lacks, or has written anew
}

// lineages asks the leaders about rows of this topic. After an error, it has the partitions that answered.
func (v topicView) lineages(ctx context.Context, rows []offsets.Position) (map[int32]lineage, error) {
	all := make(map[int32]lineage)
	if len(rows) == 0 {
		return all, nil
	}

	epochs, err := v.leaderEpochs(ctx, rows)
	var questions []kmsg.OffsetForLeaderEpochRequestTopicPartition
	for _, row := range rows {
		epoch, answered := epochs[row.Partition]
		hasRead := row.Reached.Until > 0 && !offsets.OtherTopic(row.TopicID, topicID(v.id))

		switch {
		case !answered:
		case hasRead && epoch > row.Reached.Epoch:
			questions = append(questions, kmsg.OffsetForLeaderEpochRequestTopicPartition{
				Partition: row.Partition, CurrentLeaderEpoch: epoch, LeaderEpoch: row.Reached.Epoch,
			})
		default:
			all[row.Partition] = lineage{epoch: epoch, cut: noCut}
		}
	}

	stored := offsets.ByPartition(rows)
	ends, endErr := v.epochEnds(ctx, questions)
	for n, end := range ends {
		if end < 0 || end >= stored[n].Reached.Until { // a leader without a history says -1
			end = noCut
		}
		all[n] = lineage{epoch: epochs[n], cut: end}
	}

	if len(all) < len(rows) {
		cause := cmp.Or[error](err, endErr, kerr.LeaderNotAvailable)
		return all, fmt.Errorf("ask whether the log was truncated: %w", explainDenial(cause, v.name, ""))
	}

	return all, nil
}

// leaderEpochs asks the leaders themselves. The metadata can lag, and too low an epoch would look like a truncation later.
// A server that cannot say where an epoch ends gets noEpoch.
func (v topicView) leaderEpochs(ctx context.Context, rows []offsets.Position) (map[int32]int32, error) {
	supported, err := v.answers(ctx, kmsg.OffsetForLeaderEpoch)
	if err != nil {
		return nil, err
	}

	v.partitions = nil
	for _, row := range rows {
		v.partitions = append(v.partitions, row.Partition)
	}
	ends, err := v.list(ctx, listEnd)

	epochs := make(map[int32]int32)
	for _, p := range ends {
		epochs[p.Partition] = noEpoch
		if supported && v.epochs[p.Partition] >= 0 {
			epochs[p.Partition] = p.LeaderEpoch
		}
	}

	return epochs, err
}

// answers reports whether the cluster knows a kind of request.
func (v topicView) answers(ctx context.Context, key kmsg.Key) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	answer, err := kmsg.NewPtrApiVersionsRequest().RequestWith(ctx, v.client)
	if err != nil {
		return false, err
	}
	listed := slices.ContainsFunc(answer.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == key.Int16() })

	return listed, kerr.ErrorForCode(answer.ErrorCode)
}

// epochEnds returns for each partition where the first epoch after the given one begins.
func (v topicView) epochEnds(
	ctx context.Context, questions []kmsg.OffsetForLeaderEpochRequestTopicPartition,
) (map[int32]int64, error) {
	ends := make(map[int32]int64)
	if len(questions) == 0 {
		return ends, nil
	}

	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	request := kmsg.NewPtrOffsetForLeaderEpochRequest()
	request.ReplicaID = -1 // a consumer
	request.Topics = []kmsg.OffsetForLeaderEpochRequestTopic{{Topic: v.name, Partitions: questions}}
	answer, err := request.RequestWith(ctx, v.client)
	if answer == nil {
		return nil, err
	}

	for _, t := range answer.Topics {
		for _, p := range t.Partitions {
			err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
			if p.ErrorCode == 0 {
				ends[p.Partition] = p.EndOffset
			}
		}
	}

	return ends, err
}

// lineagesOf returns the assigned partitions that can be checked. It does not ask about a running partition whose
// leader has stayed.
func (s *subscription) lineagesOf(
	ctx context.Context, found survey, assigned map[int32]assignment,
) (map[int32]lineage, error) {
	var doubtful, steady []offsets.Position
	for _, row := range found.rows {
		_, ours := assigned[row.Partition]
		_, known := found.logs[row.Partition]
		newLeader := row.Reached.Until > 0 && found.topic.epochs[row.Partition] > row.Reached.Epoch

		switch {
		case !ours || !known:
		case newLeader || !s.follows(row):
			doubtful = append(doubtful, row)
		default:
			steady = append(steady, row)
		}
	}

	all, err := found.topic.lineages(ctx, doubtful)
	for _, row := range steady {
		all[row.Partition] = lineage{epoch: row.Reached.Epoch, cut: noCut}
	}

	return all, err
}

// underLeader returns what an intact position has reached in the log of the current leader. So a row gets an epoch
// before its next record, also if an older release or an operator has written it.
func (s *subscription) underLeader(row offsets.Position, epoch int32) offsets.Reached {
	if epoch >= 0 && epoch < row.Reached.Epoch {
		s.broker.config.Logger.Warn("the leader epoch has fallen: if Kafka was restored from a backup, "+
			"new records below the position are passed", "queue", s.queue, "partition", row.Partition, "offset", row.Next)
	}

	return offsets.Reached{}.With(epoch, max(row.Next, row.Reached.Until))
}
