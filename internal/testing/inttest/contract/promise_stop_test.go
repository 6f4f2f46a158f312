package contract

import (
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// refuseBesideBacklog has a withdrawal refused, and then gives its account the funds, so that a second run would succeed.
// It stops the service while another key has a backlog, which is older than the withdrawal if the broker allows that.
func (b *bank) refuseBesideBacklog(how refusal, awaitRefusal func()) {
	in := b.start()

	holdBacklog := func() {
		backlog := make([]job, 12)
		for i := range backlog {
			backlog[i] = b.job("a", 0)
			backlog[i].Lingers = true
		}
		backlog[0].Slow = true
		b.catch(inSlowJob, func() { b.submit(backlog...) })
	}
	refuse := func() {
		withdrawal := b.job("b", -70)
		withdrawal.Refusal = how
		b.offer(withdrawal)
		awaitRefusal()

		deposit := b.job("b", 100)
		b.submit(deposit)
		b.awaitAll(jobs.Name, deposit)
	}

	if b.server.stalls {
		refuse()
		holdBacklog()
	} else {
		holdBacklog()
		refuse()
	}
	b.stopCaught(in)
}

func skipStaysSettled(b *bank) {
	b.refuseBesideBacklog(bySkip, func() {
		testkit.Until(b.t, "the withdrawal is skipped", func() bool { return b.reported("skipped") > 0 })
	})

	b.start()
	b.finish(anyOrder)
}

func discardStaysSettled(b *bank) {
	cliPath(b.t) // a trapped transaction cannot wait for the compiler
	b.refuseBesideBacklog(byLetter, func() {
		b.awaitLetters(1)
		b.must(0, "dlq", "discard", "--queue", b.queue(jobs.Name), "--why", "no funds", "--yes")
	})

	b.start()
	b.finish(anyOrder)
}

// eventOfTask runs a program that starts the service, publishes an event, and stops at once.
func eventOfTask(b *bank) {
	if b.server.withBinding != nil { // only a consumer binds its queue
		b.start()
		b.stopAll()
	}

	var events []job
	for range 3 { // the relay may be quicker than one stop
		event := b.job("a", 0)
		events = append(events, event)
		b.settings.Task = &event
		b.spawn().AwaitSuccess(b.t)
		b.checkOutboxIsEmpty()
	}

	b.settings.Task = nil
	b.start()
	b.awaitAll(done.Name, events...)
	b.stopAll()
	b.checkOnce(map[string][]job{done.Name: events})
}

// eventOfLastHandler lets a handler commit during the shutdown of the only instance.
func eventOfLastHandler(b *bank) {
	b.start()

	deposit := b.job("a", 10)
	b.stopCaught(b.catch(beforeCommit, func() { b.submit(deposit) }))
	b.checkOnce(map[string][]job{jobs.Name: {deposit}})
	b.checkOutboxIsEmpty()

	b.start()
	b.finish(anyOrder)
}

// eventBehindBusyRelay commits an event while the relay is busy with an earlier one, which outlasts the consumers.
func eventBehindBusyRelay(b *bank) {
	b.start()
	in := b.catch(afterRelay, func() { b.submit(b.job("a", 10)) })
	b.submit(b.job("a", 10))
	b.awaitAll(jobs.Name, b.want...)

	in.stop(func() {
		// The end of the consumers gives no signal. Only an instance that abandons its relay ends meanwhile.
		testkit.Poll(2*time.Second, func() bool { return !in.Alive() })
		b.release()
	})
	b.checkOutboxIsEmpty()

	b.start()
	b.finish(anyOrder)
}

func (b *bank) checkOutboxIsEmpty() {
	b.t.Helper()
	if n := b.count("sekali_outbox"); n > 0 {
		b.t.Fatalf("the last instance has stopped without an error, and left %d unsent in the outbox", n)
	}
}
