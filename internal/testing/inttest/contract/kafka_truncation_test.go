//go:build long

package contract

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
)

// Node 0 leads two topics, and dies at offset 30. Node 2 takes one over with all its records. Node 1 takes the other over
// with 10 records, in an unclean election. Then both get 30 more.
func TestKafkaTruncationStopsAPartitionAndACleanElectionDoesNot(t *testing.T) {
	testkit.Heavy(t)
	server, nodes := startKafkaCluster(t)
	seeds := kgo.SeedBrokers(server.admin.OptValue(kgo.SeedBrokers).([]string)...)
	admin := kafkakit.Client(t, "", seeds, kgo.UnknownTopicRetries(-1))
	cut := newReplicatedLog(t, admin, "cut", 0, 1)
	clean := newReplicatedLog(t, admin, "clean", 0, 2)
	cut.produce(0, 1)
	clean.produce(0, 1)

	running := cut.reader("running")
	unaware := cut.reader("unaware") // runs, but sees the log only after it has grown
	restarted := cut.reader("restarted")
	blocked := cut.reader("blocked") // its position is below the cut
	blocked.stop()
	cleanRunning := clean.reader("running")
	cleanRestarted := clean.reader("restarted")
	rolledBack := clean.reader("rolled-back")

	cut.produce(1, 10)
	clean.produce(1, 30)
	nodes[1].kill()
	cut.produce(10, 30)
	for _, r := range []*logReader{running, unaware, restarted, cleanRunning, cleanRestarted, rolledBack} {
		r.await("next_offset = 30", 30)
	}
	blocked.stuck.Store(true)
	blocked.start()
	blocked.await("next_offset = 5 AND epoch_until = 30", 29)
	blocked.stop()

	// A row without an epoch, as after an upgrade, gets one before its next record.
	testkit.Exec(t, restarted.db, "UPDATE sekali_offsets SET version = version + 1")
	restarted.await("epoch_version = version AND epoch_until = 30", 30)

	stopped := []*logReader{restarted, cleanRestarted, rolledBack}
	for _, r := range stopped {
		r.stop()
	}
	unaware.cutOff.Store(true)
	nodes[0].kill()
	startNodes(nodes[1])
	cut.produce(30, 60)
	clean.produce(30, 60)

	testkit.Says(t, restarted.sekali(1, "recover", "shop", "--dry-run"), "lost the records from offset 10 on", "--force")
	testkit.Says(t, restarted.sekali(0, "recover", "shop", "--dry-run", "--force"), "up to 30 records")
	testkit.Says(t, cleanRestarted.sekali(0, "recover", "shop", "--dry-run"), "up to 30 records")

	// An older release has read into the new epoch, and has left the columns of the old epoch.
	testkit.Exec(t, rolledBack.db, "UPDATE sekali_offsets SET next_offset = 40, version = version + 1")
	unaware.cutOff.Store(false)
	blocked.stuck.Store(false)
	blocked.start()
	for _, r := range stopped {
		r.start()
	}

	for r, effects := range map[*logReader]int{cleanRunning: 60, cleanRestarted: 60, rolledBack: 50} {
		r.await("next_offset = 60 AND stopped = ''", effects)
		testkit.Until(t, r.name+" is ready", func() bool { return r.app.Ready() == nil })
		if r.log.Count("is stopped") > 0 {
			t.Errorf("a clean election has alarmed %s:\n%s", r.name, r.log.String())
		}
	}

	blocked.await("stopped = 'beyond-end' AND found_end = 5", 29)
	for _, r := range []*logReader{running, unaware, restarted} {
		r.await("stopped = 'beyond-end' AND found_end = 10", 30)
	}
	for _, r := range []*logReader{running, unaware, restarted, blocked} {
		testkit.Says(t, r.sekali(3, "status"), "Kafka has lost the records", "offsets accept")
		r.sekali(0, "offsets", "accept", fmt.Sprint(cut.name, ".", r.name), "beyond-end", "--why", "election", "--yes")
		r.await("next_offset = 40 AND stopped = ''", 60)
	}
}
