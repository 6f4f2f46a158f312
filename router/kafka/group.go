package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

// commitNote is the metadata of this transport's commits. It says where a database without the row has to begin.
const commitNote = "sekali first=%d topic=%q"

// commit is a group's offset in one partition.
type commit struct {
	offset  int64
	first   int64 // where this transport began to read; equal to offset if another client has committed
	foreign bool  // another client has committed
}

// parseCommit reports false if there is no commit, or if it was made for an earlier topic of the same name.
func parseCommit(offset int64, note, currentID string) (c commit, ok bool) {
	var id string
	if _, err := fmt.Sscanf(note, commitNote, &c.first, &id); err != nil {
		c.first = offset
		c.foreign = true
	}
	c.offset = offset

	return c, offset >= 0 && (id == "" || id == currentID)
}

// commits returns a group's offsets by partition.
func (v topicView) commits(ctx context.Context, group string) (map[int32]commit, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	g := kmsg.NewOffsetFetchRequestGroup()
	g.Group, g.Topics = group, []kmsg.OffsetFetchRequestGroupTopic{{Topic: v.name, TopicID: v.id, Partitions: v.partitions}}
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Groups = append(request.Groups, g)

	all := make(map[int32]commit)
	answer, err := request.RequestWith(ctx, v.client)
	if err == nil {
		err = kerr.ErrorForCode(answer.ErrorCode)
		for _, t := range answer.Topics {
			for _, p := range t.Partitions {
				err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
				copied := v.copiedCommits && p.Offset >= 0
				if c, ok := parseCommit(p.Offset, *cmp.Or(p.Metadata, new(string)), topicID(v.id)); ok || copied {
					all[p.Partition] = c
				}
			}
		}
	}
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		return nil, fmt.Errorf("read the group's offsets: %w", explainDenial(err, v.name, group))
	}

	return all, nil
}

// commitRows commits stored positions of one topic as a member of the group. The member's own client would make the
// request wait behind a rebalance.
func (b *transport) commitRows(ctx context.Context, member *kgo.Client, rows []offsets.Position) error {
	as := committer{group: b.groupOf(rows[0].Queue)}
	as.member, as.generation = member.GroupMetadata()

	return b.commitAs(ctx, as, rows)
}

// committer is a member of a group, or with generation -1 an outsider.
type committer struct {
	group, member string
	generation    int32
}

func (b *transport) commitAs(ctx context.Context, as committer, rows []offsets.Position) error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	c, err := b.shared.Get(ctx)
	if err != nil {
		return err
	}

	topic := kmsg.OffsetCommitRequestTopic{Topic: rows[0].Topic}
	for _, row := range rows {
		p := kmsg.NewOffsetCommitRequestTopicPartition()
		p.Partition, p.Offset, p.Metadata = row.Partition, row.Next, new(fmt.Sprintf(commitNote, row.First, row.TopicID))
		topic.Partitions = append(topic.Partitions, p)
	}
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = as.group
	request.MemberID = as.member
	request.Generation = as.generation
	request.Topics = append(request.Topics, topic)

	answer, err := request.RequestWith(ctx, c.client)
	if err != nil {
		return err
	}
	for _, t := range answer.Topics {
		for _, p := range t.Partitions {
			err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
		}
	}

	return explainDenial(err, topic.Topic, request.Group)
}
