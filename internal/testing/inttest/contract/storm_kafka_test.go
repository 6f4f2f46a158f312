//go:build long

package contract

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/internal/transport/portable"
)

// kafkaStorm has three instances, and a producer that knows nothing of Sekali: the only order is the record key.
// Each fault strikes while a round of records is handled.
type kafkaStorm struct {
	*storm

	group string // the consumer group of jobs
}

func newKafkaStorm(t *testing.T, server *server) kafkaStorm {
	s := kafkaStorm{storm: newStorm(t, server, 3)}
	s.group, s.verify = portable.PrivateName(s.queue(jobs.Name)), s.checkRecords

	return s
}

func TestKafkaStormKeepsEachKeyInOrder(t *testing.T) {
	testkit.Heavy(t)
	s := newKafkaStorm(t, startKafka(t))
	s.startAll()

	s.killInSlowJob()
	for _, at := range []point{beforeCommit, afterCommit, afterRetry, afterRelay} {
		s.replace(s.catchRound(at))
		s.restart(s.catchRound(at))
		s.freeze(s.catchRound(at))
		s.step("a kill, a stop and a freeze " + string(at))
	}
	s.catchRound(afterCommit)
	s.disturb()
	s.catchRound(afterRetry)
	s.replace(s.running()...)
	s.replace(s.catchRound(beforeCommit))

	s.finish()
	s.checkRecords()
	if len(s.jobs) != messages || s.twice != messages/10 || s.flaky != messages/20 {
		t.Errorf("want %d records, a tenth resent and a twentieth failing", messages)
	}
}

// sendRound sends 100 new records, of which 5 pass only at a retry. It then resends 10, behind later records of their
// keys. With slow, the first record is a slow job with a key of its own.
func (s kafkaStorm) sendRound(slow bool) {
	const keys = 23
	var first, resent []outgoing
	for i := range perRound {
		n := len(s.jobs)
		j := job{ID: fmt.Sprint("job-", n), Group: fmt.Sprint("key-", n%keys), Number: n}
		if slow && i == 0 {
			j.Slow, j.Group = true, j.ID
		}
		if n%20 == 5 {
			j.Fails = 1 + n/20%(maxAttempts-1)
			s.flaky++
		}
		s.jobs = append(s.jobs, j)

		o := outgoing{topic: jobs.Name, job: j, eventID: j.ID, laneHeader: wire.RecordKey}
		if first = append(first, o); i%9 == 7 && i > 7 { // so record 25 fails and is resent
			resent = append(resent, o)
			s.twice++
		}
	}
	s.send(append(first, resent...)...)
}

// catchRound sends a round, and returns an instance that holds a record at the point.
func (s kafkaStorm) catchRound(at point) *instance {
	s.awaitMembers(s.size)
	s.settle("the instances have caught up", func() bool { return s.backlog() <= perRound })

	return s.catch(at, func() { s.sendRound(at == inSlowJob) })
}

func (s kafkaStorm) backlog() int { return len(s.jobs) - len(s.effects(jobs.Name)) }

func (s kafkaStorm) awaitMembers(n int) {
	s.settle(fmt.Sprint("the group has ", n, " members"), func() bool {
		return kafkakit.Members(s.t, s.server.admin, s.group) == n
	})
}

// atEnd reports whether the stored positions are past all Kafka records that the test has sent.
func (s *storm) atEnd() bool {
	const passed = "SELECT coalesce(sum(next_offset), 0) FROM sekali_offsets WHERE topic IN ($1, $2)"
	return testkit.Count(s.t, s.db, passed, jobs.Name, changes.Name) >= len(s.jobs)+len(s.changes)+s.twice
}

// killInSlowJob kills an instance that has finished all records behind a running record.
func (s kafkaStorm) killInSlowJob() {
	victim := s.catchRound(inSlowJob)
	s.settle("only the slow job is left", func() bool { return s.backlog() == 1 })
	testkit.Poll(6*time.Second, s.atEnd) // only a wrong position gives a signal
	s.replace(victim)
}

func (s kafkaStorm) restart(victim *instance) {
	victim.stop(func() {
		testkit.Until(s.t, "the instance is stopping", func() bool { return !victim.ready() })
		s.releaseOthers(victim)
		victim.trap(nowhere)
	})
	s.launch()
}

// freeze suspends an instance until other instances own its partitions, and have had another round. The instance then
// goes on with its stale records and positions.
func (s kafkaStorm) freeze(victim *instance) {
	testkit.Must(s.t, victim.Signal(syscall.SIGSTOP))
	s.releaseOthers(victim)
	s.awaitMembers(s.size - 1)
	s.sendRound(false)
	testkit.Poll(6*time.Second, s.atEnd) // the victim's locks may hold records back

	testkit.Must(s.t, victim.Signal(syscall.SIGCONT))
	victim.trap(nowhere)
}

func (s kafkaStorm) releaseOthers(victim *instance) {
	for _, in := range s.running() {
		if in != victim {
			in.trap(nowhere)
		}
	}
}

// finish waits until no record can have another effect.
func (s kafkaStorm) finish() {
	s.settle("all records and their events are done", func() bool {
		return s.atEnd() && s.count("sekali_queued") == 0 && len(s.effects(done.Name)) == len(s.effects(jobs.Name))
	})
	s.drain()
}

func (s kafkaStorm) checkRecords() {
	lost, doubled := s.checkEffects()
	misordered, duplicates := s.misordered(), s.reported("outcome duplicate "+s.queue(jobs.Name)+"\n")
	late := s.count("effects WHERE handler = $1 AND attempt > 1", jobs.Name)
	s.t.Logf("%d records, %d resent, %d kills, %.0f s of outage, %d duplicates skipped, %d passed at a retry, %.0f s: "+
		"%d lost, %d doubled, %d out of order", len(s.jobs), s.twice, s.killed(), s.outage.Seconds(), duplicates, late,
		time.Since(s.began).Seconds(), lost, doubled, misordered)

	// In each round, one resend may meet its own retry, and is then dropped without an outcome.
	rounds := len(s.jobs) / perRound
	s.assert(map[string]bool{
		"each key is in order":             misordered == 0,
		"each resend was skipped":          duplicates >= s.twice-rounds,
		"each flaky job passed at a retry": late >= s.flaky,
		"no record was a dead letter":      s.count("sekali_dead_letters") == 0,
		"no partition is stopped":          s.count("sekali_offsets WHERE stopped <> ''") == 0,
	})
}
