package main

import "testing"

func TestPurgeRetainsWhatAStoppedConsumerMayNeed(t *testing.T) {
	t.Parallel()
	purge := []string{"inbox", "purge", "stock", "--keep", "1d", "--why", "monthly"}
	stopped := func() *shop {
		s := newShop(t, places[0])
		s.register("stock")
		s.process("stock", "old")
		s.box.Ended(t.Context(), "stock")
		s.exec(s.place.aged)
		s.exec("UPDATE sekali_consumers SET worked_at = (SELECT processed_at FROM processed_messages)")
		return s
	}

	s := stopped()
	s.call(purge...).wants(exitDone, "Deleted 0 claims", "when a pause or an outage began", "--ignore-outages")
	s.call(append(purge, "--ignore-outages")...).wants(exitDone, "Deleted 1 claim")

	s = stopped()
	s.call("inbox", "retire", "stock", "--leave-behind", "--why", "removed").wants(exitDone)
	s.call(purge...).wants(exitDone, "Deleted 1 claim")
}
