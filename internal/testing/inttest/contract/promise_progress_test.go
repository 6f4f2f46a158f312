package contract

import (
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	// In one step, the producer sends jobs to the keys under test, and waits for more jobs of a reference key. So the keys
	// get half of what one lane of this consumer handles on this machine.
	stepJobs, stepReference = 6, 12
	// shortestStep keeps a fast machine from using up its steps while the service waits for a timer.
	shortestStep = 200 * time.Millisecond
	// stepsToShrink is how many steps may pass without a new low of the backlog.
	stepsToShrink = 50
	// levelSteps in a row must leave at most the jobs of the last step.
	levelSteps = 3
)

// catchUp keeps sending to accounts until they have no backlog. It judges by counts: once the backlog moves, it must shrink.
func (b *bank) catchUp(accounts string) {
	b.t.Helper()
	pace := time.NewTicker(shortestStep)
	defer pace.Stop()
	step := func() (backlog int) {
		<-pace.C
		b.submit(b.traffic(stepJobs, accounts)...)
		reference := b.traffic(stepReference, "r")
		b.submit(reference...)
		b.awaitAll(jobs.Name, reference...)

		return b.open(jobs.Name, b.want)
	}

	var lowest int
	testkit.Until(b.t, "the oldest job takes effect", func() bool {
		lowest = step()
		return b.open(jobs.Name, b.want[:1]) == 0
	})

	var level, sinceLowest int
	for level < levelSteps {
		backlog := step()
		level++
		if backlog > stepJobs {
			level = 0
		}

		sinceLowest++
		if backlog < lowest {
			lowest = backlog
			sinceLowest = 0
		}
		if level == 0 && sinceLowest >= stepsToShrink {
			b.t.Fatalf("the backlog went from %d to %d jobs, while another key handled %d",
				lowest, backlog, sinceLowest*stepReference)
		}
	}
}

// startForProgress starts an instance whose repository relies on lanes if the transport has them, and returns their order.
func (b *bank) startForProgress() sequence {
	promised := b.relyOnLanes()
	b.start()

	return promised
}

func progressAfterFailure(b *bank) {
	promised := b.startForProgress()

	all := b.traffic(100, "a")
	all[0].Fails = 1
	b.submit(all...)

	b.catchUp("a")
	b.finish(promised)
}

// progressAfterBadMessages sends enough of them to open the circuit breaker. A success on the reference key would close
// it, so until the first good job has run, the producer sends one for each failure instead.
func progressAfterBadMessages(b *bank) {
	const bad, opensBreaker = 30, 20
	b.settings.PassDeadLetters = true // the bad and the good jobs share three accounts
	promised := b.startForProgress()

	burst := b.traffic(bad, "abc")
	for i := range burst {
		burst[i] = doomed(burst[i])
	}
	b.offer(burst...)
	testkit.Until(b.t, "the first letters", func() bool { return b.reported("dead letter") >= opensBreaker })
	testkit.Until(b.t, "the circuit breaker opens", func() bool { return b.reported("paused") > 0 })

	b.submit(b.traffic(bad, "abc")...)
	for b.count("effects") == 0 {
		failures := b.failures()
		if failures > 2*bad {
			b.t.Fatalf("%d bad messages have failed %d times, and none of %d good ones has run", bad, failures, len(b.want))
		}
		testkit.Until(b.t, "another run", func() bool { return b.failures() > failures || b.count("effects") > 0 })
		b.submit(b.traffic(3, "abc")...)
	}

	b.catchUp("abc")
	b.awaitLetters(bad)
	b.finish(promised)
}

func (b *bank) failures() int { return b.reported("delayed") + b.reported("dead letter") }

// progressAfterHandlerOutage fails every run for a while, as if the handler needed a service that is unavailable.
func progressAfterHandlerOutage(b *bank) {
	if b.poisonsEachFailure() {
		progressAfterPoisonedOutage(b)
		return
	}

	b.settings.MaxAttempts = 1000
	promised := b.startForProgress()

	for range 5 {
		all := b.traffic(18, "abc")
		for i := range all {
			all[i].Fails = maxAttempts
		}
		failures := b.failures()
		b.submit(all...)
		testkit.Until(b.t, "further failures", func() bool { return b.failures() >= failures+3 })
	}

	b.fix()
	b.catchUp("abc")
	b.finish(promised)
}

// progressAfterPoisonedOutage is that outage behind a plain PoisonQueue, which makes a dead letter of each job that runs. The
// letters hold their lanes, or else open the circuit breaker, so most jobs wait. The letters need a redrive.
func progressAfterPoisonedOutage(b *bank) {
	const accounts = "abc"
	promised := b.startForProgress()

	all := b.traffic(90, accounts)
	for i := range all {
		all[i].Fails = maxAttempts
	}
	b.submit(all...)
	b.awaitLetters(len(accounts))
	if !b.server.lanes {
		b.until("the circuit breaker opens", func() bool { return b.reported("paused") > 0 })
	}

	b.fix()
	if !b.server.lanes {
		b.until("each job has an effect or a letter", func() bool { return b.open(jobs.Name, all) == b.count("sekali_dead_letters") })
	}
	if n := b.count("sekali_dead_letters"); n > len(all)/2 {
		b.t.Errorf("the outage has poisoned %d of %d jobs", n, len(all))
	}

	b.redrive()
	b.catchUp(accounts)
	b.finish(promised)
}

// proxyDatabase puts a proxy between the database and the instances that start later.
func (b *bank) proxyDatabase() *faultproxy.Proxy {
	host := b.settings.Store.dialect().host.FindStringSubmatch(b.database)[1]
	proxy := faultproxy.New(b.t, host)
	b.settings.Database = strings.Replace(b.database, host, proxy.Addr(), 1)

	return proxy
}

func progressAfterDatabaseOutage(b *bank) {
	proxy := b.proxyDatabase()
	promised := b.startForProgress()

	in := b.catch(beforeCommit, func() { b.submit(b.traffic(30, "abc")...) })
	proxy.Down()
	b.release()
	in.Until(in.t, "the circuit breaker opens", func() bool { return b.reported("paused") > 0 })
	b.submit(b.traffic(60, "abc")...)

	proxy.Up()
	b.catchUp("abc")
	b.finish(promised)
}
