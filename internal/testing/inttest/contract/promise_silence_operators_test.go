package contract

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"syscall"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	// statusEvery is how often the operator looks during a silence.
	statusEvery = 10 * time.Second
	// A job is overdue when it has waited for longer than it takes to miss an instance's heartbeats.
	overdueAfter = 45 * time.Second
	// stopLimit is the default CloseTimeout and two seconds.
	stopLimit = 27 * time.Second
)

// mereMentions name an instance without saying that it is in trouble: the list of instances, and a notice about isolation.
var mereMentions = regexp.MustCompile(`(?m)^Service \S+ \d+ instances?: .*$|a\s+second\s+instance,\s+\S+`)

// onlooker is an operator who runs sekali status during a silence.
type onlooker struct {
	lookedAt time.Time
	latest   string // the output
	named    bool   // some output has named the silent instance
	sent     []sentJobs
}

// sentJobs says how many jobs had been sent at a time.
type sentJobs struct {
	at time.Time
	n  int
}

// look runs sekali status if that is due. It must not say "Healthy" while a job is overdue.
func (s *silentBank) look() {
	s.t.Helper()
	o := s.onlooker
	o.sent = append(o.sent, sentJobs{time.Now(), len(s.want)})
	if time.Since(o.lookedAt) < statusEvery {
		return
	}

	due := 0
	for _, sent := range o.sent {
		if time.Since(sent.at) > overdueAfter {
			due = sent.n
		}
	}
	o.latest, _ = s.sekali("status")
	o.lookedAt = time.Now()
	after := time.Since(s.since).Round(time.Second)

	host, err := os.Hostname()
	testkit.Must(s.t, err)
	name := regexp.MustCompile(regexp.QuoteMeta(fmt.Sprint(host, "/", s.silent.Cmd.Process.Pid)) + `\b`)
	if !o.named && name.MatchString(mereMentions.ReplaceAllString(o.latest, "")) {
		o.named = true
		s.t.Logf("status names the silent instance after %s", after)
	}

	if overdue := s.open(jobs.Name, s.want[:due]); overdue > 0 && strings.Contains(o.latest, "Healthy") {
		s.t.Errorf("after %s, %d jobs are overdue, and status says:\n%s", after, overdue, o.latest)
	}
}

// awaitNamed keeps sending until status has named the silent instance.
func (s *silentBank) awaitNamed() {
	s.t.Helper()
	for !s.onlooker.named && time.Since(s.since) < takeoverLimit {
		s.step()
	}
	if !s.onlooker.named {
		s.t.Errorf("status has not named the silent instance, process %d:\n%s", s.silent.Cmd.Process.Pid, s.onlooker.latest)
	}
}

// terminate stops the silent instance as Kubernetes does. Its exit status may report what it could not finish.
func (s *silentBank) terminate() {
	s.t.Helper()
	testkit.Must(s.t, s.silent.Signal(syscall.SIGTERM))
	began := time.Now()

	select {
	case <-s.silent.Ended():
		s.t.Logf("the silent instance has ended %s after SIGTERM", time.Since(began).Round(time.Second))
	case <-time.After(stopLimit):
		s.t.Errorf("the silent instance still runs %s after SIGTERM", stopLimit)
		s.silent.Kill()
	}
}
