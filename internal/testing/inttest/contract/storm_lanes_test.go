//go:build long

package contract

import (
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	// laneAccounts are the 20 keys. The number of a job is in its body, where only the test reads it.
	laneAccounts = "abcdefghijklmnopqrst"
	// probeAccount never fails, so its jobs never wait in the database.
	probeAccount = "probe"
	// Each round sends jobs before, at and after its fault. Together, they are more than an instance prefetches.
	jobsBefore, jobsHeld, jobsAfter = 40, 60, 100
)

// laneQueue is a queue that the storm of lanes runs on.
type laneQueue struct {
	name, path string
	arguments  amqp.Table // nil if Sekali declares the queue
}

var (
	theirClassicQueue = laneQueue{"classic", "lanes-classic", amqp.Table{"x-queue-type": "classic"}}
	theirQuorumQueue  = laneQueue{"quorum", "lanes-quorum", plainQuorum}
	sekalisQueue      = laneQueue{"own", "lanes", nil}
)

// laneStorm is a bank with two instances whose repository relies on Options.Lane alone: it locks no account.
type laneStorm struct {
	*bank

	broker    controlledBroker
	channel   *amqp.Channel
	dbProxy   *faultproxy.Proxy // of all instances
	copies    int
	flaky     int
	jobsQueue string
}

func TestLanesKeepTheirOrderThroughAStorm(t *testing.T) {
	t.Parallel()
	broker := startControlledBroker(t)

	for _, queue := range []laneQueue{theirClassicQueue, theirQuorumQueue, sekalisQueue} {
		t.Run(queue.name, func(t *testing.T) {
			testkit.Heavy(t)
			s := newLaneStorm(t, broker, queue)
			s.start()
			s.start()

			s.round("a deploy", s.deploy)
			s.round("a kill", s.kill)
			s.round("a freeze beyond the lease", s.freezeBeyondLease)
			s.round("an outage of the database beyond the lease", s.outageBeyondLease)
			s.round("a stalled queue", s.stall)
			s.round("a deploy on a stalled queue", s.deployDuringStall)

			s.shortenTimers()
			s.round("a deploy of both instances", s.deployBoth)
			s.round("a freeze beyond the heartbeats", s.freezeBeyondHeartbeats)
			s.round("an outage of the database that ends the turn", s.outageBeyondTurn)
			s.round("a kill of both instances", s.killBoth)

			s.finish(keyOrder)
			s.check()
		})
	}
}

func newLaneStorm(t *testing.T, broker controlledBroker, queue laneQueue) *laneStorm {
	address := broker.url(t)
	p := pathNamed(queue.path)
	p.server = func(t *testing.T, at site) *server {
		if queue.arguments != nil {
			declareAsTeam(t, address, at, queue.arguments)
		}
		return keyLaneServer(address)
	}

	s := &laneStorm{bank: newBank(t, p, scenario{}), broker: broker, channel: testkit.Channel(t, address)}
	s.allowEarlyClaims()
	s.jobsQueue = s.queue(jobs.Name)

	s.dbProxy = s.proxyDatabase()
	s.settings.Address = address + "?heartbeat=30" // so the broker keeps a frozen instance for longer than its lease
	s.settings.MaxAttempts = 1000                  // the faults must not use them up

	return s
}

// shortenTimers lets the broker drop a frozen instance, and an instance without a database leave its queue, within seconds.
// It applies to the instances that start later.
func (s *laneStorm) shortenTimers() {
	s.settings.Address = s.server.address + "?heartbeat=2"
	s.settings.LeaveAfter = 3 * time.Second
}

// round applies a fault while retries wait in the database, and while the instance that reads the queue is inside
// transactions and has further jobs of each account. The fault calls sendLater at the moment when a second reader would do
// most harm, and leaves two instances.
func (s *laneStorm) round(name string, fault func(reader *instance, sendLater func())) {
	s.t.Helper()
	began := time.Now()
	s.sendJobs(jobsBefore)
	reader := s.reader()

	trapped := reader.Out.Count("trapped")
	reader.trap(beforeCommit)
	s.sendJobs(jobsHeld)
	reader.Until(s.t, "the reader is inside a transaction", func() bool { return reader.Out.Count("trapped") > trapped })

	fault(reader, func() { s.sendJobs(jobsAfter) })
	s.release()
	if n := len(s.running()); n != 2 {
		s.t.Fatalf("%d instances run after %s", n, name)
	}

	s.awaitAll(jobs.Name, s.want...)
	s.t.Logf("%s: %.0f s, %d effects out of order so far", name, time.Since(began).Seconds(), s.misordered())
}

// sendJobs sends jobs to all accounts. Every seventh fails once or twice, and every fifth is sent again after the others.
func (s *laneStorm) sendJobs(n int) {
	s.t.Helper()
	all := withFailures(s.traffic(n, laneAccounts))

	var copies []job
	for i, j := range all {
		if (i+j.Number)%5 == 0 {
			copies = append(copies, j)
		}
		if j.Fails > 0 {
			s.flaky++
		}
	}
	s.copies += len(copies)

	s.submit(all...)
	s.offer(copies...)
}

// reader returns the instance that reads the queue. The other one runs only what waits in the database.
func (s *laneStorm) reader() *instance {
	s.t.Helper()
	probe := s.job(probeAccount, 0)
	probe.Slow = true
	reader := s.catch(inSlowJob, func() { s.submit(probe) })
	s.release()

	return reader
}

// misordered counts the effects that have come before an earlier job of their account.
func (s *laneStorm) misordered() int {
	return s.count(`(SELECT number, lead(number) OVER (PARTITION BY grp ORDER BY seq) AS next
		FROM effects WHERE handler = $1) e WHERE next < number`, jobs.Name)
}

func (s *laneStorm) check() {
	sent := len(s.want) - s.numbers[probeAccount]
	duplicates := s.reported("outcome duplicate " + s.jobsQueue + "\n")
	retried := s.count("effects WHERE handler = $1 AND attempt > 1", jobs.Name)
	s.t.Logf("%d jobs of %d accounts on %d instances: %d sent twice, %d duplicates skipped, %d failing, %d passed at a retry",
		sent, len(laneAccounts), len(s.instances), s.copies, duplicates, s.flaky, retried)

	if sent < messages || duplicates < s.copies/2 || retried < s.flaky {
		s.t.Error("the storm had too few jobs, duplicates or retries to prove anything")
	}
	if n := s.count("sekali_dead_letters"); n > 0 {
		s.t.Errorf("the faults have left %d dead letters", n)
	}
}
