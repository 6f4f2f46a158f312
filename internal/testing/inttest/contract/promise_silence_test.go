package contract

import (
	"net/url"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	// takeoverLimit is how long after the fault the other instance must have all the work.
	takeoverLimit = 2 * time.Minute
	// longSilence outlasts the default Deadline. It is the length of the fault where no instance takes over.
	longSilence = 90 * time.Second

	// In each silenceStep, the producer sends one job to each account. One worker handles that even while all silent
	// scenarios share two processors. The jobs of the last openSteps may still be on their way.
	silenceStep     = time.Second
	silenceAccounts = "abc"
	openSteps       = 3
)

// outcome is what a path promises while one of its instances is silent.
type outcome int

const (
	untested   outcome = iota
	rightBooks         // the silent instance may keep its messages until the network heals
	takeover           // the other instance also gets all the work within takeoverLimit
)

// silence is a fault of the network in front of one of two instances: nothing passes, and no connection is reset.
type silence struct {
	database, broker bool
	// concurrent replaces the README's settings by several workers and a limited pool, which hanging statements fill.
	concurrent bool
}

// play runs in real time.
func (f silence) play(b *bank) {
	if f.broker && b.server.admin != nil {
		b.t.Skip("a Kafka client connects to the addresses that the cluster advertises, so it would bypass the proxy")
	}
	b.settings.README = !f.concurrent

	cliPath(b.t) // its build must not count as a part of the silence

	s := f.begin(b)
	s.onlooker = new(onlooker)
	if b.inSilence == takeover {
		s.awaitTakeover(takeoverLimit)
	} else {
		for time.Since(s.since) < longSilence {
			s.step()
		}
	}
	s.awaitNamed()

	if !f.concurrent { // that instance lives on, and finishes the runs that it has begun
		s.terminate()
	}
	s.end()
}

// progressInShortSilence is a silent database with shortened timers. The Deadline is the longer one, as by default, so
// the instance must leave while its statement hangs.
func progressInShortSilence(b *bank) {
	b.settings.Concurrency = 1
	b.settings.MaxAttempts = 1000 // a busy machine can pass this Deadline
	b.settings.LeaveAfter = 2 * time.Second
	b.settings.Deadline = 5 * time.Second

	s := silence{database: true}.begin(b)
	s.awaitTakeover(takeoverLimit)
	s.end()
}

// silentBank is a bank during a silence.
type silentBank struct {
	*bank

	silent   *instance
	proxies  []*faultproxy.Proxy
	promised sequence
	since    time.Time
	pace     *time.Ticker
	onlooker *onlooker // nil unless an operator watches
}

// begin starts two instances, and cuts the first one off inside a transaction, which has a claim and an account's lock.
func (f silence) begin(b *bank) *silentBank {
	s := &silentBank{bank: b}
	direct := b.settings
	if f.database {
		host := b.settings.Store.dialect().host.FindStringSubmatch(b.database)[1]
		b.settings.Database = s.throughProxy(b.database, host)
	}
	if f.broker {
		address, err := url.Parse(b.settings.Address)
		testkit.Must(b.t, err)
		b.settings.Address = s.throughProxy(b.settings.Address, address.Host)
	}
	s.promised = b.startForProgress()
	s.silent = b.instances[0]

	// The first instance is the active consumer and the relay before the second one starts.
	b.submit(b.traffic(stepJobs, silenceAccounts)...)
	b.awaitAll(done.Name, b.want...)
	b.settings.Database = direct.Database
	b.settings.Address = direct.Address
	b.start()

	s.pace = time.NewTicker(silenceStep)
	b.t.Cleanup(s.pace.Stop)
	s.silent.trap(beforeCommit)
	b.until("the first instance is inside a transaction", func() bool {
		s.step()
		return s.silent.Out.Count("trapped") > 0
	})

	for _, proxy := range s.proxies {
		proxy.BlackHole()
	}
	s.since = time.Now()
	s.silent.trap(nowhere)

	return s
}

// throughProxy returns an address in which a new proxy replaces the host.
func (s *silentBank) throughProxy(address, host string) string {
	proxy := faultproxy.New(s.t, host)
	s.proxies = append(s.proxies, proxy)

	return strings.Replace(address, host, proxy.Addr(), 1)
}

// step sends the next jobs.
func (s *silentBank) step() {
	<-s.pace.C
	s.submit(s.traffic(len(silenceAccounts), silenceAccounts)...)
	if s.onlooker != nil {
		s.look()
	}
}

// awaitTakeover keeps sending until only the latest jobs are open, and the events of all others have been handled.
func (s *silentBank) awaitTakeover(limit time.Duration) {
	s.t.Helper()
	for range openSteps + 2 { // so that the jobs that are due include some from after the fault
		s.step()
	}

	for {
		due := s.want[:len(s.want)-openSteps*len(silenceAccounts)]
		open := s.open(done.Name, due)
		after := time.Since(s.since).Round(time.Second)
		if after > limit {
			s.t.Fatalf("after %s, %d of %d jobs have not taken effect, and %d have no handled event",
				after, s.open(jobs.Name, due), len(due), open)
		}
		if open == 0 {
			s.t.Logf("the other instance has all the work after %s", after)
			return
		}
		s.step()
	}
}

// end heals the network, which delivers all that the silent instance has sent meanwhile, and checks the books.
func (s *silentBank) end() {
	s.t.Helper()
	for _, proxy := range s.proxies {
		proxy.Heal()
	}
	s.step()

	s.finish(s.promised)
}
