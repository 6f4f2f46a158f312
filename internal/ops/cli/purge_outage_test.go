package cli

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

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

func TestPurgeRetainsTheClaimOfADuplicateThatWaitsInTheDatabase(t *testing.T) {
	t.Parallel()
	for _, p := range places {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			l := newLaneShop(newShop(t, p), testkit.NewVirtualHost(t))
			l.config.Keep = 0 // the service itself does not purge
			l.start()
			l.failing.Store("1234-paid", errNoItem)
			l.send("1234-placed", "1234-paid", "1234-placed")
			l.awaitRows("sekali_dead_letters", 1)
			l.awaitRows("sekali_queued WHERE behind = 1", 1)

			l.exec(strings.Replace(p.aged, "'old'", "'1234-placed'", 1))
			l.exec("UPDATE sekali_queued SET created_at = (SELECT processed_at FROM processed_messages)")
			purge := []string{"inbox", "purge", "orders", "--keep", "1d", "--why", "monthly"}
			l.call(purge...).wants(exitDone, "Deleted 0 claims", "the oldest waiting message")
			l.call(append(purge, "--ignore-outages")...).wants(exitDone, "Deleted 1 claim")
		})
	}
}
