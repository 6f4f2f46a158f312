//go:build long

package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestStatusNamesTheForeignConsumerThatKeepsAllOnStandby(t *testing.T) {
	t.Parallel()
	l := newLaneShop(newShop(t, places[1]), testkit.NewVirtualHost(t))
	l.readOnly(nil)
	foreign := testkit.Channel(t, l.owner)
	_, err := foreign.Consume(orderSteps.Name, "", false, false, false, false, nil)
	testkit.Must(t, err)
	l.start()

	c := l.withURL()
	end := time.Now().Add(4 * letter.LeaveAfter) // the report takes half as long, which is more than testkit.Until waits
	for time.Now().Before(end) && !strings.Contains(c.call("status").both, "stalled") {
		time.Sleep(time.Second)
	}
	for _, c := range []caller{c, l.caller} {
		c.call("status").wants(exitLeft, "a consumer that does not take turns", "stop what reads the queue without Options.Lane")
	}

	testkit.Must(t, foreign.Close())
	testkit.Until(t, "the stall has ended", func() bool { return c.call("status").exit == exitDone })
}
