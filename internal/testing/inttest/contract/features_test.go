//go:build long

package contract

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const retryDelay = 2 * time.Second

var expectedErrors = regexp.MustCompile("dead letter|paused by an operator")

// shop is one instance of a service with all kinds of handlers. The service audit reads its topic jobs, too.
type shop struct {
	*rig
	*instance

	t     *testing.T
	audit *rig
}

func TestAllOfServiceWorks(t *testing.T) {
	eachBroker(t, pubSubs, func(t *testing.T, server *server) {
		s := &shop{rig: newRig(t, server, "shop", retryDelay), audit: newRig(t, server, "audit", retryDelay)}
		s.instance = s.start()

		for _, feature := range []struct {
			name string
			test func()
		}{
			{"an event waits for the first start of its consumer", s.earlyEvent},
			{"a retry waits, and no other service sees it", s.retry},
			{"a timer is on time, and can be cancelled", s.timers},
			{"a call is made once, and answered", s.call},
			{"a group waits at a gap", s.gap},
			{"a batch commits without its failure", s.batches},
			{"types share a queue", s.types},
			{"a header is passed on", s.propagate},
			{"a dead letter is collected, and redriven in the console", s.console},
			{"status shows a retry", s.statusOfRetry},
			{"a paused consumer loses nothing", s.pause},
			{"a first time outlasts retries and a redrive", s.firstTime},
			{"a shutdown waits for a running handler", s.shutdown},
		} {
			passed := t.Run(feature.name, func(t *testing.T) {
				s.failIn(t)
				feature.test()
			})
			if s.failIn(t); !passed {
				return // each feature leaves the service as the next one needs it
			}
		}

		for _, r := range []*rig{s.rig, s.audit} {
			if n := r.count("(SELECT FROM effects GROUP BY handler, id HAVING count(*) > 1) doubles"); n > 0 {
				t.Errorf("%s has %d doubled effects", r.settings.Service, n)
			}
			for _, in := range r.instances {
				for line := range strings.Lines(in.Log.String()) {
					if strings.Contains(line, " ERROR ") && !expectedErrors.MatchString(line) {
						t.Errorf("%s logs an error without a fault: %s", r.settings.Service, line)
					}
				}
			}
		}

		if server.flags != nil {
			s.statusOfOutage()
		}
	})
}

// failIn makes the helpers report to a test.
func (s *shop) failIn(t *testing.T) {
	s.t, s.rig.t, s.audit.t, s.instance.t = t, t, t, t
}

// await waits for the effects of jobs in a handler.
func (r *rig) await(handler string, ids ...string) {
	r.t.Helper()
	for _, id := range ids {
		testkit.Until(r.t, id+" has an effect in "+handler, func() bool { return r.effects(handler)[id] > 0 })
	}
}

func (s *shop) expect(want int, from string, args ...any) {
	s.t.Helper()
	if got := s.count(from, args...); got != want {
		s.t.Errorf("%s %v: %d rows, want %d", from, args, got, want)
	}
}

func (s *shop) publishJobs(topic string, all ...job) { s.publish(request{Topic: topic, Jobs: all}) }

func (s *shop) earlyEvent() {
	s.publishJobs(early.Name, job{ID: "early"})
	s.publishJobs(jobs.Name, job{ID: "after early"})
	s.await(done.Name, "after early") // so the relay has tried

	s.audit.start()
	s.audit.await(early.Name, "early")
}

func (s *shop) retry() {
	began := time.Now()
	s.publishJobs(jobs.Name, job{ID: "flaky", Fails: 2}, job{ID: "behind flaky"})
	s.await(done.Name, "flaky", "behind flaky")
	s.expect(1, "effects WHERE handler = 'jobs' AND id = 'flaky' AND attempt = 3 AND at >= $1", began.Add(2*retryDelay))
	s.expect(1, `effects WHERE handler = 'jobs' AND id = 'behind flaky'
		AND seq < (SELECT min(seq) FROM effects WHERE id = 'flaky')`)

	s.publishJobs(jobs.Name, job{ID: "after flaky"})
	s.audit.await(jobs.Name, "flaky", "behind flaky", "after flaky")
	if n := s.audit.reported("outcome duplicate"); n > 0 {
		s.t.Errorf("the other service got %d copies", n)
	}
}

func (s *shop) timers() {
	at := time.Now().Add(3 * time.Second)
	s.publish(request{Topic: jobs.Name, At: at, Jobs: []job{{ID: "cancelled"}, {ID: "due"}}})
	s.publish(request{Cancel: "cancelled", Topic: jobs.Name, At: at.Add(time.Second), Jobs: []job{{ID: "later"}}})

	s.await(done.Name, "due", "later")
	s.audit.await(jobs.Name, "due", "later")
	s.expect(2, "effects WHERE id = 'due' AND at >= $1", at)
	s.expect(0, "effects WHERE id = 'cancelled'")
}

func (s *shop) call() {
	duplicate := "outcome duplicate " + s.queue(charges.Name)
	charge := outgoing{topic: charges.Name, job: job{ID: "charge"}, eventID: "charge"}
	s.send(charge, charge)

	s.await(charged.Name, "receipt of charge")
	s.Until(s.t, "the copy is skipped", func() bool { return s.reported(duplicate) > 0 })
	if n := s.reported("called charge"); n != 1 {
		s.t.Errorf("the call was made %d times", n)
	}
}

func (s *shop) gap() {
	change := func(n int) outgoing {
		return outgoing{topic: changes.Name, job: job{ID: fmt.Sprint("change ", n), Group: "order", Number: n}}
	}
	s.send(change(4), change(3), change(1))
	s.await(changed.Name, "change 1")
	s.Until(s.t, "two changes are held", func() bool { return s.count("sekali_order_held") == 2 })
	s.expect(2, "effects WHERE grp = 'order'")

	s.send(change(2))
	s.await(changed.Name, "change 4")
	s.expect(8, `(SELECT number, row_number() OVER (PARTITION BY handler ORDER BY seq) FROM effects WHERE grp = 'order') e
		WHERE number = row_number`)
}

func (s *shop) batches() {
	all := make([]job, 60)
	for i := range all {
		all[i].ID = fmt.Sprint("line ", i)
	}
	all[7].Fails = 1
	s.publishJobs(lines.Name, all...)

	s.Until(s.t, "all lines have an effect", func() bool { return len(s.effects(lines.Name)) == len(all) })
	s.expect(1, "effects WHERE handler = 'lines' AND attempt > 1 OR id = 'line 7'")
	largest := testkit.Count(s.t, s.db, "SELECT max(number) FROM effects WHERE handler = 'lines'")
	s.t.Logf("the largest batch has %d messages", largest)
	if largest == 1 && !s.server.oneAtATime {
		s.t.Error("no batch has more than one message")
	}
}

func (s *shop) types() {
	s.publish(request{Topic: paid.Name, Type: paid.Type, Jobs: []job{{ID: "payment"}}})
	s.publish(request{Topic: voided.Name, Type: voided.Type, Jobs: []job{{ID: "refund"}}})

	s.await(paid.Type, "payment")
	s.await(voided.Type, "refund")
	s.expect(2, "effects WHERE id IN ('payment', 'refund')")
}

func (s *shop) propagate() {
	s.publish(request{Topic: jobs.Name, Tenant: "acme: ü", Jobs: []job{{ID: "of a tenant", Fails: 1}}})

	s.await(done.Name, "of a tenant")
	s.expect(2, "effects WHERE id = 'of a tenant' AND tenant = 'acme: ü'")
}

func (s *shop) shutdown() {
	s.catch(beforeCommit, func() { s.publishJobs(jobs.Name, job{ID: "running"}) })
	s.stop(func() {
		s.Until(s.t, "the instance is stopping", func() bool { return !s.ready() })
		s.release()
	})
	s.expect(1, "effects WHERE handler = 'jobs' AND id = 'running'")

	s.send(outgoing{topic: jobs.Name, job: job{ID: "while stopped"}})
	s.instance = s.start()
	s.await(done.Name, "running", "while stopped")
	if n := s.Out.Count("outcome duplicate " + s.queue(jobs.Name) + "\n"); n > 0 {
		s.t.Errorf("%d messages came again: the shutdown has lost an ack, or the consumer its place", n)
	}
}
