//go:build long

package rolling

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
)

const holds = "SELECT count(*) FROM sekali_queued WHERE held_for IS NOT NULL"

func TestOldAndNewShareHeldLanes(t *testing.T) {
	t.Parallel()
	old := build{"old", release.BuildInModule(t, release.Previous, "./bank", "")}
	head := build{"new", release.BuildInModule(t, release.Checkout, "./bank", "")}
	postgres := databases[1]
	mariaDB := databases[2]

	t.Run("upgrade-kafka-postgres", func(t *testing.T) { handOverHolds(newBank(t, kafkaTopic, postgres), old, head) })
	t.Run("upgrade-artemis-mariadb", func(t *testing.T) { handOverHolds(newBank(t, artemisQueue, mariaDB), old, head) })
	t.Run("rollback-kafka-mariadb", func(t *testing.T) { handOverHolds(newBank(t, kafkaTopic, mariaDB), head, old) })
	t.Run("rollback-artemis-postgres", func(t *testing.T) { handOverHolds(newBank(t, artemisQueue, postgres), head, old) })
}

// handOverHolds lets one build hold lanes, and the other open them.
func handOverHolds(b *bank, first, second build) {
	b.stage(first.name + " holds lanes")
	b.leaveHolds(first)

	b.stage(second.name + " keeps them")
	successor := b.start(second, "-migrate", "-hold")
	later := b.total() + 20*accounts
	b.until("later entries of other accounts", func() bool { return b.count("SELECT count(*) FROM entries") > later })
	if b.heldEntries() != 0 || b.count(holds) != frozenAccounts {
		b.t.Fatalf("the held accounts have %d entries and %d holds; want no entry, and one hold each",
			b.heldEntries(), b.count(holds))
	}

	b.stage(second.name + " redrives their letters, and opens them")
	b.redrive(second)
	b.until("the end of the holds", func() bool { return b.count(holds) == 0 })
	b.finishHeld(successor)
}

// leaveHolds starts the load, and runs an instance until each frozen account waits behind a dead letter.
func (b *bank) leaveHolds(with build) {
	holder := b.start(with, "-migrate", "-hold")
	for account := range frozenAccounts {
		b.addFault("rejected", account, 1, 1)
	}
	b.holding = frozenAccounts
	b.loaded = true
	b.until("the holds", func() bool { return b.count(holds) == frozenAccounts })
	b.stop(holder)
}

// heldEntries counts the booked entries of the accounts whose lanes leaveHolds has held.
func (b *bank) heldEntries() int {
	return b.count("SELECT count(*) FROM entries WHERE account < %d", frozenAccounts)
}

// finishHeld ends the load, lets the last instance book all that has waited, and audits the books.
func (b *bank) finishHeld(last *instance) {
	b.loaded = false
	b.until("all entries, and an empty table", func() bool {
		return b.count("SELECT count(*) FROM entries") >= b.total() && b.count("SELECT count(*) FROM sekali_queued") == 0
	})
	b.stop(last)
	b.audit()
}
