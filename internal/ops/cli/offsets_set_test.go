package cli

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/router/service"
)

const sumOfPositions = "SELECT coalesce(sum(next_offset), 0) FROM sekali_offsets"

// useCluster gives a URL to the service and the CLI. The group has the consumer's name.
func (s *kafkaShop) useCluster(url string) {
	s.url = url + "?group=*&start=oldest"
	s.env[1] = "SEKALI_BROKER_URL=" + s.url
	s.client = kafkakit.Client(s.t, url)
}

func (s *kafkaShop) operate(command string) {
	s.t.Helper()
	s.call(command, s.consumer(), "--why", "test").wants(exitDone)
}

func (s *kafkaShop) set(flags ...string) result {
	s.t.Helper()
	return s.call(slices.Concat([]string{"offsets", "set", s.consumer(), "--why", "test", "--yes"}, flags)...)
}

// resetGroup does what Kafka's tools do to partition 0.
func (s *kafkaShop) resetGroup(offset int64, note string) {
	s.t.Helper()
	partition := kmsg.NewOffsetCommitRequestTopicPartition()
	partition.Offset = offset
	partition.Metadata = &note
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = s.consumer()
	request.Topics = []kmsg.OffsetCommitRequestTopic{
		{Topic: s.orders.Name, Partitions: []kmsg.OffsetCommitRequestTopicPartition{partition}},
	}

	answer, err := request.RequestWith(s.t.Context(), s.client)
	testkit.Must(s.t, err)
	testkit.Must(s.t, kerr.ErrorForCode(answer.Topics[0].Partitions[0].ErrorCode))
}

// finish runs the service until it has read the numbers up to last, from an empty topic.
func (s *kafkaShop) finish(last int) {
	s.t.Helper()
	s.start()
	s.produce(s.orders.Name, 1, last)
	s.awaitCount(last, sumOfPositions)
	s.stop()
}

func TestARewoundGroupWarnsOnceWithTheWayToRebuild(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.useCluster(s.url)
	log := new(testkit.Log)
	s.config.Logger = log.Logger()
	s.finish(10)

	s.resetGroup(0, "")
	s.start()
	s.produce(s.orders.Name, 11, 11)
	s.awaitEffects(11)
	s.stop()

	s.set("--to", "oldest", "--rebuild", "--dry-run").wants(exitDone, "11 records to run again", "not paused")
	s.set("--to", "oldest", "--rebuild").wants(exitFailed, "sekali pause")
	s.operate("pause")
	testkit.Exec(t, s.db, "UPDATE sekali_consumers SET purger = 'killed', purger_until = now() + interval '2 s'")
	if r := s.set("--to", "oldest", "--rebuild").wants(exitDone, "empty the projection"); r.errText != "" {
		t.Error(r.errText)
	}
	testkit.Exec(t, s.db, "TRUNCATE effects")
	s.operate("resume")
	s.start()
	s.awaitEffects(11)

	s.call("actions").wants(exitDone, "set-offset", "offset 11 -> 0")
	if n := log.Count("sekali offsets set " + s.consumer() + " --to oldest --rebuild --dry-run"); n != 1 {
		t.Errorf("%d warnings, want 1:\n%s", n, log)
	}
}

func TestACopyWithEqualOffsetsGoesOnAtItsGroup(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.useCluster(s.url)
	s.finish(60)
	testkit.Exec(t, s.db, "DELETE FROM processed_messages")

	kafkakit.DeleteTopic(t, s.client, s.orders.Name)
	s.client = kafkakit.Client(t, s.url)
	kafkakit.CreateTopic(t, s.client, s.orders.Name, 1)
	s.produce(s.orders.Name, 1, 100)
	s.resetGroup(60, `sekali first=0 topic="the old ID"`)
	s.start()

	status := s.awaitStatus(exitLeft, "offsets set")
	s.paste(status, "sekali --in stock offsets set").wants(exitDone, "0 records to run again")
	s.operate("pause")
	if got := s.set("--to", "group", "--json").wants(exitDone).line(); got["next_offset"] != 60.0 {
		t.Errorf("set %v", got)
	}
	s.operate("resume")
	s.awaitEffects(100)
}

func TestRepeatsAndLossesNeedTheirFlags(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.useCluster(s.url)
	s.config.Router.PassDeadLetters = true
	plain := s.handle
	failures := map[int]error{
		8: service.Skip, 9: service.Permanent(errors.New("bad")), 10: service.RetryAfter(errors.New("busy"), time.Hour),
	}
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(_ context.Context, n int) error { return failures[n] }, service.Options{})
	}
	s.finish(10)
	s.start()
	s.awaitCount(1, "SELECT count(*) FROM sekali_dead_letters")
	s.stop()
	s.produce(s.orders.Name, 11, 15)
	s.operate("pause")

	s.set().wants(exitUsage, "--to")
	s.set("--to", "12").wants(exitUsage, "not a time")
	s.set("--mirror-of", s.url).wants(exitFailed, "this cluster already")
	s.set("--to", "1h ago").wants(exitFailed, "3 records", "--accept-repeats")
	s.set("--to", "oldest", "--rebuild").wants(exitFailed, "1 stored record", "1 open dead letter")
	s.set("--to", "2999-01-01T00:00:00Z").wants(exitFailed, "5 unread records", "--accept-loss")

	s.resetGroup(12, "") // as after a restore
	s.set("--to", "oldest", "--accept-repeats").wants(exitFailed, "sekali recover stock")
	s.set("--to", "group").wants(exitFailed, "2 unread records", "sekali recover stock")
	s.set("--to", "group", "--accept-loss").wants(exitDone, "2 passed")
	s.set("--to", "oldest", "--accept-repeats").wants(exitDone, "5 records to run again, 7 duplicates")

	s.operate("resume")
	testkit.Exec(t, s.db, "UPDATE sekali_queued SET due_at = now()")
	s.handle = plain
	s.start()
	s.awaitEffects(8)
}

func TestRecoverRefusesTheRecordsThatAnotherProgramHasHandled(t *testing.T) {
	t.Parallel()
	for _, keepSent := range []time.Duration{0, service.Day} {
		s := newKafkaShop(t, 1, keepSent)
		s.useCluster(s.url)
		s.finish(10)
		s.produce(s.orders.Name, 11, 20)
		s.resetGroup(20, "")

		s.call("recover", "stock", "--why", "test", "--yes", "--wait", "1ms").wants(exitFailed, "offsets 10 to 19", "offsets accept")
		s.call("recover", "stock", "--dry-run", "--force").wants(exitDone, "10 records")
	}
}

func TestStatusCountsFromMovedPositions(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 2, 0)
	s.stopAfter(7)
	s.call("pause", s.consumer(), "--why", "rebuild").wants(exitDone)

	s.set("--to", "oldest", "--rebuild").wants(exitDone)
	s.call("status").wants(exitLeft, "paused 7 ")
	s.produce(s.orders.Name, 8, 9)
	s.call("status").wants(exitLeft, "paused 9 ")
}

func TestOffsetsSetTakesTheWordsOfKafkasTools(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.useCluster(s.url)
	s.finish(3)
	s.produce(s.orders.Name, 4, 5)

	for to, want := range map[string]float64{"earliest": 0, "latest": 5, "1700000000000": 0, "9000000000000": 5} {
		if got := s.set("--to", to, "--dry-run", "--json").wants(exitDone).line()["next_offset"]; got != want {
			t.Errorf("--to %s leads to offset %v, want %v", to, got, want)
		}
	}
	s.set("--to", "1700000000").wants(exitUsage)
	s.operate("pause")
	s.set("--to", "latest").wants(exitFailed, "--accept-loss")
}

func TestAcceptKeyRuleFirstCountsWhatCanDouble(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.useCluster(s.url)
	s.finish(1)
	accept := func(c caller, rule string) result {
		return c.call("inbox", "accept-key-rule", s.consumer(), rule, "--why", "test").wants(exitDone, "Accepted")
	}
	if r := accept(s.caller, "json:/a"); r.errText != "" {
		t.Errorf("nothing waits, but it says: %s", r.errText)
	}

	s.produce(s.orders.Name, 2, 12)
	accept(s.caller, "json:/b").wants(exitDone, "11 messages in its queue", "takes effect twice")
	accept(caller{t: t, env: append(s.env[:1:1], "SEKALI_WHO=ada")}, "json:/c").
		wants(exitDone, "cannot count the messages in its queue", "takes effect twice")
}
