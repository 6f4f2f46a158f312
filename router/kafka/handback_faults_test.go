package kafka

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
)

// refuseCommits makes a cluster refuse the offsets of all groups until allow is called.
func refuseCommits(cluster *kfake.Cluster) (allow func()) {
	var allowed atomic.Bool
	cluster.ControlKey(kmsg.OffsetCommit.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		if allowed.Load() {
			return nil, nil, false
		}

		topic := r.(*kmsg.OffsetCommitRequest).Topics[0]
		answer := r.ResponseKind().(*kmsg.OffsetCommitResponse)
		answer.Topics = []kmsg.OffsetCommitResponseTopic{{
			Topic: topic.Topic, TopicID: topic.TopicID,
			Partitions: []kmsg.OffsetCommitResponseTopicPartition{{ErrorCode: kerr.UnknownServerError.Code}},
		}}
		return answer, nil, true
	})

	return func() { allowed.Store(true) }
}

func TestAPartitionIsNotHandedBackUntilItsGroupHasThePosition(t *testing.T) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.GroupMinSessionTimeout(time.Second))
	testkit.Must(t, err)
	t.Cleanup(cluster.Close)
	r := &consumerRig{t: t, url: "kafka://" + cluster.ListenAddrs()[0], service: "stock"}
	r.client = kafkakit.Client(t, r.url)
	r.topic = kafkakit.Topic(t, r.client, 1)
	r.db = testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Must(t, sqlqueue.Migrate(t.Context(), r.db))

	release := r.block(0)
	r.send(0, "a", 1)
	in := r.start("?start=oldest")
	r.awaitCount(broker.Count{Waiting: 1, Consumers: 1})
	r.setHandBack(1)
	r.awaitLimit(in)

	allow := refuseCommits(cluster)
	release()
	r.awaitFault(in, "commit offsets")
	handedBack := func() bool { return r.rows("stopped = 'handed-back'") == 1 }
	if handedBack() {
		t.Fatal("the partition is handed back, but the next program would repeat its record")
	}

	allow()
	testkit.Until(t, "the hand-back", handedBack)
}
