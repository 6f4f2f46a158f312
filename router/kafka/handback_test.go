package kafka

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
)

func (r *consumerRig) setHandBack(flag int) {
	testkit.Exec(r.t, r.db, fmt.Sprint("UPDATE sekali_offsets SET hand_back = ", flag))
}

// awaitLimit returns when partition 0 admits no new records.
func (r *consumerRig) awaitLimit(in consumerInstance) {
	s := offsets.LinkOf(in.Broker).Owner(r.queue()).(*subscription)
	testkit.Until(r.t, "the limit", func() bool {
		if !s.stepping.TryLock() {
			return false
		}
		defer s.stepping.Unlock()

		return s.reading[0] != nil && s.reading[0].limit != noLimit
	})
}

func (r *consumerRig) wantsOldGroupAt(want int64) {
	r.t.Helper()
	topic, err := describeTopic(r.t.Context(), r.client, r.topic)
	testkit.Must(r.t, err)
	got, err := topicView{client: r.client, name: r.topic, id: topic.TopicID, partitions: []int32{0}}.commits(r.t.Context(), r.topic)
	if err != nil || got[0].offset != want {
		r.t.Fatalf("the old group is at offset %d (%v), want %d", got[0].offset, err, want)
	}
}

// startWithAGap takes the old group over, and finishes records 2 to 9 while the handler refuses record 0.
func (r *consumerRig) startWithAGap(query string) consumerInstance {
	r.refusedBelow.Store(1)
	r.commitAs(r.topic, 0)
	r.send(0, "slow", 2)
	r.send(0, "a", 8)
	in := r.start(query)
	r.expect(2, 10)

	return in
}

func TestAHandBackEndsAtAnExactOffset(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for kind, query := range takeOvers {
		t.Run(kind, func(t *testing.T) {
			r := newConsumerRig(t, 1)
			in := r.startWithAGap(query(r))
			r.setHandBack(1)
			r.awaitLimit(in)
			r.send(0, "a", 10)
			r.refusedBelow.Store(0)
			testkit.Until(t, "the hand-back", func() bool { return r.rows("stopped = 'handed-back'") == 1 })
			r.expect(0, 2)
			r.wantsOldGroupAt(10)
			testkit.Exec(t, r.db, "CREATE TABLE backup AS SELECT * FROM sekali_offsets") //nolint:unqueryvet // a backup

			in.stop()
			in = r.start(query(r))
			old := r.oldConsumer(r.topic)
			r.setHandBack(0)
			r.awaitWait(in, "another program still reads")
			r.handleOld(old, 5)
			old.Close()
			r.expect(15, 20)
			testkit.Must(t, in.Ready())

			t.Log("a restore to the time of the hand-back is no take-over")
			in.stop()
			testkit.Exec(t, r.db, "DELETE FROM sekali_offsets", "INSERT INTO sekali_offsets SELECT * FROM backup") //nolint:unqueryvet // a restore
			r.setHandBack(0)
			r.awaitFault(r.start(query(r)), "stopped at offset 15", "group is at offset 20")
		})
	}
}

func TestAHandBackDoesNotWaitForAnOpenTransaction(t *testing.T) {
	testkit.FullOnly(t)
	r := newConsumerRig(t, 1)
	r.commitAs(r.topic, 0)
	r.send(0, "a", 2)
	plain := r.client
	r.client = kafkakit.Client(t, r.url, kgo.TransactionalID(r.topic), kgo.TransactionTimeout(10*time.Minute))
	testkit.Must(t, r.client.BeginTransaction())
	r.send(0, "a", 5)
	r.client = plain
	r.start(r.inOldGroup())
	r.expect(0, 2)

	r.setHandBack(1)
	testkit.Until(t, "the hand-back", func() bool { return r.rows("stopped = 'handed-back'") == 1 })
	r.wantsOldGroupAt(2)
}

func TestACancelledHandBackPassesNoRecord(t *testing.T) {
	testkit.FullOnly(t)
	r := newConsumerRig(t, 1)
	in := r.startWithAGap(r.inOldGroup())
	r.setHandBack(1)
	r.awaitLimit(in)
	r.send(0, "a", 10)

	r.setHandBack(0)
	r.expect(10, 20)
}

func TestAHandBackCoversWhatAnEarlierOwnerMayHaveStarted(t *testing.T) {
	s := subscription{window: new(window)}
	p := newPartition(t.Context(), offsets.Position{Next: 10})
	s.followHandBack(p, false, 5000)
	s.followHandBack(p, true, 9000)

	if p.handBackAt != 5000 {
		t.Errorf("the hand-back ends at offset %d, want the log's end when the partition started", p.handBackAt)
	}
}

func TestAShutdownInAGroupThatWasTakenOverClosesItsGaps(t *testing.T) {
	testkit.FullOnly(t)
	r := newConsumerRig(t, 1)
	release := r.block(0)
	r.commitAs(r.topic, 0)
	r.send(0, "slow", 2)
	r.send(0, "a", 8)
	in := r.start(r.inOldGroup())
	r.expect(2, 10)

	stopped := make(chan error, 1)
	go func() { stopped <- in.stop() }()
	r.awaitLimit(in)
	release()
	testkit.Must(t, <-stopped)
	r.wantsOldGroupAt(10)
}
