package cli

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestReleasedOutputOfRetriesTimersAndEnvironment(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	shop := newShop(t, places[0])
	shop.storeWaiting("4711")
	shop.storeWaiting("4712")
	s := transcriptOf(shop.caller)

	s.run(
		"retries list", "retries show 1", "retries show 2", "retries show 999",
		"retries run 2 --why x", "retries run 1 --why x", "retries run 1 --why x # again",
		"timers list", "timers show 1", "timers run 1 --why x", "timers cancel 2 --why x", "timers cancel 2 --why x # again",
		"environment", "environment staging --why x", "environment staging --why x --yes", "environment --clear --why x --yes",
		"actions",
	)

	s.facts.Check(t, "testdata/released/waiting.txt")
}

func TestReleasedRoutesOfRetriesAndTimers(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	shop := newShop(t, places[0])
	shop.storeWaiting("4711")
	shop.storeWaiting("4712")
	v := newConsoleVisit(transcriptOf(shop.caller))

	v.request("GET /?secret=$SECRET")
	v.shows("GET /retries", "retry?id=1")
	v.shows("GET /retries?key=placed-4712", "retry?id=3")
	v.shows("GET /retry?id=1", "the bank answers 503")
	v.shows("GET /timers?text=4712", "timer?id=2")
	v.shows("GET /timer?id=1", "pay-4711")
	v.request("POST /retry-run id=1&why=x")
	v.request("POST /timer-run id=1&why=x")
	v.request("POST /timer-cancel id=2&why=x")

	v.facts.Check(t, "testdata/released/waitingroutes.txt")
}
