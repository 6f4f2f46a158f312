package contract

import (
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// awaitStatus waits until sekali status accounts for each job without an effect, as waiting or as one of so many retries.
func (b *bank) awaitStatus(retries int) {
	b.t.Helper()
	cliPath(b.t)

	var shown row
	var waiting int
	truthful := testkit.Poll(time.Minute, func() bool {
		shown, _ = b.status(jobs.Name)
		waiting = b.open(jobs.Name, b.want) - retries
		if b.server.uncountable {
			return shown.admitsUncounted(b.count("sekali_queued")-retries) && shown.retrying == strconv.Itoa(retries)
		}
		uncounted := b.server.flags == nil && shown.waiting == "?" && (waiting == 0 || b.server.unknownToCLI)

		return (shown.waiting == strconv.Itoa(waiting) || uncounted) && shown.retrying == strconv.Itoa(retries)
	})
	if !truthful {
		b.t.Fatalf("want %d waiting and %d retrying:\n%s", waiting, retries, shown.text)
	}
}

// admitsUncounted reports whether status counts the stored messages, and says that it cannot count the others.
func (r row) admitsUncounted(stored int) bool {
	want := "n/a"
	if stored > 0 {
		want = strconv.Itoa(stored) + "+"
	}

	return r.waiting == want && strings.Contains(r.text, "Not counted:") && !strings.Contains(r.text, "Healthy")
}

func statusSeesBacklog(b *bank) {
	b.settings.Locks = true
	b.start()
	b.submit(b.traffic(3, "abc")...)
	b.finish(anyOrder)

	b.submit(b.traffic(40, "abc")...)
	b.awaitStatus(0)
	if b.server.sampled {
		b.awaitSample(40)
	}

	b.start()
	b.finish(anyOrder)
	b.awaitStatus(0)
}

// awaitSample wants the exact backlog from an instance whose consumer is paused.
func (b *bank) awaitSample(waiting int) {
	b.t.Helper()
	consumer := b.settings.Prefix + jobs.Name
	b.must(0, "pause", consumer, "--why", "to count")
	b.start()

	var shown row
	counted := testkit.Poll(time.Minute, func() bool {
		shown, _ = b.status(jobs.Name)
		return shown.waiting == strconv.Itoa(waiting) && !strings.Contains(shown.text, "Not counted:")
	})
	if !counted || strings.Contains(shown.text, "The broker was not asked") {
		b.t.Fatalf("want %d waiting, and no advice to name the broker:\n%s", waiting, shown.text)
	}

	b.must(0, "resume", consumer, "--why", "it is counted")
}

// statusSeesBlockedKey fails the first job of a key. With lanes, the others leave the broker and wait in the database.
func statusSeesBlockedKey(b *bank) {
	b.settings.Delay = time.Hour
	b.start()

	all := b.traffic(40, "a")
	all[0].Fails = 1
	all[0].Postponed = b.settings.Bare || b.poisonsEachFailure() // Delay would not apply
	b.submit(all...)
	if b.server.lanes {
		testkit.Until(b.t, "the lane is stored", func() bool { return b.count("sekali_queued") == len(all) })
	} else {
		b.awaitAll(jobs.Name, all[1:]...)
	}

	b.stopAll() // so the broker has all acknowledgements
	b.awaitStatus(1)
}

func letterIsRedrivenOnce(b *bank) {
	b.start()

	deposit := b.job("a", 10)
	deposit.Fails = maxAttempts
	deposit.Permanent = b.settings.Bare && !b.poisonsEachFailure() // the default attempts take hours
	b.submit(deposit)
	b.awaitLetters(1)
	if shown, status := b.status(jobs.Name); status != 3 || strings.TrimSuffix(shown.dead, "+") != "1" {
		b.t.Errorf("sekali status exits with status %d for one dead letter:\n%s", status, shown.text)
	}

	b.fix()
	b.redrive()
	b.awaitAll(jobs.Name, deposit)
	b.redrive()
	if b.server.lanes { // a copy behind the letter's hold is dropped with the hold, and never reaches the claim
		testkit.Until(b.t, "the lane is open", func() bool { return b.count("sekali_queued") == 0 })
	}
	b.resend(deposit)
	b.finish(anyOrder)
}
