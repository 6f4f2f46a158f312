package kafka

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

// commitKind chooses among a group's offsets.
type commitKind int

const (
	currentCommits commitKind = iota
	copiedCommits
	foreignCommits
)

// Foreign implements offsets.Log.
func (r rereader) Foreign(ctx context.Context, topic, queue string) (map[int32]int64, error) {
	return r.groupOffsets(ctx, topic, queue, foreignCommits)
}

// Copied implements offsets.Log.
func (r rereader) Copied(ctx context.Context, topic, queue string) (map[int32]int64, error) {
	return r.groupOffsets(ctx, topic, queue, copiedCommits)
}

func (r rereader) groupOffsets(ctx context.Context, topic, queue string, kind commitKind) (map[int32]int64, error) {
	all := make(map[int32]int64)
	v, err := r.broker.view(ctx, topic, false)
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return all, nil
	} else if err != nil {
		return nil, err
	}
	v.copiedCommits = kind == copiedCommits

	commits, err := v.commits(ctx, r.broker.groupOf(queue))
	for n, c := range commits {
		if c.foreign || kind != foreignCommits {
			all[n] = c.offset
		}
	}

	return all, err
}

// OffsetAt implements offsets.Log.
func (r rereader) OffsetAt(ctx context.Context, topic string, partition int32, at time.Time) (int64, error) {
	v, err := r.broker.view(ctx, topic, false)
	if err != nil {
		return 0, err
	}
	if v.leaderless[partition] {
		return 0, errNoAnswer
	}
	v.partitions = []int32{partition}

	found, err := v.listOffsets(ctx, max(0, at.UnixMilli())) // negative times have other meanings
	if offset, ok := found[partition]; ok {
		return offset, err
	}

	return -1, err
}
