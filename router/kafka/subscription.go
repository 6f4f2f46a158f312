package kafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/redial"
)

const (
	// storeEvery is how often positions that have moved are stored and committed.
	storeEvery = time.Second
	// checkEvery is how often the rows are compared with Kafka while all partitions are read.
	checkEvery = 5 * time.Second
	// handOver is how long running handlers can delay a rebalance. The group waits for a minute.
	handOver = 15 * time.Second
	// lastWrite limits storing the positions of partitions that are given up, and leaving the group.
	lastWrite = 3 * time.Second
)

// Subscriber implements broker.Broker. Positions are in the database, so the Broker must be inside sqlqueue.Open.
func (b *transport) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	source := func(starting context.Context, topic string, feed *pump.Feed) (func(), error) {
		if c.Queues {
			return nil, fmt.Errorf("Kafka has only topics: %w", errors.ErrUnsupported)
		}

		queue := b.Queue(topic)
		s := &subscription{
			broker: b, topic: topic, queue: queue, group: b.groupOf(queue), feed: feed, window: newWindow(c),
			wake: make(chan struct{}, 1), fault: redial.Fault{Of: b.faults},
			reading: make(map[int32]*partition), assigned: make(map[int32]assignment), stopFetching: func() {},
		}
		s.db, s.consumer = b.keeper.Positions().Get(queue)
		b.keeper.Positions().SetOwner(queue, s)
		feed.BeforeStop(func() { s.finishFetched(s.Share().Own) })

		return s.run, s.begin(starting)
	}

	sub := pump.New(b.closing, c, b.config.Logger, source)
	if b.groupName != "" {
		sub.DelayStops(finishWithin)
	}

	return sub, nil
}

// subscription reads one topic. One client is the member of the group, and another client fetches. So a partition can
// stop, and start again at any offset, without a rebalance.
type subscription struct {
	broker              *transport
	topic, queue, group string
	db                  *sqldb.DB
	consumer            offsets.Consumer
	feed                *pump.Feed
	window              *window
	wake                chan struct{}
	detours             sync.WaitGroup
	partitions          atomic.Int64 // of the topic, at the last survey

	stepping     sync.Mutex // held during I/O; guards this group of fields
	reading      map[int32]*partition
	fetching     map[int32]*partition // what the fetching client has
	stopFetching func()
	last         survey
	watch        watch
	checkAt      time.Time
	checkErr     error
	fault        redial.Fault
	logged       string

	warned once.Set[string]

	mu       sync.Mutex
	assigned map[int32]assignment
	groupErr error
	fetchErr error // since the last check
}

// assignment is one period in which the group gives a partition to this member.
type assignment struct {
	ctx context.Context
	end context.CancelFunc
}

// begin returns when all partitions have stored positions, or the subscription must wait outside its group.
func (s *subscription) begin(ctx context.Context) error {
	switch {
	case s.broker.config.Service == "":
		return errors.New("the consumer group has no name: set Service in kafka.Config")
	case s.db == nil:
		return errors.New("positions and retries need a database: wrap the broker with sqlqueue.Open; " +
			"if it is behind your own wrapper, " + port.AddUnwrap)
	}
	if err := checkTopic(s.topic); err != nil {
		return err
	}

	return persist(ctx, func() (err error) {
		if err := s.checkRecipe(ctx); err != nil {
			return err
		}
		s.last, err = s.survey(ctx, !s.broker.config.NoDeclare)
		s.partitions.Store(int64(len(s.last.topic.partitions)))
		if err == nil {
			err = s.checkFormerGroups(ctx, s.last)
		}

		// A missing choice must stop the deploy while the old consumer still runs.
		isNew := len(s.last.rows)+len(s.consumer.FormerNames) == 0
		if err == nil && s.last.outside && isNew {
			_, err = s.choose(s.last)
		}

		return err
	})
}

func (s *subscription) run() {
	ticker := time.NewTicker(storeEvery)
	defer ticker.Stop()

	// A write that the shutdown interrupted would leave its row's version unknown, so a step gets a moment to finish.
	ctx, cancel := linger.Context(s.feed.Stopping, lastWrite)
	defer cancel()

	for s.feed.Stopping.Err() == nil {
		if s.last.outside {
			s.waitOutside()
		} else if err := s.attend(ctx, ticker.C); err != nil {
			s.report(err)
			<-ticker.C
		}
	}

	s.stopFetching()
	s.detours.Wait()
	s.fault.Tell("")
}

// attend is a member of the group until the feed stops, the subscription must wait outside, or the topic is created
// again: a client knows one ID for a name.
func (s *subscription) attend(ctx context.Context, ticks <-chan time.Time) error {
	alive, kill := context.WithCancel(context.Background())
	defer kill()

	type starts = map[string]map[int32]kgo.Offset
	member, err := s.broker.newClient(
		kgo.WithContext(alive), kgo.WithHooks(s), kgo.ConsumerGroup(s.group), kgo.ConsumeTopics(s.topic),
		kgo.Balancers(kgo.CooperativeStickyBalancer()), kgo.DisableAutoCommit(),
		kgo.ConnIdleTimeout(3*time.Second), // only the connection for heartbeats stays
		kgo.SessionTimeout(s.broker.sessionTimeout), kgo.HeartbeatInterval(min(time.Second, s.broker.sessionTimeout/4)),
		kgo.OnPartitionsAssigned(s.onAssigned), kgo.OnPartitionsRevoked(s.onRevoked), kgo.OnPartitionsLost(s.onLost),
		kgo.AdjustFetchOffsetsFn(func(context.Context, starts) (starts, error) { return starts{}, nil }), // fetch nothing
	)
	if err != nil {
		return err
	}

	for id := s.last.topic.id; id == s.last.topic.id && !s.last.outside && s.feed.Stopping.Err() == nil; {
		select {
		case <-ticks:
		case <-time.After(time.Until(s.broker.rows.nextBeat(checkEvery))):
		case <-s.wake:
		case <-s.feed.Stopping.Done():
			continue
		}
		member.PollFetches(nil) //nolint:staticcheck // nil does not wait; this drops errors that the hook has seen
		s.step(ctx, member)
	}

	all := slices.Collect(maps.Keys(s.assignments()))
	s.finishFetched(all)
	s.unassign(all)
	s.window.awaitEmpty() // the feed limits this by its CloseTimeout
	s.release(member, all)

	memberID, _ := member.GroupMetadata()
	defer time.AfterFunc(lastWrite, kill).Stop()
	member.Close()
	if alive.Err() != nil {
		s.broker.removeMember(s.group, memberID)
	}

	return nil
}

func (s *subscription) assignments() map[int32]assignment {
	s.mu.Lock()
	defer s.mu.Unlock()

	return maps.Clone(s.assigned)
}

func (s *subscription) onAssigned(_ context.Context, _ *kgo.Client, added map[string][]int32) {
	s.unassign(added[s.topic]) // ends an earlier assignment that was never revoked

	s.mu.Lock()
	defer s.mu.Unlock()
	s.groupErr = nil
	for _, n := range added[s.topic] {
		ctx, end := context.WithCancel(s.feed.Stopping) // unassign ends it
		s.assigned[n] = assignment{ctx, end}
	}

	select {
	case s.wake <- struct{}{}:
	default:
	}
}

func (s *subscription) onRevoked(_ context.Context, member *kgo.Client, gone map[string][]int32) {
	if numbers := gone[s.topic]; len(numbers) > 0 {
		s.finishFetched(numbers)
		s.unassign(numbers)
		s.release(member, numbers)
	}
}

func (s *subscription) onLost(_ context.Context, _ *kgo.Client, gone map[string][]int32) {
	s.unassign(gone[s.topic])
}

// OnGroupManageError implements kgo.HookGroupManageError.
func (s *subscription) OnGroupManageError(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if errors.Is(err, kerr.InconsistentGroupProtocol) {
		err = fmt.Errorf("it has members of another program, such as the Kafka recipe: stop them (%w)", err)
	}
	if !isRebalance(err) {
		s.groupErr = fmt.Errorf("join group %q: %w", s.group, explainDenial(err, s.topic, s.group))
	}
}

func isRebalance(err error) bool {
	return isAny(err, kerr.RebalanceInProgress, kerr.IllegalGeneration, kerr.UnknownMemberID)
}

// unassign stops the delivery of partitions at once.
func (s *subscription) unassign(numbers []int32) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, n := range numbers {
		if a, ok := s.assigned[n]; ok {
			a.end()
			delete(s.assigned, n)
		}
	}
}

// release waits for the handlers of unassigned partitions, and stores the positions for the next owner.
func (s *subscription) release(member *kgo.Client, numbers []int32) {
	s.stepping.Lock()
	gone := maps.Clone(s.reading)
	s.stepping.Unlock()
	maps.DeleteFunc(gone, func(n int32, _ *partition) bool { return !slices.Contains(numbers, n) })

	waiting, cancel := context.WithTimeout(context.Background(), handOver)
	defer cancel()
	for _, p := range gone {
		s.window.awaitIdle(waiting, p)
	}
	s.window.awaitRedrives(waiting, numbers)

	s.stepping.Lock()
	defer s.stepping.Unlock()
	if len(s.reading) == 0 {
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), lastWrite)
	defer cancel()
	if _, err := s.store(ctx, member); err != nil {
		s.broker.config.Logger.Warn("the last records of a partition may come again", "queue", s.queue, "err", err)
	} else {
		s.commitThroughRebalance(ctx, member)
	}
	for _, n := range numbers {
		s.drop(n)
	}
}
