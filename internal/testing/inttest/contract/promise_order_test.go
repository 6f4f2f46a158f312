package contract

import (
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// transfers are jobs whose results depend on the jobs of other keys. One key has most of them.
func (b *bank) transfers(n int) []job {
	next := map[string]string{"a": "b", "b": "c", "c": "a"}
	all := b.traffic(n, "aaaabc")
	for i, j := range all {
		if j.Amount < 0 {
			all[i].To = next[j.Group]
		}
	}

	return all
}

func loopWithBacklog(b *bank) {
	b.settings.Concurrency = 1
	b.start()

	b.catch(beforeCommit, func() { b.submit(b.transfers(testkit.Size(12, 120))...) })
	b.release()
	b.finish(queueOrder)
}

func loopWithRestart(b *bank) {
	b.settings.Concurrency = 1
	b.start()

	all := b.transfers(120)
	all[40].Slow = true
	b.stopCaught(b.catch(inSlowJob, func() { b.submit(all...) }))
	b.submit(b.transfers(12)...)

	b.start()
	b.finish(queueOrder)
}

// deployUnderRetries replaces two instances in turn, while jobs run and others wait behind retries.
func (b *bank) deployUnderRetries() {
	round := func() { b.submit(withFailures(b.traffic(30, "abcde"))...) }
	for _, old := range []*instance{b.start(), b.start()} {
		before := b.retries()
		round()
		testkit.Until(b.t, "a job waits for its retry", func() bool { return b.retries() > before })

		b.start()
		round()
		old.stop(round)
	}
}

func laneWithRetries(b *bank) {
	b.deployUnderRetries()
	b.finish(keyOrder)
}

// deposits returns n jobs of one account, which lose an update if two of them run side by side.
func (b *bank) deposits(n int) []job {
	all := make([]job, n)
	for i := range all {
		all[i] = b.job("a", 10)
		all[i].Lingers = true
	}

	return all
}

// doomed makes a job a dead letter at its first run, until the fix.
func doomed(j job) job {
	j.Fails = maxAttempts
	j.Permanent = true

	return j
}

// leaveLetters sends 20 deposits, of which every second becomes a dead letter, and then fixes the cause.
func (b *bank) leaveLetters() (letters []job) {
	for pair := range slices.Chunk(b.deposits(20), 2) {
		letter := doomed(pair[0])
		letters = append(letters, letter)
		b.offer(letter)
		b.submit(pair[1])
	}
	b.awaitAll(jobs.Name, b.want...)
	b.awaitLetters(len(letters))

	b.fix()
	b.want = append(b.want, letters...)

	return letters
}

func laneWithRedrive(b *bank) {
	b.settings.PassDeadLetters = true // otherwise a key has one letter at a time
	b.start()
	b.start()

	b.leaveLetters()
	b.redrive()
	b.finish(keyOrder)
}

// busyLaneWithRedrive redrives the letters of a key that keeps getting jobs.
func busyLaneWithRedrive(b *bank) {
	b.settings.PassDeadLetters = true
	b.start()
	letters := b.leaveLetters()

	redrive := b.command(b.redriveArgs()...)
	redrive.Stderr = b.t.Output()
	testkit.Must(b.t, redrive.Start())

	var running []job
	testkit.Until(b.t, "the letters have taken effect", func() bool {
		if b.open(jobs.Name, running) < 5 {
			running = b.deposits(10)
			b.submit(running...)
		}
		return b.open(jobs.Name, letters) == 0
	})
	testkit.Must(b.t, redrive.Wait())

	b.finish(func(j job) string { return strconv.FormatBool(j.broken()) }) // the letters have a line of their own
}

func busyLaneWithRedriveOnTwo(b *bank) {
	b.settings.PassDeadLetters = true
	b.start()
	busyLaneWithRedrive(b)
}

// numberedLane has the order that every path can keep. It also waits for a dead letter.
func numberedLane(b *bank) {
	b.settings.Numbered = true
	b.deployUnderRetries()

	b.submit(doomed(b.job("a", 100)))
	b.submit(b.traffic(10, "ab")...)
	b.awaitLetters(1)

	b.fix()
	b.redrive()
	b.finish(keyOrder)
}
