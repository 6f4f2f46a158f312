package kafka

// A program without claims needs an exact offset: all records below it are finished, and no later record has started.
// A partition gets one by admitting no record from a limit on, and finishing the records below the limit.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

const (
	// noLimit is above all offsets.
	noLimit = math.MaxInt64
	// finishWithin limits finishFetched.
	finishWithin = 5 * time.Second
)

// handedBack reports whether all partitions are another program's, until an operator asks for a take-over.
func (f survey) handedBack() bool {
	wanted := func(row offsets.Position) bool { return isActive(row) || row.AwaitsTakeOver() }
	return len(f.rows) > 0 && !slices.ContainsFunc(f.rows, wanted)
}

// followHandBack obeys the operator's request in a row. end must have been read after the partition has started: nothing
// records how far a killed owner had come, but it cannot have passed the end of the log.
func (s *subscription) followHandBack(p *partition, requested bool, end int64) {
	earlier := s.window.boundEarlierOwners(p, end)

	switch handing := p.handBackAt != noLimit; {
	case requested && !handing:
		p.handBackAt = s.window.limitAt(p, earlier)
	case handing && !requested:
		s.stopFetching() // the reader has passed over records
		s.fetching = nil
		p.handBackAt = s.window.limitAt(p, noLimit)
	}
}

// stableEnds returns the offset of each partition's first open transaction, or else its end. It asks only during a
// hand-back. Without an answer, the hand-back waits until the transactions have ended.
func (f survey) stableEnds(ctx context.Context) map[int32]int64 {
	if !slices.ContainsFunc(f.rows, func(row offsets.Position) bool { return row.HandBack && isActive(row) }) {
		return nil
	}

	f.topic.isolation = readCommitted
	ends, _ := f.topic.listOffsets(ctx, listEnd)

	return ends
}

// noteStableEnd keeps a hand-back from waiting for an open transaction, which no earlier owner can have passed.
func (s *subscription) noteStableEnd(row offsets.Position, stable map[int32]int64) {
	end, known := stable[row.Partition]
	if p := s.reading[row.Partition]; p != nil && known {
		s.window.boundEarlierOwners(p, end)
	}
}

// completeHandBack stops the partitions whose exact offset is stored and committed.
func (s *subscription) completeHandBack(ctx context.Context) error {
	var rows []offsets.Position
	for _, n := range slices.Sorted(maps.Keys(s.reading)) {
		p := s.reading[n]
		if p.row.Next < p.handBackAt || p.committed != p.row.Next || p.stopping.Err() != nil {
			continue
		}

		row := p.row
		row.Stopped = offsets.HandedBack
		row.Old = offsets.OldGroup{Name: cmp.Or(row.Old.Name, s.broker.startGroup, s.group), Offset: row.Next}
		if err := s.moveOldGroup(ctx, row); err != nil {
			return err
		}
		rows = append(rows, row)
	}
	_, err := s.save(ctx, rows)

	return err
}

// moveOldGroup commits a position to the old group, which Kafka allows only while that group is empty.
func (s *subscription) moveOldGroup(ctx context.Context, row offsets.Position) error {
	if row.Old.Name == s.group {
		return nil
	}

	err := s.broker.commitAs(ctx, committer{group: row.Old.Name, generation: -1}, []offsets.Position{row})
	if errors.Is(err, kerr.UnknownMemberID) {
		err = fmt.Errorf("stop all its members for a moment, whatever they read (%w)", err)
	}
	if err != nil {
		return fmt.Errorf("hand the offsets back to group %q: %w", row.Old.Name, err)
	}

	return nil
}

// finishFetched tries to reach exact offsets in partitions that are about to be given up. It does so only in a group
// that was taken over, where the next owner may be the old program, after a rollback without a hand-back.
func (s *subscription) finishFetched(numbers []int32) {
	var leaving []*partition
	s.stepping.Lock()
	for _, n := range numbers {
		if p := s.reading[n]; p != nil && p.row.Old.Name == s.group {
			s.window.limitAt(p, 0)
			leaving = append(leaving, p)
		}
	}
	s.stepping.Unlock()

	deadline := time.Now().Add(finishWithin)
	for _, p := range leaving {
		ctx, cancel := context.WithDeadline(p.stopping, deadline)
		s.window.awaitFinished(ctx, p)
		cancel()
	}
}

// commitThroughRebalance repeats a commit that a rebalance has refused, until ctx ends. If the next owner is the old
// program, it does not read the rows.
func (s *subscription) commitThroughRebalance(ctx context.Context, member *kgo.Client) {
	trails := func(p *partition) bool { return p.row.Old.Name == s.group && p.committed != p.row.Next }
	for slices.ContainsFunc(slices.Collect(maps.Values(s.reading)), trails) {
		if backoff.Sleep(ctx, storeEvery/10) != nil || s.commit(ctx, member) != nil {
			return
		}
	}
}

// limitAt admits no record from an offset on, or from the next unread record if that is later. It returns the limit.
func (w *window) limitAt(p *partition, offset int64) int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	p.limit = max(offset, p.fetched)

	return p.limit
}

// awaitFinished returns when all fetched records of a partition are done, or ctx ends.
func (w *window) awaitFinished(ctx context.Context, p *partition) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.await(ctx, func() bool { return len(p.open)+len(p.detours) == 0 })
}
