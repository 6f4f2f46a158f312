package contract

import "github.com/sekali-mq/sekali/internal/testing/testkit"

// withFailures makes every seventh job fail once or twice.
func withFailures(all []job) []job {
	for i := 1; i < len(all); i += 7 {
		all[i].Fails = 1 + i/7%(maxAttempts-1)
	}

	return all
}

func copiesAndFailures(b *bank) {
	b.settings.Locks = true
	b.start()

	all := withFailures(b.traffic(8, "ab"))
	b.submit(all...)
	b.offer(all...) // these copies meet a run or a retry
	b.awaitAll(jobs.Name, all...)

	b.resend(all...)
	b.finish(anyOrder)
}

// resend sends copies of jobs that have taken effect, and waits until as many duplicates were skipped.
func (b *bank) resend(all ...job) {
	b.t.Helper()
	duplicate := "outcome duplicate " + b.queue(jobs.Name) + "\n"
	handled := func() int { return b.reported(duplicate) + b.count("effects WHERE handler = $1", jobs.Name) }

	before := handled()
	b.offer(all...)
	testkit.Until(b.t, "the copies are handled", func() bool { return handled() >= before+len(all) })
}

func killsAndDeploys(b *bank) {
	b.settings.Locks = true
	b.start()
	b.start()

	round := func() {
		all := withFailures(b.traffic(20, "abcde"))
		b.submit(all...)
		b.offer(all[:10]...)
	}
	for _, at := range []point{beforeCommit, afterCommit, afterRetry, afterRelay} {
		b.catch(at, round).Kill()
		b.release()
		b.start()
	}
	b.stopCaught(b.catch(beforeCommit, round))
	b.start()

	b.awaitAll(done.Name, b.want...)
	b.resend(b.want...)
	b.finish(anyOrder)
}
