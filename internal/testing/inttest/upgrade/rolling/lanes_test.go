//go:build long

package rolling

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
)

const (
	// frozenAccounts are the first accounts. The lanes of the others are never blocked.
	frozenAccounts = 3
	// backlog is the least number of rows behind each failing front.
	backlog = 200
	// stretch is the number of consecutive entries that only one build can book.
	stretch = 20
)

func TestOldAndNewShareBlockedLanes(t *testing.T) {
	t.Parallel()
	old := build{"old", release.BuildInModule(t, release.Previous, "./bank", "")}
	head := build{"new", release.BuildInModule(t, release.Checkout, "./bank", "")}
	postgres := databases[1]
	mariaDB := databases[2]

	t.Run("kafka-postgres", func(t *testing.T) { shareLanes(newBank(t, kafkaTopic, postgres), old, head) })
	t.Run("kafka-mariadb", func(t *testing.T) { shareLanes(newBank(t, kafkaTopic, mariaDB), old, head) })
	t.Run("artemis-postgres", func(t *testing.T) { shareLanes(newBank(t, artemisQueue, postgres), old, head) })
}

func shareLanes(b *bank, old, head build) {
	b.stage("old blocks the lanes, and new migrates the tables and joins")
	oldInstance := b.start(old, "-migrate")
	b.indexEventIDs()
	b.loaded = true
	fronts := b.freeze()
	newInstance := b.start(head, "-migrate")
	b.redrive(head)
	b.alternate(fronts, old, head)
	b.thaw()
	b.crash(oldInstance, "within a stored lane")
	oldInstance = b.start(old)
	b.awaitDrained(fronts, old, head)

	b.stage("both block the lanes, and new is replaced")
	fronts = b.freeze()
	replacement := b.start(head)
	b.alternate(fronts, old, head)
	b.thaw()
	b.stop(newInstance)
	b.redrive(head)
	b.awaitDrained(fronts, old, head)

	b.stage("new blocks the lanes, and old returns on the new tables")
	b.stop(oldInstance)
	fronts = b.freeze()
	oldInstance = b.start(old, "-migrate")
	b.redrive(old)
	b.alternate(fronts, old, head)
	b.thaw()
	b.crash(replacement, "within a stored lane")
	newInstance = b.start(head)
	b.awaitDrained(fronts, old, head)

	b.stage("new leaves blocked lanes and a redrive, and old finishes alone")
	b.stop(oldInstance)
	fronts = b.freeze()
	b.stop(newInstance)
	b.redrive(head)
	oldInstance = b.start(old)
	b.thaw()
	b.awaitDrained(fronts, old)

	b.stage("drain")
	b.loaded = false
	b.until("all entries, and an empty table", func() bool {
		return b.count("SELECT count(*) FROM entries") >= b.total() && b.count("SELECT count(*) FROM sekali_queued") == 0
	})
	b.stop(oldInstance)
	b.audit()
}

// indexEventIDs serves the bank's handler, which looks for its own row. Without the index, each message would read the
// whole backlog, so a backlog would slow its own drain.
func (b *bank) indexEventIDs() {
	column := "event_id"
	if b.database.driver == "mysql" {
		column += "(32)"
	}
	b.exec("CREATE INDEX by_event ON sekali_queued (" + column + ")")
}

// freeze gives each frozen account two dead letters, and then a failing front with a backlog. It returns the numbers of
// the fronts, by account.
func (b *bank) freeze() (fronts []int) {
	b.hurried = false
	for account := range frozenAccounts {
		next := b.sent[account] + 1
		b.addFault("rejected", account, next, next+1)
		b.letters[entry{account, next}] = true
		b.letters[entry{account, next + 1}] = true

		front := next + 3 // an entry in between, so that no redrive changes the account's highest number
		b.addFault("frozen", account, front, front)
		fronts = append(fronts, front)
		b.send(account, front+backlog-b.sent[account])
	}

	for account, front := range fronts {
		b.until("a backlog behind a failing front", func() bool {
			const row = "SELECT count(*) FROM sekali_queued WHERE event_id = '%s' AND behind = %d"
			return b.count(row, entry{account, front}, 0) > 0 && b.count(row, entry{account, front + backlog}, 1) > 0
		})
	}
	b.until("the dead letters", func() bool { return b.count("SELECT count(*) FROM sekali_dead_letters") >= len(b.letters) })
	return fronts
}

// alternate makes each lane change hands at least three times. Otherwise the build that takes a front can keep the lane.
func (b *bank) alternate(fronts []int, old, head build) {
	for account, front := range fronts {
		for i, refused := range []build{old, head, old, head} {
			lowest := front + (2*i+1)*stretch
			b.addFault("not for "+refused.name, account, lowest, lowest+stretch-1)
		}
	}
}

func (b *bank) thaw() {
	b.exec("DELETE FROM faults WHERE kind = 'frozen'")
	b.hurried = true
}

func (b *bank) redrive(with build) {
	b.exec("DELETE FROM faults WHERE kind = 'rejected'")
	b.run(with, "-redrive")
}

// awaitDrained waits for the backlogs, and wants each build to have booked stored rows of each lane.
func (b *bank) awaitDrained(fronts []int, builds ...build) {
	for account, front := range fronts {
		booked := fmt.Sprintf("SELECT count(*) FROM entries WHERE account = %d AND number BETWEEN %d AND %d",
			account, front, front+backlog)
		b.until("the end of a backlog", func() bool { return b.count("%s", booked) > backlog })

		for _, by := range builds {
			n := b.count("%s AND from_table AND build = '%s'", booked, by.name)
			b.t.Logf("account %d: %s booked %d stored rows", account, by.name, n)
			if n < 2*stretch {
				b.t.Errorf("want at least %d", 2*stretch)
			}
		}
	}
}
