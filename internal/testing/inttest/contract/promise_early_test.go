package contract

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// patientAttempts let a job be pending for more than an hour.
const patientAttempts = 20_000

// after makes a job early until its predecessor has taken effect. In a lane, it waits for so long that only a commit wakes it.
func (b *bank) after(predecessor, j job) job {
	j.After = predecessor.ID
	j.Poll = time.Second
	if b.server.lanes {
		j.Poll = time.Hour
	}

	return j
}

// eventsOfOrder returns the jobs of a new account. Two are never early, and two wait for the same predecessor.
func (b *bank) eventsOfOrder(order string) []job {
	placed := b.job(order+"-", 50)
	paid := b.after(placed, b.job(order+"-", -30))
	shipped := b.after(paid, b.job(order+"-", 25))
	delivered := b.after(shipped, b.job(order+"-", -40))
	invoiced := b.after(placed, b.job(order+"-", -35))
	noted := b.job(order+"-", 10)

	return []job{placed, paid, shipped, delivered, invoiced, noted}
}

// inTurn is the model of a lane with early jobs: after each commit, the oldest job that is no longer early runs. Copies and jobs
// that stay early have no effect.
func inTurn(arrivals []job) (committed []job) {
	var pending []job
	hasCommitted := map[string]bool{"": true}
	isReady := func(j job) bool { return hasCommitted[j.After] }

	for _, arrival := range arrivals {
		pending = append(pending, arrival)
		for i := slices.IndexFunc(pending, isReady); i >= 0; i = slices.IndexFunc(pending, isReady) {
			if j := pending[i]; !hasCommitted[j.ID] {
				hasCommitted[j.ID] = true
				committed = append(committed, j)
			}
			pending = slices.Delete(pending, i, i+1)
		}
	}

	return committed
}

// relyOnLanes gives the repository locks only if the transport has no lanes, and returns the order that the path promises.
func (b *bank) relyOnLanes() sequence {
	b.settings.Locks = !b.server.lanes
	if b.server.lanes {
		return keyOrder
	}

	return anyOrder
}

// finishWithoutLetters is finish for jobs whose copies may still be stored. None may stay, become a letter, or leave an event.
func (b *bank) finishWithoutLetters(promised sequence) {
	b.t.Helper()
	b.awaitAll(jobs.Name, b.want...)
	b.until("no message is stored", func() bool { return b.count("sekali_queued") == 0 })

	b.finish(promised)
	b.checkExactly(done.Name, b.want)
	b.checkNoLetters()
}

func (r *rig) checkNoLetters() {
	r.t.Helper()
	for text, n := range r.rows("SELECT error_text, count(*) FROM sekali_dead_letters GROUP BY error_text") {
		r.t.Errorf("%d dead letters: %s", n, text)
	}
}

// ordersInDrawnOrder sends the events of many orders and some copies in an order that the flag -seed draws. Meanwhile, one of
// two instances is killed at each point, and then one is stopped.
func ordersInDrawnOrder(b *bank) {
	b.settings.MaxAttempts = patientAttempts
	promised := b.relyOnLanes()
	b.start()
	b.start()

	random := rand.New(rand.NewPCG(*firstSeed, 0))
	var arrivals []job
	for order := range testkit.Size(12, 200) {
		events := b.eventsOfOrder(fmt.Sprint("o", order))
		arrivals = append(arrivals, events...)
		arrivals = append(arrivals, events[random.IntN(len(events))], events[random.IntN(len(events))])
	}
	random.Shuffle(len(arrivals), func(i, j int) { arrivals[i], arrivals[j] = arrivals[j], arrivals[i] })
	b.want = inTurn(arrivals)

	kills := testkit.Size([]point{whileEarly, afterWait}, []point{whileEarly, beforeCommit, afterCommit, afterWait, afterRelay})
	rounds := slices.Collect(slices.Chunk(arrivals, len(arrivals)/(len(kills)+1)+1))
	for i, at := range kills {
		b.replace(b.catch(at, func() { b.offer(rounds[i]...) }))
	}
	b.stopCaught(b.catch(afterWait, func() { b.offer(rounds[len(kills)]...) }))

	b.finishWithoutLetters(promised)
}

// pendingPayment polls once a second for a settlement, which comes in another lane, and so wakes nothing.
func pendingPayment(b *bank) {
	const interval, tolerance = time.Second, time.Second / 2
	polls := testkit.Size(4, 100)

	cliPath(b.t)
	b.settings.MaxAttempts = patientAttempts
	b.settings.MaxDelay = 30 * time.Second // the long form waits for longer, and must not count as behind
	promised := b.relyOnLanes()
	in := b.start()

	settlement := b.job("s", 10)
	payment := b.job("a", 10)
	payment.After = settlement.ID
	payment.Poll = interval
	b.offer(payment)

	for seen := 0; seen <= polls; seen = in.Out.Count(polled) {
		b.until("the next poll", func() bool { return in.Out.Count(polled) > seen })
		b.checkHealthy(in)
	}

	gaps := gapsBetweenPolls(in)[:polls]
	var total time.Duration
	for _, gap := range gaps {
		total += gap
	}
	b.t.Logf("%d polls took %s, each between %s and %s", polls, total, slices.Min(gaps), slices.Max(gaps))
	for ten := range slices.Chunk(gaps, 10) { // a busy machine delays most polls, but a backoff delays them all
		if shortest := slices.Min(ten); shortest < interval || shortest > interval+tolerance {
			b.t.Errorf("these polls are not %s apart: %s", interval, ten)
		}
	}

	b.submit(settlement)
	b.want = append(b.want, payment)
	b.finishWithoutLetters(promised)
	if n := b.count("effects WHERE attempt > 1") + b.reported(retriedInPlace); n > 0 {
		b.t.Error("the polls have cost attempts")
	}
}

// checkHealthy ends the test unless the instance is ready, and sekali status knows of no problem and no retry.
func (b *bank) checkHealthy(in *instance) {
	b.t.Helper()
	if !in.ready() {
		b.t.Fatal("the instance is not ready")
	}

	shown, status := b.status(jobs.Name)
	isGreen := strings.Contains(shown.text, "Healthy") || strings.Contains(shown.text, "No known problems")
	if status != 0 || !isGreen || shown.retrying != "0" {
		b.t.Fatalf("sekali status exits with status %d:\n%s", status, shown.text)
	}
}

var pollLine = regexp.MustCompile(polled + ` (\d+)\n`)

func gapsBetweenPolls(in *instance) (gaps []time.Duration) {
	var last time.Time
	for _, line := range pollLine.FindAllStringSubmatch(in.Out.String(), -1) {
		micros, err := strconv.ParseInt(line[1], 10, 64)
		testkit.Must(in.t, err)

		at := time.UnixMicro(micros)
		if !last.IsZero() {
			gaps = append(gaps, at.Sub(last))
		}
		last = at
	}

	return gaps
}
