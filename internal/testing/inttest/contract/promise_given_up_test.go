package contract

import "time"

// unsettled returns a payment that is pending until it is given up.
func (b *bank) unsettled(account string) job {
	j := b.job(account, 100)
	j.After = "the settlement"
	j.Poll = time.Hour

	return j
}

// hopeless returns a job for each way to fail for good, in the accounts a, b and c.
func (b *bank) hopeless() []job {
	failing := b.job("c", 100)
	failing.Fails = maxAttempts

	return []job{b.unsettled("a"), doomed(b.job("b", 100)), failing}
}

// submitInVain sends jobs whose failure handler must take effect.
func (b *bank) submitInVain(all ...job) {
	b.t.Helper()
	for _, j := range all {
		b.want = append(b.want, cancellation(j))
	}
	b.offer(all...)
}

// cancellationsWithCopies sends copies during the retries, after the cancellation, and when the handler would succeed.
func cancellationsWithCopies(b *bank) {
	b.settings.GivesUpAt = maxAttempts
	promised := b.relyOnLanes()
	b.start()
	b.start()

	b.submit(b.traffic(3, "abc")...)
	hopeless := b.hopeless()
	b.submitInVain(hopeless...)
	b.offer(hopeless...)
	b.submit(b.traffic(4, "bc")...) // these wait for the cancellations; a job of the account a would pass the payment
	b.awaitAll(jobs.Name, b.want...)
	b.until("no message is stored", func() bool { return b.count("sekali_queued") == 0 })
	b.resend(hopeless...)

	b.fix()
	settlement := b.job("s", 10)
	settlement.ID = hopeless[0].After
	b.submit(settlement)
	b.awaitAll(jobs.Name, settlement)
	b.resend(hopeless...)

	b.finishWithoutLetters(promised)
}

// cancellationsWithKills kills an instance before, in and after the failure handler. The sweep strikes each of its requests.
func cancellationsWithKills(b *bank) {
	b.settings.GivesUpAt = maxAttempts
	promised := b.relyOnLanes()
	b.start()
	b.start()

	var sent []job
	for _, at := range []point{whileEarly, inSlowJob, afterCommit, afterRelay} {
		hopeless := b.hopeless()
		sent = append(sent, hopeless...)
		b.replace(b.catch(at, func() { b.submitInVain(hopeless...) }))
		b.awaitAll(jobs.Name, b.want...)

		b.submit(b.traffic(3, "abc")...)
		b.awaitAll(done.Name, b.want...)
	}

	b.resend(sent...)
	b.finishWithoutLetters(promised)
}
