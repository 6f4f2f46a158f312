package contract

import (
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// lastingFault is how long a fault that lasts strikes each repetition of its request.
const lastingFault = 2 * time.Second

// saboteur numbers the requests of one run, and strikes its target with its fault. The zero value strikes nothing.
type saboteur struct {
	target step
	fault  fault
	prefix string // of the run's topics, which is left out of its steps

	mu       sync.Mutex
	armed    bool
	seen     []step
	struckAt time.Time
	cutting  int // faults that have not yet cut their connection
	killed   *process.Process
}

// network is the way of one sender to the database and the broker.
type network struct {
	database, broker string // their URLs

	// The saboteur's lock guards the sender and its process.
	sender  string
	process *process.Process
}

// newNetwork puts proxies before two servers.
func (s *saboteur) newNetwork(t *testing.T, database, broker string) *network {
	n := &network{}
	through := func(server string, protocol faultproxy.Protocol) string {
		u, err := url.Parse(server)
		testkit.Must(t, err)
		decide := func(r faultproxy.Request) faultproxy.Decision { return s.decide(n, r) }
		u.Host = faultproxy.NewIntercepting(t, u.Host, protocol, decide).Addr()

		return u.String()
	}
	n.database = through(database, faultproxy.Postgres)
	n.broker = through(broker, faultproxy.AMQP)

	return n
}

// attach starts the network's next process. The lock holds its requests back until the saboteur knows which process to kill.
func (s *saboteur) attach(n *network, sender string, start func() *process.Process) *process.Process {
	s.mu.Lock()
	defer s.mu.Unlock()
	n.sender = sender
	n.process = start()

	return n.process
}

func (s *saboteur) decide(n *network, r faultproxy.Request) faultproxy.Decision {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.armed {
		return faultproxy.Decision{}
	}

	at := s.number(n.sender, r)
	if at == s.target {
		s.struckAt = time.Now()
	} else if !s.stillFails(at) {
		return faultproxy.Decision{}
	}
	if s.fault.fate == faultproxy.Refused { // it cuts nothing
		return faultproxy.Decision{Fate: faultproxy.Refused}
	}

	if s.fault.kills {
		s.killed = n.process
	}
	victim := s.killed
	s.cutting++

	return faultproxy.Decision{Fate: s.fault.fate, BeforeCut: func() {
		if victim != nil {
			victim.Kill()
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.cutting--
	}}
}

// number records a request as the next step.
func (s *saboteur) number(sender string, r faultproxy.Request) step {
	r.Name = strings.ReplaceAll(r.Name, s.prefix, "")
	r.Text = strings.ReplaceAll(r.Text, s.prefix, "")

	at := step{Request: r, sender: sender, nth: 1}
	for _, earlier := range s.seen {
		if earlier.sender == sender && earlier.Request == r {
			at.nth++
		}
	}
	s.seen = append(s.seen, at)

	return at
}

// stillFails reports whether a step repeats the target while a lasting fault is in force.
func (s *saboteur) stillFails(at step) bool {
	repeats := at.sender == s.target.sender && at.Request == s.target.Request
	return repeats && s.fault.lasts && time.Since(s.struckAt) < lastingFault
}

func (s *saboteur) arm() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.armed = true
}

// disarm lets all further requests pass. It reports whether the fault is over, which a late request is not at once.
func (s *saboteur) disarm() (over bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.armed = false

	return s.cutting == 0
}

func (s *saboteur) hasStruck() bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	return !s.struckAt.IsZero()
}

func (s *saboteur) hasKilled(p *process.Process) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.killed == p
}

func (s *saboteur) seenSteps() []step {
	s.mu.Lock()
	defer s.mu.Unlock()

	return slices.Clone(s.seen)
}
