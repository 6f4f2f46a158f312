//go:build long

package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/service"
)

// mirrorSettings begins with the settings of docs/operations/kafka.md. The others fit one node, and write nothing
// to the old cluster, which tests share.
const mirrorSettings = `
replication.policy.class = org.apache.kafka.connect.mirror.IdentityReplicationPolicy
old.consumer.isolation.level = read_committed
sync.group.offsets.enabled = true

clusters = old, new
old.bootstrap.servers = %[1]s
new.bootstrap.servers = %[2]s
old->new.enabled = true
topics = %[3]s
groups = %[3]s.*
emit.heartbeats.enabled = false
sync.topic.acls.enabled = false
offset-syncs.topic.location = target
emit.checkpoints.interval.seconds = 1
sync.group.offsets.interval.seconds = 1
replication.factor = 1
checkpoints.topic.replication.factor = 1
heartbeats.topic.replication.factor = 1
offset-syncs.topic.replication.factor = 1
offset.storage.replication.factor = 1
status.storage.replication.factor = 1
config.storage.replication.factor = 1
new.offset.storage.partitions = 1
new.status.storage.partitions = 1
`

// startMirrorMaker copies a topic and the offsets of its groups.
func startMirrorMaker(t *testing.T, from, to, topic string) (stop func()) {
	t.Helper()
	settings := filepath.Join(t.TempDir(), "mm2.properties")
	testkit.Must(t, os.WriteFile(settings, fmt.Appendf(nil, mirrorSettings, brokers.HostsOf(from), brokers.HostsOf(to), topic), 0o600))

	var log strings.Builder
	java := exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", filepath.Join(testkit.Jars(t, "scripts/mirrormaker"), "*"),
		"org.apache.kafka.connect.mirror.MirrorMaker", settings, "--clusters", "new")
	java.Stderr = &log
	testkit.Must(t, java.Start())

	stop = sync.OnceFunc(func() {
		_ = java.Process.Kill()
		_ = java.Wait()
		if t.Failed() {
			t.Log(log.String())
		}
	})
	t.Cleanup(stop)

	return stop
}

// awaitDryRun repeats a dry run until the mirror has what it needs, and the output has a text.
func (s *kafkaShop) awaitDryRun(text string, flags ...string) (r result) {
	s.t.Helper()
	ticks := time.Tick(time.Second)
	testkit.Poll(3*time.Minute, func() bool {
		<-ticks
		r = s.set(append(flags, "--dry-run")...)
		return r.exit == exitDone && strings.Contains(r.both, text)
	})

	return r.wants(exitDone, text)
}

// produceMixed sends numbers in transactions, whose markers the mirror omits. Each 7th is a tombstone without an ID.
// An aborted record follows.
func (s *kafkaShop) produceMixed(url string, first, last int) {
	s.t.Helper()
	client := kafkakit.Client(s.t, url, kgo.TransactionalID(testkit.Name(s.t)))
	send := func(end kgo.TransactionEndTry, records ...*kgo.Record) {
		testkit.Must(s.t, client.BeginTransaction())
		testkit.Must(s.t, client.ProduceSync(s.t.Context(), records...).FirstErr())
		testkit.Must(s.t, client.EndTransaction(s.t.Context(), end))
	}

	var records []*kgo.Record
	for n := first; n <= last; n++ {
		r := numbered(s.orders.Name, n)
		r.Key = fmt.Append(nil, n%50)
		if n%7 == 0 {
			r = &kgo.Record{Topic: r.Topic, Key: r.Value}
		}
		records = append(records, r)
	}
	send(kgo.TryCommit, records...)
	send(kgo.TryAbort, numbered(s.orders.Name, -first))
}

// The steps are those of "Change clusters" in docs/operations/kafka.md. The books count the runs of the handler,
// so they also cover the records that leave no claim.
func TestAServiceChangesClustersByTheGuide(t *testing.T) {
	testkit.Heavy(t)
	const blocked, dead, retried, last = 502, 592, 598, 1000
	s := newKafkaShop(t, 3, 0)
	oldURL := s.url
	newURL := testkit.Start(t, "kafka").URL()
	s.useCluster(oldURL)
	s.config.Concurrency = 8

	var runs [last + 1]atomic.Int32
	var moved atomic.Bool
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			if key, ok := service.Tombstone(ctx); ok {
				n, _ = strconv.Atoi(key)
			}
			if n == retried && !moved.Load() {
				return service.RetryAfter(errors.New("busy"), time.Hour)
			}
			runs[max(n, 0)].Add(1)

			switch d, _ := transport.DeliveryOf(ctx); {
			case n == blocked: // finished records stay above the position
				<-d.Stopping.Done()
			case n == dead:
				return service.Permanent(errors.New("bad"))
			case n%3 == 0:
				return service.Skip
			}
			return s.store(ctx, n)
		}, service.Options{Tombstones: true, PassDeadLetters: true})
	}
	s.start()
	s.produceMixed(oldURL, 1, 300)
	s.awaitCount(300, sumOfPositions)

	stopMirror := startMirrorMaker(t, oldURL, newURL, s.orders.Name)
	s.produceMixed(oldURL, 301, 600)
	testkit.Until(t, "the last records", func() bool { return runs[blocked].Load()*runs[600].Load() > 0 })
	s.awaitCount(1, "SELECT count(*) FROM sekali_dead_letters")
	s.call("dlq", "discard", "--consumer", s.consumer(), "--why", "bad", "--yes").wants(exitDone)
	s.operate("pause")
	s.stop()
	if testkit.Count(t, s.db, "SELECT count(settled) FROM sekali_offsets") == 0 {
		t.Fatal("no record has finished above its position")
	}
	s.produceMixed(oldURL, 601, 800)

	old := s.url
	s.useCluster(newURL)
	s.awaitDryRun("0 records to run again", "--mirror-of", old)
	t.Log(s.awaitDryRun("give --mirror-of", "--to", "group").both) // MirrorMaker's own offsets would repeat records
	t.Log(s.set("--mirror-of", old).wants(exitDone).both)
	s.operate("resume")
	moved.Store(true)
	s.start()
	s.call("inbox", "retry-now", s.consumer(), "--why", "moved", "--yes").wants(exitDone)

	s.produceMixed(oldURL, 801, 900)
	s.awaitCount(900, sumOfPositions)
	stopMirror()
	s.produceMixed(newURL, 901, last)

	const effects = last - last/3 - 1
	s.awaitCount(effects, "SELECT count(DISTINCT n) FROM effects")
	testkit.Until(t, "all records to run", func() bool {
		for n := 1; n <= last; n++ {
			if runs[n].Load() == 0 {
				return false
			}
		}
		return true
	})
	s.awaitStatus(exitDone, "Healthy")
	for n := range runs {
		if got := int(runs[n].Load()); got != min(n, 1) {
			t.Errorf("record %d ran %d times", n, got)
		}
	}
	if got := testkit.Count(t, s.db, "SELECT count(*) FROM effects"); got != effects {
		t.Errorf("%d effects, want %d", got, effects)
	}
}

func TestAConsumerFollowsATopicThatAMirrorHasRenamed(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.useCluster(s.url)
	s.finish(30)
	s.produce(s.orders.Name, 31, 40)
	testkit.Exec(t, s.db, "DELETE FROM processed_messages")
	s.operate("pause")

	source := kafkakit.Client(t, s.url, kgo.ConsumeTopics(s.orders.Name))
	former := s.consumer()
	s.orders.Name = "old." + s.orders.Name
	kafkakit.CreateTopic(t, s.client, s.orders.Name, 1)
	s.produce(s.orders.Name, 1, 12)
	s.deleteBefore(12) // the copy has other offsets

	s.call("inbox", "rename", former, s.consumer(), "--stopped", "--why", "test").wants(exitDone)
	s.call("inbox", "accept-queue", s.consumer(), wire.QueueName("kafka", s.consumer()), "--leave-behind",
		"--why", "test").wants(exitDone)
	s.set("--mirror-of", s.url).wants(exitFailed, "caught up")

	for copied := 0; copied < 40; {
		for _, r := range source.PollFetches(t.Context()).Records() {
			r.Topic = s.orders.Name
			testkit.Must(t, s.client.ProduceSync(t.Context(), r).FirstErr())
			copied++
		}
	}
	s.set("--mirror-of", s.url).wants(exitDone)
	s.operate("resume")
	s.start()
	s.awaitEffects(40)
}
