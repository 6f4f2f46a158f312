//go:build long

package sdktest

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const batch = 4 // orders of one stage

type upgrade struct {
	*world
	old, head string // executables
}

// No stage lets the release repeat a call that only it has seen, unless it passes its key: it would charge twice
// without any new instance.
func TestOpenCallsAreChargedOnceAcrossAnUpgrade(t *testing.T) {
	testkit.RabbitMQ(t)
	old := release.BuildInModule(t, release.Format2, "./service", "long,released")
	head := release.BuildInModule(t, release.Checkout, "./service", "long")

	for _, sdk := range []string{"stripe", "stripe-key", "stripe-find", "paypal", "midtrans"} {
		t.Run(sdk, func(t *testing.T) {
			t.Parallel()
			u := upgrade{newWorld(t, sdk), old, head}

			t.Log("old to new, on the old tables")
			u.leaveOpen(old, hangAfter)
			u.takeOver(head, "-migrate=false")

			t.Log("new to new, on the old tables")
			u.leaveOpen(head, hangAfter, "-migrate=false")
			u.takeOver(head, "-migrate=false")

			t.Log("old to new, and copies to old")
			u.leaveOpen(old, hangAfter)
			u.decide(head)
			u.publish(u.orders[len(u.orders)-batch:]...)
			u.decide(old)
			u.takeOver(head)

			t.Log("new to old")
			u.leaveOpen(head, hangAfter)
			u.takeOver(old)

			t.Log("new without effect, old starts over, then new")
			u.leaveOpen(head, hangBefore)
			u.startOver()
			u.takeOver(head)

			t.Log("side by side")
			u.sideBySide(sdk == "stripe-key")
		})
	}
}

// silent gives the first request of each order the fault. Later ones have no effect.
func silent(first fault) script {
	return func(_, _ string, n int) fault {
		if n == 0 {
			return first
		}
		return hangBefore
	}
}

// leaveOpen kills an instance while it waits for the answers to new orders.
func (u upgrade) leaveOpen(executable string, f fault, flags ...string) {
	u.provider.follow(silent(f))
	defer u.provider.follow(healthy)
	defer u.start(executable, flags...)()

	u.order(batch)
	u.until("requests", func() bool { return u.provider.seen() == batch })
}

// startOver kills an old instance after it has charged the orders of the open calls.
func (u upgrade) startOver() {
	u.provider.follow(silent(hangAfter))
	defer u.provider.follow(healthy)
	defer u.start(u.old)()

	ledger := u.ledger()
	u.until("requests", func() bool {
		u.operate(ledger)
		return u.provider.seen() == batch
	})
}

// decide runs an instance, without an operator, until each call is done or has another dead letter.
func (u upgrade) decide(executable string) {
	before := u.queue("charges.dlq").Messages
	defer u.start(executable)()
	u.until("decisions", func() bool { return u.queue("charges.dlq").Messages-before >= u.unfinished() })
}

func (u upgrade) takeOver(executable string, flags ...string) {
	defer u.start(executable, flags...)()
	u.finish()
}

func (u upgrade) sideBySide(oldPassesKey bool) {
	u.provider.follow(func(build, _ string, n int) fault {
		if n == 0 && (build == "new" || oldPassesKey) {
			return hangAfter
		}
		return none
	})
	u.start(u.old)
	u.start(u.head)
	u.until("both consumers", func() bool { return u.queue("charges").Consumers >= 2 })

	before := u.provider.count(hangAfter)
	u.until("lost answers", func() bool {
		u.order(1)
		return u.provider.count(hangAfter) >= before+batch
	})
	u.publish(u.orders...)
	u.finish()
}
