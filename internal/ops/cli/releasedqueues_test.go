package cli

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// These commands read only tables, so they need no Kafka.
func TestReleasedOutputForStoredLanesAndPositions(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	shop := newShop(t, places[0])
	s := transcriptOf(shop.caller)
	s.create("outbox", "dlq", "queues")
	// Register would start a heartbeat, and the consumer must stay absent.
	shop.exec(`INSERT INTO sekali_consumers (name, service, queue, key_rule, mode)
		VALUES ('bank.shop', 'shop', '/kafka/bank.shop', 'header:event_id', 'enforce')`)
	s.run("offsets list # none", "inbox retry-now bank.shop --why x # none")

	shop.exec(`INSERT INTO sekali_queued
		(broker, topic, lane, lane_name, behind, due_at, event_id, uuid, metadata, payload, created_at) VALUES
		('kafka', 'bank.shop', 'a', 'ada', 0, (unixepoch() + 3600) * 1000, 'a1', 'a1',
			'sekali-attempt=2&sekali-last-error=frozen', '', unixepoch() * 1000),
		('kafka', 'bank.shop', 'a', 'ada', 1, NULL, 'a2', 'a2', '', '', unixepoch() * 1000)`)
	shop.exec(`INSERT INTO sekali_offsets (broker, queue, part, topic, topic_id, first_offset, next_offset, stopped,
		found_topic_id, found_group, found_start, found_end, version, updated_at) VALUES
		('kafka', 'bank.shop', 0, 'bank', 'a', 0, 5, 'group-ahead', 'a', 7, 0, 9, 1, unixepoch() * 1000),
		('kafka', 'bank.shop', 1, 'bank', 'a', 0, 5, 'records-deleted', 'a', 5, 7, 9, 1, unixepoch() * 1000),
		('kafka', 'bank.shop', 2, 'bank', 'a', 0, 5, 'beyond-end', 'a', 5, 0, 3, 1, unixepoch() * 1000),
		('kafka', 'bank.shop', 3, 'bank', 'a', 0, 5, 'topic-recreated', 'b', -1, 0, 9, 1, unixepoch() * 1000)`)

	s.run(
		"status", "explain a1", "explain a2",
		"inbox retry-now bank.shop", "inbox retry-now bank.shop --why x",
		"offsets list",
		"offsets accept bank.shop group-ahead --why x",
		"offsets accept bank.shop group-ahead --why x --yes",
		"offsets accept bank.shop group-ahead --why x --yes # again",
		"offsets accept bank.shop records-deleted --why x --yes",
		"offsets accept bank.shop beyond-end --why x --yes",
		"offsets accept bank.shop topic-recreated --why x --yes",
		"actions",
	)

	s.facts.Check(t, "testdata/released/queues.txt")
}

func TestReleasedOutputOfHandBackAndRetirement(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	shop := newShop(t, places[0])
	s := transcriptOf(shop.caller)
	s.create("outbox", "dlq", "queues")
	shop.exec(`INSERT INTO sekali_consumers (name, service, queue, key_rule, mode) VALUES
		('bank.shop', 'shop', '/kafka/bank.shop', 'header:event_id', 'enforce'),
		('old.shop', 'shop', '/kafka/old.shop', 'header:event_id', 'enforce')`)
	shop.exec("INSERT INTO processed_messages (consumer_name, message_key) VALUES ('old.shop', 'a')")
	shop.exec(`INSERT INTO sekali_offsets (broker, queue, part, topic, topic_id, first_offset, next_offset, stopped,
		found_topic_id, found_group, found_start, found_end, version, updated_at, own_group, old_group, old_offset) VALUES
		('kafka', 'bank.shop', 0, 'bank', 'a', 2, 5, 'old-group-moved', 'a', 7, 0, 9, 1, unixepoch() * 1000, 'new', 'old', 2)`)

	s.run(
		"inbox copy-claims old.shop bank.shop --why x", "inbox copy-claims old.shop bank.shop --why x --yes",
		"inbox retire old.shop --why x --yes",
		"inbox retire old.shop --leave-behind --why x --yes",
		"inbox retire old.shop --leave-behind --why x --yes # again",
		"offsets list", "offsets accept bank.shop old-group-moved --why x --yes",
		"offsets hand-back old.shop --why x", "offsets hand-back bank.shop --why x", "status # requested",
	)
	shop.exec("UPDATE sekali_offsets SET stopped = 'handed-back'")
	s.run("status # handed back", "offsets take-over bank.shop --why x", "actions")

	s.facts.Check(t, "testdata/released/handback.txt")
}

func TestReleasedOutputOfOffsetsSet(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	shop := newKafkaShop(t, 1, 0)
	shop.useCluster(shop.url)
	shop.finish(3)
	s := transcriptOf(shop.caller)
	s.vars["NAME"] = shop.consumer()

	s.run(
		"offsets set $NAME --why x", "offsets set $NAME --to oldest --rebuild --dry-run",
		"offsets set $NAME --to oldest --rebuild --why x --yes # not paused",
	)
	shop.operate("pause")
	s.run("offsets set $NAME --to oldest --rebuild --why x --yes", "actions")

	s.facts.Check(t, "testdata/released/offsets.txt")
}
