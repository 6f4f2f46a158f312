//go:build long

package contract

import (
	"slices"
	"time"
)

// drain lets all copies arrive that could still double an effect. A shutdown returns what instances hold to the broker. A
// last instance then handles that, and messages that were sent after all others.
func (s *storm) drain() {
	idle := func() bool {
		return s.count(`(SELECT FROM sekali_outbox UNION ALL SELECT FROM sekali_outbox_later
			UNION ALL SELECT FROM sekali_order_held UNION ALL SELECT FROM sekali_queued) rows`) == 0
	}
	s.settle("the outbox is empty, and nothing is held", idle)
	for _, in := range s.running() {
		in.Until(in.t, "the instance is ready", in.ready)
		in.stop(func() {})
	}

	s.start()
	s.send(outgoing{topic: jobs.Name, job: job{ID: "last"}})
	s.send(outgoing{topic: changes.Name, job: job{ID: "last", Group: "last", Number: 1}})
	s.settle("the last messages have taken effect", func() bool { return s.count("effects WHERE id = 'last'") >= 4 && idle() })
	s.running()[0].stop(func() {})
}

// checkEffects fails the test unless each job has one effect in each of its handlers.
func (s *storm) checkEffects() (lost, doubled int) {
	return s.checkOnce(map[string][]job{
		jobs.Name: s.jobs, done.Name: s.jobs, changes.Name: s.changes, changed.Name: s.changes,
	})
}

func (s *storm) check() {
	lost, doubled := s.checkEffects()
	misordered := s.count(`(SELECT number, row_number() OVER (PARTITION BY handler, grp ORDER BY seq)
		FROM effects WHERE grp <> '') e WHERE number <> row_number`)
	if misordered > 0 {
		s.t.Errorf("%d effects are out of order", misordered)
	}

	// If a fault strikes between a letter's publish and its record, the letter is resolved without a counted redrive.
	const sent = "(redrives > 0 OR id IN (SELECT letter_id FROM sekali_dead_letter_events WHERE what = 'sending'))"
	letters, redriven := s.count("sekali_dead_letters"), s.count("sekali_dead_letters WHERE "+sent)
	// The second copy of a job can still be on its way when the cause is fixed. Then its letter needs no redrive.
	overtaken := s.count("sekali_dead_letters WHERE state = 'resolved' AND NOT " + sent +
		" AND substring(message_key FROM '^job-(.*)')::int % 3 = 2")
	duplicates, retries := s.reported("outcome duplicate"), s.reported("delayed")
	late := s.count("effects WHERE handler IN ($1, $2) AND attempt > 1", jobs.Name, changes.Name)
	s.t.Logf("%d messages (%d ordered, %d sent twice, %d failing), %d kills, %.0f s of outage, %d forced rebalances, "+
		"%d duplicates skipped, %d delayed retries, %d passed at a retry, %d dead letters, %d redriven, %.0f s: "+
		"%d lost, %d doubled, %d out of order",
		len(s.jobs)+len(s.changes), len(s.changes), s.twice, s.flaky+s.broken, s.killed(), s.outage.Seconds(), s.rebalances,
		duplicates, retries, late, letters, redriven, time.Since(s.began).Seconds(), lost, doubled, misordered)

	s.assert(map[string]bool{
		"a tenth of the messages fails":                 s.flaky+s.broken == messages/10 && len(s.changes) == ordered,
		"the instances were killed":                     s.killed() >= kills,
		"the server was restarted or the group changed": s.outage > 0 || s.rebalances >= 4,
		"copies were skipped":                           duplicates >= s.twice-s.broken,
		"each flaky job passed at a delayed retry":      late >= s.flaky && retries >= s.flaky,
		"each broken job was one letter, and redriven":  letters == s.broken && redriven+overtaken == s.broken,
	})
}

// assert checks the statements, and what must be true after every storm.
func (s *storm) assert(statements map[string]bool) {
	failed := slices.ContainsFunc(s.instances, func(in *instance) bool {
		return !in.Alive() && in.Cmd.ProcessState.ExitCode() > 0
	})
	open := s.count("sekali_dead_letters WHERE state NOT IN ('sent', 'resolved')") + s.count("sekali_outbox_aside")
	statements["no instance has ended by itself"] = !failed
	statements["no letter is open, and no message is set aside"] = open == 0

	for what, struck := range statements {
		if !struck {
			s.t.Errorf("it is not true that %s", what)
		}
	}
}

func (s *storm) killed() (n int) {
	for _, in := range s.instances {
		if !in.Alive() && in.Cmd.ProcessState.ExitCode() < 0 {
			n++
		}
	}

	return n
}
