package kafka

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
)

// The queries for the two kinds of take-over. The old group has the name of the topic.
func (r *consumerRig) inOldGroup() string   { return "?session_timeout=6s&group=" + r.topic }
func (r *consumerRig) fromOldGroup() string { return "?session_timeout=6s&start=group:" + r.topic }

var takeOvers = map[string]func(*consumerRig) string{
	"group": (*consumerRig).inOldGroup, "start": (*consumerRig).fromOldGroup,
}

// oldConsumer returns a member of the old group, when it has joined.
func (r *consumerRig) oldConsumer(topic string, options ...kgo.Opt) *kgo.Client {
	options = append(options, kgo.ConsumerGroup(r.topic), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit())
	old := kafkakit.Client(r.t, r.url, options...)
	testkit.Until(r.t, "the old consumer to join", func() bool {
		_, generation := old.GroupMetadata()
		return generation > 0
	})

	return old
}

// handleOld lets an old consumer take and commit n records.
func (r *consumerRig) handleOld(old *kgo.Client, n int) {
	for n > 0 {
		fetches := old.PollRecords(r.t.Context(), n)
		testkit.Must(r.t, fetches.Err())
		testkit.Until(r.t, "the commit", func() bool { return old.CommitRecords(r.t.Context(), fetches.Records()...) == nil })
		n -= fetches.NumRecords()
	}
}

func (r *consumerRig) awaitWait(in consumerInstance, words string) {
	r.t.Helper()
	testkit.Until(r.t, "a wait that says "+words, func() bool {
		return strings.Contains(fmt.Sprint(offsets.LinkOf(in.Broker).Wait(r.queue())), words)
	})
	testkit.Must(r.t, in.Ready())
}

func (r *consumerRig) rows(where string) int {
	return testkit.Count(r.t, r.db, "SELECT count(*) FROM sekali_offsets WHERE "+where)
}

func (r *consumerRig) recordLog() *testkit.Log {
	log := new(testkit.Log)
	r.adjust = func(b *transport) { b.config.Logger = log.Logger() }

	return log
}

func TestATakeOverWaitsForTheOldConsumer(t *testing.T) {
	t.Parallel()
	protocols := map[string]kgo.Opt{
		"range": kgo.Balancers(kgo.RangeBalancer()), "new protocol": kgo.ServerSideBalancer(),
		"our assignor": kgo.Balancers(kgo.CooperativeStickyBalancer()),
	}
	if testing.Short() { // the fake refuses a classic member in a group that had it
		delete(protocols, "new protocol")
	}
	for kind, query := range takeOvers {
		for name, protocol := range testkit.SampleMap(t, protocols) {
			t.Run(kind+"/"+name, func(t *testing.T) {
				r := newConsumerRig(t, 1)
				r.send(0, "a", 100)
				old := r.oldConsumer(r.topic, protocol)
				r.handleOld(old, 20)

				r.awaitWait(r.start(query(r)), "another program still reads")
				r.handleOld(old, 30)
				if r.rows("true") > 0 {
					t.Fatal("it has stored a position beside the old consumer")
				}
				old.Close()
				r.expect(50, 100)
			})
		}
	}
}

func TestATakeOverOutlastsARestartOfTheOldConsumer(t *testing.T) {
	r := newConsumerRig(t, 1)
	r.send(0, "a", 10)
	r.commitAs(r.topic, 5)

	in := r.start("?session_timeout=10m&group=" + r.topic)
	r.awaitWait(in, "if no old consumer returns")
	r.oldConsumer(r.topic)
	r.awaitWait(in, "another program still reads")
	r.expect(0, 0)
}

func TestAGroupThatReadsOtherTopicsHandsOneOver(t *testing.T) {
	testkit.FullOnly(t)
	r := newConsumerRig(t, 1)
	r.send(0, "a", 10)
	r.commitAs(r.topic, 5)
	r.oldConsumer(kafkakit.Topic(t, r.client, 1), kgo.Balancers(kgo.RangeBalancer()))

	in := r.start(r.inOldGroup())
	r.awaitWait(in, "start=group:"+r.topic)
	in.stop()

	r.start(r.fromOldGroup())
	r.expect(5, 10)
}

func TestAnOldGroupThatHasMovedStopsThePartition(t *testing.T) {
	testkit.FullOnly(t)
	r := newConsumerRig(t, 1)
	r.send(0, "a", 60)
	r.commitAs(r.topic, 50)
	in := r.start(r.fromOldGroup())
	r.expect(50, 60)
	in.stop()

	r.send(0, "a", 45)
	r.commitAs(r.topic, 100)
	in = r.start(r.fromOldGroup())
	r.awaitFault(in, "moved from offset 50 to 100", "both have read offsets 50 to 59")
	r.adopt()
	r.expect(100, 105)
	in.stop()

	log := r.recordLog()
	r.url = kafkakit.NewUser(t, "read topic "+r.topic, "read group "+r.group()).URL()
	r.send(0, "a", 1)
	r.start(r.fromOldGroup() + "&sasl=scram-sha-256")
	r.expect(105, 106)
	log.Line(t, "cannot check that the old group stands still")
}

func TestPartitionsWithoutACommitOfTheOldGroup(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for kind, query := range takeOvers {
		for choice, first := range map[string]int{"": 5, "&uncommitted=newest": 25} {
			t.Run(kind+choice, func(t *testing.T) {
				r := newConsumerRig(t, 2)
				log := r.recordLog()
				r.send(0, "a", 5)
				r.commitAs(r.topic, 5)
				r.send(1, "b", 20)

				r.start(query(r) + choice)
				r.send(1, "b", 3) // while no program reads
				r.expect(first, 28)
				if choice == "" {
					log.Line(t, "uncommitted=newest", "records=20")
				}
			})
		}
	}
}

func TestAnOldConsumerThatReturnsEndsInAStop(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, protocol := range map[string]kgo.Opt{
		"new protocol": kgo.ServerSideBalancer(), "our assignor": kgo.Balancers(kgo.CooperativeStickyBalancer()),
	} {
		t.Run(name, func(t *testing.T) {
			r := newConsumerRig(t, 2)
			r.commitAs(r.topic, 0)
			in := r.start(r.inOldGroup())
			r.send(0, "a", 5)
			r.expect(0, 5)

			old := r.oldConsumer(r.topic, protocol)
			testkit.Until(t, "the old consumer to get a record", func() bool {
				r.send(int32(r.sent%2), "a", 1)
				return old.BufferedFetchRecords() > 0
			})
			r.handleOld(old, 1)
			r.awaitWait(in, "without a hand-back")
			old.Close()
			r.awaitFault(in, "another consumer ran")
		})
	}
}

func TestMembersWithTheirOwnClientIDsAreNotForeign(t *testing.T) {
	testkit.FullOnly(t)
	r := newConsumerRig(t, 2)
	r.commitAs(r.topic, 0)

	for pod := range 3 {
		r.adjust = func(b *transport) { b.options = append(b.options, kgo.ClientID(fmt.Sprint("pod-", pod))) }
		r.start(r.inOldGroup())
		testkit.Until(t, "the instance to join", func() bool { return kafkakit.Members(t, r.client, r.topic) == pod+1 })
	}
}

func TestATopicThatTheOldConsumerNeverCommittedNeedsAChoiceAtOnce(t *testing.T) {
	testkit.FullOnly(t)
	r := newConsumerRig(t, 1)
	r.send(0, "a", 20)
	old := r.oldConsumer(r.topic)
	testkit.Until(t, "a stable group", func() bool { return kafkakit.Members(t, r.client, r.topic) == 1 })
	_, err := r.try(r.inOldGroup())
	testkit.Says(t, fmt.Sprint(err), "choose where this service begins")

	r.start(r.inOldGroup() + "&uncommitted=newest")
	old.Close()
	r.send(0, "a", 3)
	r.expect(20, 23)
}
