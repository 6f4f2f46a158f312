//go:build long

package crashes

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The limit is lower than the number of deaths that prove a message guilty. So the message and all that were prefetched with
// it must move to the table, and it must run alone from there.
func TestOneMessageCrashesTheProcessUnderADeliveryLimitOfThree(t *testing.T) {
	t.Parallel()
	for name, lane := range map[string]string{"loop": "", "lanes": "json:/n"} {
		t.Run(name, func(t *testing.T) {
			testkit.FullOnly(t)
			t.Parallel()
			url := testkit.NewVirtualHost(t)
			testkit.SetPolicy(t, url, ".*", `{"delivery-limit":3}`)
			scenario{Broker: url, Quorum: true, Lane: lane, Messages: 200, Poison: []int{150}, Neighbors: 10}.run(t, 6)
		})
	}
}
