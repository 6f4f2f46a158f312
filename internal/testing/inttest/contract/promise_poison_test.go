package contract

import (
	"encoding/json"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// wiring is how a Watermill application joins its router to Sekali. All but the last use middleware.Attach.
type wiring int

const (
	withMarkAlone    wiring = iota // each failure is a stored retry
	withPoisonQueue                // Retry repeats a failed job, and then PoisonQueue makes it a dead letter
	withPoisonFilter               // only a permanent error is poisoned; after Retry, any other is a stored retry
	byNewRouter                    // the service creates and runs the router
)

func (w wiring) hasPoisonTopic() bool { return w == withPoisonQueue || w == withPoisonFilter }

const (
	poisonTopic = "poison"
	// retriedInPlace is what an instance prints for each failed try behind a plain PoisonQueue.
	retriedInPlace = "retried in place"
)

// poisonsEachFailure reports whether a job that fails in each try of Retry becomes a dead letter in place of a stored retry.
func (b *bank) poisonsEachFailure() bool { return b.settings.Wiring == withPoisonQueue }

// retries counts the stored retries, and the failed tries behind a plain PoisonQueue.
func (b *bank) retries() int { return b.reported("delayed") + b.reported(retriedInPlace) }

// checkPoisonTopic is checkOnlyFailuresArePoisoned, and also wants a copy of each letter that a plain PoisonQueue has made.
func (b *bank) checkPoisonTopic() {
	b.t.Helper()
	poisoned := b.checkOnlyFailuresArePoisoned()
	if !b.poisonsEachFailure() {
		return
	}

	var missing []string
	for id := range b.rows("SELECT message_key, count(*) FROM sekali_dead_letters GROUP BY message_key") {
		if !poisoned[id] {
			missing = append(missing, id)
		}
	}
	b.none("dead letters without a copy in the poison topic", missing)
}

// checkOnlyFailuresArePoisoned fails the test if the poison topic has a job whose handler would have succeeded. It returns the
// IDs of the poisoned jobs.
func (b *bank) checkOnlyFailuresArePoisoned() map[string]bool {
	b.t.Helper()
	if b.server.poisoned == nil {
		return nil
	}

	poisoned := map[string]bool{}
	var good []string
	for _, msg := range b.server.poisoned(b.t) {
		var j job
		testkit.Must(b.t, json.Unmarshal(msg.Payload, &j))
		poisoned[j.ID] = true

		isEvent := msg.Metadata["topic_poisoned"] != b.settings.Prefix+jobs.Name // its handler never fails
		if isEvent || !b.mayPoison(j) {
			good = append(good, j.ID+" for "+msg.Metadata[wire.PoisonReason])
		}
	}
	b.none("good messages in the poison topic", good)

	return poisoned
}

func (b *bank) mayPoison(j job) bool {
	failsPermanently := j.Permanent || j.Refusal == byLetter || j.Group == misfitAccount
	return failsPermanently || j.broken() && b.poisonsEachFailure()
}

// pausePoisonsNothing pauses the consumer under traffic with failures, and starts a second instance during the pause.
func pausePoisonsNothing(b *bank) {
	promised := b.startForProgress()
	first := b.instances[0]
	hasSeenPause := func() bool { return first.Log.Count("paused by an operator") > 0 }
	consumer := b.queue(jobs.Name)

	b.must(0, "pause", consumer, "--why", "maintenance")
	for !hasSeenPause() { // it looks only when it has a message
		all := withFailures(b.traffic(3, "abc"))
		b.submit(all...)
		b.until("the jobs have run, or wait", func() bool { return b.open(jobs.Name, all) == 0 || hasSeenPause() })
		if len(b.want) > 3000 {
			b.t.Fatal("the instance ignores the pause")
		}
	}

	during := withFailures(b.traffic(12, "abc"))
	b.submit(during...)
	b.start()
	if open := b.open(jobs.Name, during); open != len(during) {
		b.t.Errorf("%d jobs have run during the pause", len(during)-open)
	}

	b.must(0, "resume", consumer, "--why", "it is over")
	b.finish(promised)
}

// stopPoisonsNothing stops the only instance between two tries of a job, and then inside a try that fails.
func stopPoisonsNothing(b *bank) {
	promised := b.startForProgress()

	for _, at := range []point{afterRetry, inSlowJob} {
		all := b.traffic(6, "abc")
		all[0].Fails = maxAttempts - 1
		all[0].Slow = true
		b.stopCaught(b.catch(at, func() { b.submit(all...) }))
		b.start()
		b.awaitAll(jobs.Name, all...)
	}

	b.finish(promised)
}
