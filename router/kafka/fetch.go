package kafka

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// updateFetching begins to fetch anew if partitions have started or stopped. So no buffer outlives its partition.
func (s *subscription) updateFetching() {
	if s.fetching != nil && maps.Equal(s.fetching, s.reading) {
		return
	}

	s.stopFetching()
	partitions, from := maps.Clone(s.reading), make(map[int32]int64)
	if s.fetching = partitions; len(partitions) == 0 {
		return
	}
	for n, p := range partitions {
		from[n] = s.window.progress(p).fetched
	}

	var running sync.WaitGroup
	ctx, cancel := context.WithCancel(s.feed.Stopping)
	s.stopFetching = func() { cancel(); running.Wait() }
	running.Go(func() {
		s.read(ctx, partitions, from, func(p *partition, r *kgo.Record) {
			switch e := s.entryOf(r); s.window.admit(ctx, p, e) {
			case deliver:
				s.push(p, e, r)
			case beginDetour:
				s.detours.Go(func() { s.detour(p, e.lane, e.offset) })
			case passOver, quit:
			}
		})
	})
}

// detour delivers the records of one lane that the partition's reader passes over.
func (s *subscription) detour(p *partition, lane string, from int64) {
	defer s.window.endDetour()
	ctx, cancel := context.WithCancel(p.stopping)
	defer cancel()

	s.read(ctx, map[int32]*partition{p.number: p}, map[int32]int64{p.number: from}, func(_ *partition, r *kgo.Record) {
		e, v := s.entryOf(r), quit
		if !s.window.advanceDetour(p, lane, r.Offset) { // compaction may have removed the reader's last record
			v = s.window.admitDetour(p, lane, e)
		}
		if v == deliver {
			s.push(p, e, r)
		}
		if v == quit || s.window.advanceDetour(p, lane, r.Offset+1) {
			cancel()
		}
	})
}

// read passes on the records of partitions until ctx ends. It stops a partition whose log does not continue at next.
func (s *subscription) read(
	ctx context.Context, partitions map[int32]*partition, next map[int32]int64, each func(*partition, *kgo.Record),
) {
	readTopic := func(t kgo.FetchTopic) {
		for _, got := range t.Partitions {
			p := partitions[got.Partition]
			lost, truncated := errors.AsType[*kgo.ErrDataLoss](got.Err)

			switch {
			case p == nil:
				s.failFetch(got.Err)
			case truncated:
				s.window.truncate(p, lost.ResetTo)
			case !continues(got, next[p.number]) || offsets.OtherTopic(topicID(t.TopicID), p.topicID):
				p.stop() // the next check finds the reason
			default:
				s.failFetch(got.Err)
				for _, r := range got.Records {
					if ctx.Err() != nil || !s.window.confirm(p, next[p.number], r.Offset, r.LeaderEpoch) {
						break
					}
					next[p.number] = r.Offset + 1
					each(p, r)
				}
			}
		}
	}

	// With an epoch, franz-go asks each new leader whether the log still leads to its offset.
	from := make(map[int32]kgo.Offset, len(next))
	for n, offset := range next {
		from[n] = kgo.NewOffset().At(offset).WithEpoch(s.window.progress(partitions[n]).epoch)
	}
	s.failFetch(s.broker.fetch(ctx, s.topic, from, readTopic))
}

// continues reports whether an answer goes on at an offset. Compaction and aborted transactions leave harmless gaps.
func continues(got kgo.FetchPartition, next int64) bool {
	if len(got.Records) == 0 {
		return !errors.Is(got.Err, kerr.OffsetOutOfRange)
	}
	first := got.Records[0].Offset

	return first == next || first > next && got.LogStartOffset <= next
}

func (s *subscription) failFetch(err error) {
	if err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.fetchErr = fmt.Errorf("fetch records: %w", explainDenial(err, s.topic, s.group))
	}
}

func (s *subscription) entryOf(r *kgo.Record) entry {
	return entry{
		offset: r.Offset, key: string(r.Key), lane: s.broker.laneOf(r), stamp: stampOf(r),
		bytes: sizeOfRecord(r), marker: r.Attrs.IsControl(),
	}
}

func (s *subscription) push(p *partition, e entry, r *kgo.Record) {
	r.Value = bytes.Clone(r.Value) // or one waiting record would keep its whole answer in memory

	settlement := &inbound.Settlement{FirstDelivery: s.window.isFirstDelivery(p, e.offset)}
	s.feed.Push(pump.Item{
		NoAckDeadline: true,
		Window:        s.window.limit.records,

		Message: messageOf(r),
		Delivery: broker.Delivery{
			Broker: s.broker.Name(), Queue: s.queue, Route: s.topic, Lane: e.lane, Stopping: p.stopping,
		},
		Settlement: settlement,
		Done:       func(acked bool) { s.window.finish(p, e, acked, settlement.Claimed.Load()) },
	})
}
