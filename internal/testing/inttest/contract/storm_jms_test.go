//go:build long

package contract

import (
	"fmt"
	"testing"
	"time"

	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	jmsKills = 15
	// One round kills the broker, and each other round an instance.
	jmsRounds = jmsKills + 1
	jmsRound  = messages / jmsRounds
)

var jmsBrokers = []kind{
	{"activemq6", func(t *testing.T) *server { return startActiveMQ(t, "activemq6", false) }},
	{"artemis", func(t *testing.T) *server { return startArtemis(t, false) }},
}

func startExclusiveArtemis(t *testing.T) *server {
	s := startArtemis(t, false)
	s.createExclusiveQueue(t, jobs.Name)

	return s
}

// jmsStorm has three instances, and a Java producer that knows nothing of Sekali: the key is the JMSMessageID, and the
// only order is the JMSXGroupID.
type jmsStorm struct{ *storm }

func newJMSStorm(t *testing.T, server *server) jmsStorm {
	s := jmsStorm{newStorm(t, server, 3)}
	s.verify = s.checkJobs
	s.settings.PassDeadLetters = true // each group has many broken jobs

	return s
}

func TestJMSStormLosesAndDoublesNothing(t *testing.T) {
	kinds := append([]kind{{"artemis-exclusive", startExclusiveArtemis}}, jmsBrokers...)
	eachBroker(t, kinds, func(t *testing.T, server *server) {
		s := newJMSStorm(t, server)
		s.allowEarlyClaims()
		s.runKills()
		s.runRedrive()
		s.checkJobs()
	})
}

// The control: the storm's kills are enough to double effects. It has no redrive, because without claims each late copy
// of a broken job is one more dead letter, so nothing shows that the last one has arrived.
func TestJMSStormDoublesEffectsWithoutClaims(t *testing.T) {
	eachBroker(t, jmsBrokers, func(t *testing.T, server *server) {
		s := newJMSStorm(t, server)
		s.settings.WithoutClaims = true
		s.runKills()

		doubled := s.count("(SELECT id FROM effects WHERE handler = $1 GROUP BY id HAVING count(*) > 1) e", jobs.Name)
		t.Logf("%d effects are doubled", doubled)
		if doubled == 0 {
			t.Error("the storm proves nothing: it doubles no effect without claims")
		}
	})
}

func (s jmsStorm) runKills() {
	s.startAll()
	for round := range jmsRounds {
		s.settle("the instances have caught up", func() bool { return len(s.effects(jobs.Name)) >= s.sound()-jmsRound })
		send := func() { s.send(s.planJobs(round)...) }
		if round == jmsRounds/2 {
			s.catch(afterCommit, send)
			s.disturb()
		} else {
			s.replace(s.catch(points[round%len(points)], send))
		}
	}
	s.step("the kills")
}

func (s jmsStorm) runRedrive() {
	s.settle("all broken jobs are dead letters", func() bool {
		return s.count("sekali_dead_letters") >= s.broken && len(s.effects(done.Name)) >= s.sound()
	})
	testkit.Exec(s.t, s.db, "INSERT INTO fixed DEFAULT VALUES")
	s.redrive(jobs.Name, s.disturb)
	s.step("the redrive")

	s.settle("all messages have taken effect", func() bool { return len(s.effects(done.Name)) == messages })
	s.drain()
}

// planJobs returns the messages of a round. A tenth fails: half of these pass at a retry, and half become dead letters.
// Most messages are in a group, and each group meets both kinds of failure.
func (s jmsStorm) planJobs(round int) (all []outgoing) {
	const period, groups = 23, 20
	for i := range jmsRound {
		n := round*jmsRound + i
		j := job{ID: fmt.Sprint("job-", n)}
		if n%period < groups {
			j.Group, j.Number = fmt.Sprint("group-", n%period), n/period
		}

		switch n % 20 {
		case 5:
			j.Fails = 1 + n/20%(maxAttempts-1)
			s.flaky++
		case 15:
			j.Fails, j.Permanent = maxAttempts, n/20%2 == 0
			s.broken++
		}

		s.jobs = append(s.jobs, j)
		all = append(all, outgoing{topic: jobs.Name, job: j, laneHeader: "JMSXGroupID"})
	}

	return all
}

// misordered counts the jobs that took effect after a later job of their group. In these storms, a dead letter
// releases its group, so broken jobs do not count.
func (s *storm) misordered() int {
	broken := pq.StringArray{} // nil would be NULL, and match no row
	for _, j := range s.jobs {
		if j.broken() {
			broken = append(broken, j.ID)
		}
	}

	return s.count(`(SELECT number, max(number) OVER (PARTITION BY grp ORDER BY seq)
		FROM effects WHERE handler = $1 AND grp <> '' AND id <> ALL ($2)) e WHERE number < max`, jobs.Name, broken)
}

func (s jmsStorm) checkJobs() {
	lost, doubled := s.checkEffects()
	misordered, letters := s.misordered(), s.count("sekali_dead_letters")
	late := s.count("effects WHERE handler = $1 AND attempt > 1", jobs.Name)
	s.t.Logf("%d messages, %d kills, %.0f s of outage, %d duplicates skipped, %d passed at a retry, %d dead letters, "+
		"%.0f s: %d lost, %d doubled, %d out of order",
		len(s.jobs), s.killed(), s.outage.Seconds(), s.reported("outcome duplicate"), late, letters,
		time.Since(s.began).Seconds(), lost, doubled, misordered)

	keyed := s.count("processed_messages WHERE consumer_name = $1 AND message_key LIKE 'ID:%'", s.queue(jobs.Name))
	warnings := 0 // the most of one instance
	for _, in := range s.instances {
		warnings = max(warnings, in.Log.Count("make the queue exclusive"))
	}
	s.assert(map[string]bool{
		"each group is in order":            misordered == 0 || !s.server.exclusive,
		"only a shared queue has a warning": (warnings > 0) == (s.server.lanes && !s.server.exclusive),
		"no instance repeats the warning":   warnings <= 1,
		"each key is a JMSMessageID":        keyed >= messages,
		"a tenth of the messages fails":     s.flaky+s.broken == messages/10,
		"the instances were killed":         s.killed() == jmsKills,
		"each flaky job passed at a retry":  late >= s.flaky,
		"each broken job was one letter":    letters == s.broken,
	})
}
