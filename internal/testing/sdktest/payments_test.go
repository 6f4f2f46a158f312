//go:build long

package sdktest

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// mishaps are the faults of an order's first requests. After a closed kept connection, net/http sends the next one.
var mishaps = [][]fault{
	{closeAfter},
	{closeBefore},
	{failAfter},
	{closeAfter, limited},
	{limited},
	{cutBody},
	{failBefore},
	{hangAfter, limited},
	{closeAfter, inProgress},
	{limited, cutBody, limited},
}

// unreliable gives every tenth order a mishap.
func unreliable(order string, n int) fault {
	var number int
	fmt.Sscanf(order, "order-%d", &number)

	if faults := mishaps[number/10%len(mishaps)]; number%10 == 0 && n < len(faults) {
		return faults[n]
	}
	return none
}

func TestEachPaymentIsChargedOnceDespiteFaultsAndKills(t *testing.T) {
	const payments, kills = 1000, 20

	testkit.RabbitMQ(t)
	service := release.BuildInModule(t, release.Checkout, "./service", "long")

	for _, sdk := range []string{"stripe", "stripe-find", "paypal", "midtrans"} {
		t.Run(sdk, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, sdk)
			w.provider.follow(unreliable)

			for range kills {
				kill := w.start(service)
				w.order(payments / kills)
				w.until("calls in flight", func() bool { return w.provider.seen() >= len(w.orders)-payments/kills/2 })
				kill()
			}

			w.start(service)
			w.finish()

			for _, faults := range mishaps {
				if last := faults[len(faults)-1]; w.provider.count(last) == 0 {
					t.Errorf("no request met the fault %q", last)
				}
			}
			if w.resolved > payments/20 {
				t.Errorf("%d calls needed the operator, though the provider remembers keys", w.resolved)
			}
		})
	}
}
