package cli

import "testing"

func TestAHandBackOfKafkaWaitsForAPausedConsumer(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.start()
	s.call("pause", s.consumer(), "--why", "a bug").wants(exitDone)
	s.stop()
	s.produce(s.orders.Name, 1, 10)
	s.start()

	s.call("offsets", "hand-back", s.consumer(), "--why", "rollback").wants(exitDone, "It is paused", "resume")
	s.awaitStatus(exitLeft, "not handed back yet")
	s.call("resume", s.consumer(), "--why", "rollback").wants(exitDone)
	status := s.awaitStatus(exitLeft, "nothing is left", "handed-back")
	s.wantsEffects(10)
	s.call("status", "--json").wants(exitLeft, `"hand_back":{"done":true`)

	s.produce(s.orders.Name, 11, 15)
	s.call("offsets", "accept", s.consumer(), "handed-back", "--why", "x", "--yes").wants(exitFailed, "offsets take-over")
	s.paste(status, "sekali --in stock offsets take-over").wants(exitDone)
	s.awaitEffects(15)
	s.call("actions", "--json").wants(exitDone, "hand-back", "take-over")
}
