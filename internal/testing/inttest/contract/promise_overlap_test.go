package contract

import "slices"

// overlapping plays a scenario of the promise "once" with several handlers for a job, and then checks the further handlers.
func overlapping(play func(*bank)) func(*bank) {
	return func(b *bank) {
		b.settings.Release = newRelease
		b.settings.Overlaps = true
		b.settings.Locks = true

		first := b.start()
		b.submit(b.mixedTraffic()...) // the scenario sends only payments
		b.awaitAll(done.Name, b.want...)
		first.stop(func() {})
		play(b)

		if !pathNamed(b.settings.Path).hasExchange() { // an event group has no patterns, and none of its handlers may skip
			b.checkExactly(audits.Name, b.wanted(func(j job) bool { return j.Type == paymentType }))
			return
		}
		b.checkExactly(audits.Name, b.want)
		b.checkExactly(credits.Name, b.wanted(func(j job) bool { return j.Amount > 0 }))
	}
}

// overlappingWithoutLane lets the copies of a job run side by side on two instances.
func overlappingWithoutLane(b *bank) {
	b.settings.WithoutLane = true
	overlapping(killsAndDeploys)(b)
}

// wanted returns some of the jobs that must take effect.
func (b *bank) wanted(is func(job) bool) []job {
	return slices.DeleteFunc(slices.Clone(b.want), func(j job) bool { return !is(j) })
}
