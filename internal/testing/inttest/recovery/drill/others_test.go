//go:build long

package drill

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTwoDatabasesAreRecoveredTogether(t *testing.T) {
	t.Parallel()
	for _, names := range [][]string{{"stock", "billing"}, {"billing", "stock"}} {
		t.Run(names[0]+"-is-older", func(t *testing.T) {
			newShop(t, onRabbitMQ, postgres).recoverTogether(names...)
		})
	}
}

// recoverTogether restores stock and billing. The first of the names has the older backup.
func (s *shop) recoverTogether(names ...string) {
	backups := map[string]database{}
	for _, name := range names {
		backups[name] = s.backUp(name)
		s.reach("billing", s.pass(*backupAge/10))
	}
	for _, name := range []string{"billing", "stock"} { // so billing's queue has messages that stock forgets
		s.restore(name, backups[name])
		s.pass(paidAfter)
	}

	paid := int(s.placed.Load()) - paidAfter
	s.recover("stock", "billing")
	s.finish()
	s.wantPickedBeforeTimers(paid)
}

// wantPickedBeforeTimers fails if the replay has left out billing's work for an order up to last. A deferred answer could
// then cancel a timer before it is set.
func (s *shop) wantPickedBeforeTimers(last int) {
	late := map[string]bool{}
	for _, row := range selectAll(s.t, s.nodes["billing"].db,
		"SELECT message_key FROM processed_messages WHERE processed_at > (SELECT changed_at FROM sekali_restores)") {
		late[row[0].String] = true
	}

	for _, row := range selectAll(s.t, s.nodes["stock"].db, "SELECT event_id, payload FROM sekali_sent") {
		var e event
		testkit.Must(s.t, json.Unmarshal([]byte(row[1].String), &e))
		if e.What == "picked" && e.Order <= last && late[row[0].String] {
			s.t.Errorf("billing handled order %d only after the replay", e.Order)
		}
	}
}

func TestARestoredRootProducerContinuesItsNumbers(t *testing.T) {
	s := newShop(t, onRabbitMQ, postgres)
	backup := s.backUp("orders")
	s.pass(*backupAge / 10)
	s.pause()
	s.until("the outbox is empty", func() bool { return s.count("orders", "sekali_outbox") == 0 })
	s.restore("orders", backup)

	s.recover("orders")
	s.resume()
	s.finish()
}

func TestASecondRestoreFromABackupOfTheFirstRecovery(t *testing.T) {
	s := newShop(t, onRabbitMQ, postgres)
	backup := s.backUp("stock")
	s.reach("billing", s.pass(*backupAge/10))
	s.restore("stock", backup)

	p := s.sekali("recover", "stock", "--why", restoredWhy, "--yes")
	p.prints("Start the service")
	backup = s.backUp("stock") // in the phase replay
	s.start("stock")
	p.exits(0)

	s.reach("billing", s.pass(*backupAge/10))
	s.restore("stock", backup)
	p = s.sekali("recover", "stock", "--why", restoredWhy, "--yes")
	p.exits(1)
	testkit.Says(t, p.both(), "as after another restore", "--at ")

	p = s.sekali("recover", "stock", "--at", time.Now().Format(time.RFC3339Nano), "--why", restoredWhy, "--yes")
	p.prints("Start the service")
	s.start("stock")
	p.exits(0)
	s.finish()
}

func TestAServiceThatHasStartedTooEarlyIsHeldAndRecovered(t *testing.T) {
	s := newShop(t, onRabbitMQ, postgres)
	backup := s.backUp("billing")
	s.reach("billing", s.pass(*backupAge/10))
	s.settle() // no call is on its way, which it would repeat
	testkit.Exec(t, backup.pool(t), "UPDATE sekali_outbox_later SET send_at = now() + interval '1 hour' WHERE topic = 'reminders'",
		"DELETE FROM sekali_outbox_later WHERE topic <> 'reminders'", "DELETE FROM sekali_outbox WHERE topic LIKE 'charges_%'")
	s.restore("billing", backup)
	s.start("billing")
	s.resume()
	s.reach("billing", s.pass(closedAfter))

	p := s.operator("recover", "billing", "--why", restoredWhy, "--yes")
	testkit.Says(t, p.exits(3), "handlers get", "Its service is running", "--skip overtaken")
	s.sekali("recover", "billing", "--skip", "overtaken", "--why", restoredWhy).exits(0)
	s.finish()
}

func TestAGapThatNoReplayFillsIsReleasedOnlyWithConsent(t *testing.T) {
	s := newShop(t, onRabbitMQ, postgres)
	backup := s.backUp("stock")
	order := int(s.placed.Load()) + 1
	if abandoned(order) {
		order++
	}
	s.reach("billing", s.pass(2*closedAfter))
	s.settle()
	s.restore("stock", backup)
	testkit.Exec(t, s.nodes["orders"].db, fmt.Sprintf(`DELETE FROM sekali_sent WHERE payload = '{"order":%d,"what":"paid"}'`, order))

	command := []string{"recover", "stock", "--why", restoredWhy}
	p := s.sekali(append(command, "--yes")...)
	p.prints("Start the service")
	p.Kill()
	s.start("stock")

	for _, run := range []struct {
		flags   []string
		says    []string
		effects []string
	}{
		{nil, []string{"To let 1 group", "received 2 events"}, []string{"placed"}},
		// Billing has the event that the lost message caused. No tool can tell that none of the new events repeats it.
		{[]string{"--yes"}, []string{"1 group released", "received 1 event"}, []string{"placed", "closed"}},
	} {
		p := s.sekali(append(command, run.flags...)...)
		p.exits(3)
		testkit.Says(t, p.both(), run.says...)
		s.until(fmt.Sprint("the effects ", run.effects), func() bool {
			got, _ := without(effectsIn(t, s.nodes["stock"].db)[order], "confirmed")
			return slices.Equal(got, run.effects)
		})
	}

	s.sekali("--in", "stock", "outbox", "retry", "--topic", "stock", "--yes").exits(0)
	s.sekali(append(command, "--skip", "lost")...).exits(0)
}
