//go:build cluster

package failover

import (
	"flag"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	plainProducer = "plain producer"
	plainWriter   = "plain writer"

	// silentStall is the longest stall during which Ready may return nil.
	silentStall = 15 * time.Second
)

var rounds = flag.Int("rounds", 1, "how often each fault is applied")

type fault struct {
	Name   string
	Inject func()
	Heal   func() // optional; runs after the service has recovered
	// Within is the target for stalls. The test fails if it is missed by more than the plain client's stall, which is
	// the share of the servers and of a busy machine.
	Within time.Duration
	// FromEnd counts stalls from the return of Inject, such as a promotion, and not from its call.
	FromEnd bool
	// Except lists the instances that cannot work until Heal.
	Except []int
}

// stalls are the longest times without progress. Handlers is the worst of all instances and queues, Relay of all topics.
type stalls struct{ Handlers, Relay, Plain time.Duration }

// signals lists what makes progress all the time in a healthy service.
func (w *world) signals(except []int) []string {
	all := []string{
		plainProducer, plainWriter, "relay to " + book.Name, "relay to " + booked.Name,
		"handler of " + paid.Name, "handler of " + book.Name, "handler of " + booked.Name,
	}
	for i := range w.Instances {
		if !slices.Contains(except, i) {
			all = append(all, of("handlers", i))
		}
	}

	return all
}

// apply injects a fault once, waits for the service to recover, and reports the stalls.
func (w *world) apply(f fault) (s stalls) {
	w.t.Helper()
	began := time.Now()
	f.Inject()
	from := began
	if f.FromEnd {
		from = time.Now()
	}

	// Twice, because work that was in flight can look like a recovery.
	signals := w.signals(f.Except)
	w.await(time.Now().Add(2*time.Second), signals...)
	w.await(time.Now().Add(2*time.Second), signals...)

	for _, signal := range signals {
		longest := &s.Handlers
		if strings.HasPrefix(signal, "plain") {
			longest = &s.Plain
		} else if strings.HasPrefix(signal, "relay") {
			longest = &s.Relay
		}

		last := began
		for _, e := range w.since(began, signal) {
			*longest = max(*longest, min(e.at.Sub(last), e.at.Sub(from)))
			if longest != &s.Plain && e.at.Sub(last) > silentStall {
				w.checkUnready(signal, last, e.at)
			}
			last = e.at
		}
	}

	w.t.Logf("%s: handlers %.1f s, relay %.1f s, plain client %.1f s (target %s)",
		f.Name, s.Handlers.Seconds(), s.Relay.Seconds(), s.Plain.Seconds(), f.Within)
	if max(s.Handlers, s.Relay) > f.Within+s.Plain {
		w.t.Errorf("%s: the service stalled for too long", f.Name)
	}

	if f.Heal != nil {
		f.Heal()
	}
	w.await(time.Now(), w.signals(nil)...)
	for i := range w.Instances {
		w.await(time.Now(), of("ready", i))
	}

	return s
}

// checkUnready wants an error of Ready from the instance that stalled, or from any if they share the work.
func (w *world) checkUnready(signal string, from, to time.Time) {
	w.t.Helper()
	unready := "unready"
	if instance, ok := strings.CutPrefix(signal, "handlers"); ok {
		unready += instance
	}

	if events := w.since(from, unready); len(events) > 0 && events[0].at.Before(to) {
		w.t.Logf("%s: after %.1f s, Ready said %s", signal, events[0].at.Sub(from).Seconds(), events[0].text)
	} else {
		w.t.Errorf("%s stalled for %.1f s, but Ready returned nil", signal, to.Sub(from).Seconds())
	}
}

func TestAKnownStallIsMeasured(t *testing.T) {
	db, broker := testkit.NewPostgresDatabase(t), testkit.NewVirtualHost(t)
	w := start(t, setup{Brokers: []string{broker}, Databases: []string{db}, Instances: []instance{
		{Driver: "pgxpool", Database: db, Broker: broker}, {Driver: "postgres", Database: db, Broker: broker},
	}})

	s := w.apply(fault{Name: "an instance frozen for 3 s", Within: time.Minute, Inject: func() {
		w.processes[0].freeze()
		pause(t.Context(), 3*time.Second)
		w.processes[0].thaw()
	}})
	if s.Handlers < 2*time.Second {
		t.Errorf("measured only %s", s.Handlers)
	}

	w.finish()
}
