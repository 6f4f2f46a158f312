//go:build long

package drill

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const restoredWhy, lostWhy = "restored the backup", "the queues were lost"

// recover is the operator's work after a restore.
func (s *shop) recover(names ...string) {
	s.t.Helper()
	p := s.operator(slices.Concat([]string{"recover"}, names, []string{"--why", restoredWhy, "--yes"})...)
	p.prints("Start the service")
	for _, name := range names {
		s.start(name)
	}
	p.exits(0)

	s.operator("reconcile").exits(0)
}

// age lets a backup become old. Meanwhile, reconcile must find nothing.
func (s *shop) age(orders int) {
	s.t.Helper()
	for range 2 {
		last := s.pass(orders / 2)
		if got := s.missing("--grace", "10s"); len(got) > 0 {
			s.t.Errorf("under healthy traffic, these are missing: %q", got)
		}
		s.reach("billing", last)
	}
}

func TestARestoredServiceCatchesUpWithEveryEffectOnce(t *testing.T) {
	t.Parallel()
	for _, run := range []struct {
		name, restored, driver string
		on                     func(*testing.T) server
		// idle kills the service when it has handled all. Its queue then has only newer messages.
		idle bool
	}{
		{"rabbitmq-stock", "stock", postgres, onRabbitMQ, false},
		{"rabbitmq-billing", "billing", postgres, onRabbitMQ, false},
		{"mariadb-stock", "stock", mariadb, onRabbitMQ, true},
		{"sqlite-billing", "billing", sqlite, onRabbitMQ, false},
		{"activemq-stock", "stock", postgres, onActiveMQ, true},
		{"nats-stock", "stock", postgres, onNATS, false},
	} {
		t.Run(run.name, func(t *testing.T) {
			s := newShop(t, run.on, run.driver)
			backup := s.backUp(run.restored)
			for run.idle && hasRetries(t, backup) {
				backup = s.backUp(run.restored)
			}
			s.age(*backupAge)

			if !run.idle {
				s.restore(run.restored, backup)
				s.pass(closedAfter)
				if run.restored == "stock" && s.server.queued != nil {
					s.wantLostByAKill()
				}
			} else {
				s.settle()
				s.missing() // takes longer than the last acknowledgement
				s.restore(run.restored, backup)
				lost := s.unhandled()

				s.resume()
				s.pass(closedAfter) // these are queued, not missing
				s.wantMissing(lost)
			}

			s.recover(run.restored)
			s.finish()
		})
	}
}

// hasRetries reports whether a backup has stored retries. Their messages are unhandled after the restore, but not missing.
func hasRetries(t *testing.T, backup database) bool {
	db := backup.pool(t)
	defer db.Close()

	return testkit.Count(t, db, "SELECT count(*) FROM sekali_queued") > 0
}

// wantLostByAKill compares the list with what stock has neither handled, nor in its queues, nor among its stored retries.
func (s *shop) wantLostByAKill() {
	s.t.Helper()
	s.pause()
	s.until("the relays have sent all", s.quiet())

	var bodies [][]byte
	for _, queue := range []string{"orders_stock", "confirmed_stock", "timeouts_stock"} {
		bodies = append(bodies, s.server.queued(queue)...)
	}
	for _, row := range selectAll(s.t, s.nodes["stock"].db, "SELECT payload FROM sekali_queued") {
		bodies = append(bodies, []byte(row[0].String))
	}

	var queued []string
	for _, body := range bodies {
		var e event
		testkit.Must(s.t, json.Unmarshal(body, &e))
		queued = append(queued, e.at("stock"))
	}
	s.wantMissing(except(s.unhandled(), queued), "--peek", "1000")
	s.resume()
}

func TestALostBrokerIsRefilled(t *testing.T) {
	t.Parallel()
	for name, on := range map[string]func(*testing.T) server{"rabbitmq": onRabbitMQ, "activemq": onActiveMQ, "nats": onNATS} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t, on, postgres)
			s.loseBroker()

			s.pause()
			s.until("only the lost messages are left", s.quiet())
			s.wantMissing(s.unhandled(), "--grace", "2s")
			s.resume()

			s.operator("recover", "--lost-broker", "--why", lostWhy, "--yes").exits(0)
			s.operator("reconcile").exits(0)
			s.finish()
		})
	}
}

// lateRetries are the messages of billing that wait because its office is closed.
const lateRetries = "sekali_queued WHERE holder = '' AND due_at > now() + interval '1 hour'"

// loseBroker destroys the queues while messages wait for stock, and those of billing for a retry. Then the services run.
func (s *shop) loseBroker() {
	s.t.Helper()
	billing := s.nodes["billing"].db
	testkit.Exec(s.t, billing, "INSERT INTO closed VALUES (1)")
	s.pass(closedAfter)
	s.until("messages wait for a retry", func() bool { return s.count("billing", lateRetries) > 10 })
	if got := s.missing("--grace", "10s"); len(got) > 0 {
		s.t.Errorf("these wait for a retry, and are listed as missing: %q", got)
	}

	s.nodes["stock"].Kill()
	s.pass(*backupAge / 5)
	s.until("billing is idle", func() bool {
		return s.count("billing", "effects WHERE what = 'picked'") == s.count("billing", "effects WHERE what = 'charged'")
	})

	before := s.server.url
	s.server = s.server.lose()
	testkit.Exec(s.t, billing, "DELETE FROM closed")
	if s.server.url == before {
		s.start("stock")
	} else {
		s.pause()
		for _, name := range serviceNames {
			s.nodes[name].Kill()
			n := s.start(name)
			n.until("being ready", n.ready)
		}
		s.resume()
	}
	s.reach("billing", s.pass(closedAfter))

	// The retries have outlived the broker.
	testkit.Exec(s.t, billing, "UPDATE sekali_queued SET due_at = created_at WHERE holder = ''")
}

func TestARecoveryThatIsKilledOrRepeatedChangesNothingMore(t *testing.T) {
	s := newShop(t, onRabbitMQ, postgres)
	backup := s.backUp("stock")
	s.age(*backupAge / 5)
	s.restore("stock", backup)

	command := []string{"recover", "stock", "--why", restoredWhy, "--yes"}
	steps := []string{"check", "hold", "drain", "counters", "start", "replay", "resume", "catch-up"}
	for i, step := range steps {
		if step == "replay" {
			s.start("stock")
		}
		p := s.sekali(command...)
		// The previous command may have finished this step before its kill arrived. This one then begins with a later step.
		isPrinted := func(name string) bool { return strings.Contains("\n"+p.Out.String(), "\n"+name+" ") }
		p.until(step, func() bool { return slices.ContainsFunc(steps[i:], isPrinted) || !p.Alive() })
		p.Kill()
	}
	s.sekali(command...).exits(0)
	s.finish()

	before := s.state()
	s.sekali(command...).exits(0)
	s.sekali("replay", "orders_stock", "--why", "once more", "--yes").exits(0)
	if after := s.state(); after != before || s.count("stock", "sekali_restores") != 1 {
		t.Errorf("the state was\n%s\nand is now\n%s", before, after)
	}
}

func TestAReplayThatIsKilledOrRepeatedChangesNothingMore(t *testing.T) {
	s := newShop(t, onRabbitMQ, postgres)
	s.loseBroker()

	replay := func(consumer string, flags ...string) *command {
		return s.sekali(append([]string{"replay", consumer, "--intact", "--why", lostWhy, "--yes"}, flags...)...)
	}
	lost := s.unhandled()
	slow := replay("orders_stock", "--rate", "10")
	slow.until("the first effects", func() bool { return len(except(lost, s.unhandled())) > 20 })
	if slow.Kill(); slow.Cmd.ProcessState.Exited() {
		t.Fatalf("the replay has ended by itself:\n%s", slow.both())
	}

	for _, p := range []*command{replay("orders_stock"), replay("orders_stock"), replay("stock_billing")} { // at once
		p.exits(0)
	}
	for _, consumer := range []string{"confirmed_stock", "timeouts_stock", "charges_billing", "charged_billing"} {
		replay(consumer).exits(0) // its queue is empty most of the time, but not always
	}
	s.finish()

	before := s.state()
	replay("orders_stock").exits(0)
	if after := s.state(); after != before {
		t.Errorf("the state was\n%s\nand is now\n%s", before, after)
	}
}
