package cli

import (
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// readsKafka registers the consumer "stock", which has read the first three records of a topic.
func (s *shop) readsKafka(topic, stopped string) {
	c := inbox.Consumer{Name: "stock", Service: "stock", Queue: "/kafka/" + topic + ".stock", KeyRule: "header:event_id"}
	testkit.Must(s.t, s.box.Register(s.t.Context(), c))
	s.change("INSERT INTO sekali_offsets (broker, queue, part, topic, topic_id, first_offset, next_offset, stopped, "+
		"found_topic_id, found_group, found_start, found_end, version, updated_at) "+
		"VALUES ('kafka', ?, 0, ?, '', 0, 3, ?, '', 3, 7, 9, 1, now())", topic+".stock", topic, stopped)
}

func offsetActions() []operatorAction {
	handsBack := stateOf("SELECT coalesce(hand_back, 0) FROM sekali_offsets")
	position := stateOf("SELECT next_offset, (SELECT count(*) FROM processed_messages) FROM sekali_offsets")
	isPaused := func(s *shop) {
		url := testkit.KafkaURL(s.t)
		k := &kafkaShop{caller: s.caller, client: kafkakit.Client(s.t, url)}
		topic := kafkakit.Topic(s.t, k.client, 1)
		k.produce(topic, 1, 3)

		s.env = append(s.env, "SEKALI_BROKER_URL="+url)
		s.readsKafka(topic, "")
		s.process("stock", "1", "2", "3")
		s.box.Ended(s.t.Context(), "stock")
		colleagueRuns("pause stock")(s)
	}

	return []operatorAction{
		{
			name: "offsets accept", command: "offsets accept stock records-deleted",
			prepare: func(s *shop) { s.readsKafka("orders", "records-deleted") },
			state:   position, done: "7 0", says: "Accepted", audit: "accept-offset", entries: 1,
			meddle:  func(s *shop) { s.exec("UPDATE sekali_offsets SET found_start = 8, version = 2") },
			meddled: "3 0", notices: "partition 0 has changed meanwhile",
		},
		{
			name: "offsets hand-back", command: "offsets hand-back stock",
			prepare: func(s *shop) { s.readsKafka("orders", "") },
			state:   handsBack, done: "1", says: "Requested", audit: "hand-back", entries: 1,
		},
		{
			name: "offsets take-over", command: "offsets take-over stock",
			prepare: func(s *shop) { s.readsKafka("orders", ""); colleagueRuns("offsets hand-back stock")(s) },
			state:   handsBack, done: "0", says: "Requested", audit: "take-over", entries: 1,
		},
		{
			name: "offsets set", command: "offsets set stock --to oldest", prepare: isPaused,
			state: position, done: "0 3", says: "3 duplicates to skip", audit: "set-offset", entries: 1, rerunIsLogged: true,
			meddle: bobRuns("resume stock", "pause stock"), meddled: "3 3", notices: "by bob",
		},
		{
			name: "offsets set:rebuild", command: "offsets set stock --to oldest --rebuild", prepare: isPaused,
			state: position, done: "0 0", says: "PASSED 0 3 0", audit: "set-offset", entries: 1, rerunIsLogged: true,
			meddle:  func(s *shop) { s.exec("UPDATE sekali_offsets SET next_offset = 2, version = 2") },
			meddled: "2 3", notices: "a position has changed since it was shown",
			afterCrash: endPurgeLease,
		},
	}
}
