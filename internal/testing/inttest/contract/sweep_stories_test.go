package contract

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// story is a scenario of the sweep. It is short, because it runs once for each of its requests and each fault. Its
// function calls begin, sends jobs and operates; the sweep then checks the books against the jobs that were submitted.
// The methods for jobs are in bank_test.go: submit expects an effect, and offer expects none.
//
// A story waits with b.until, or with a method that is built on it, because that replaces a service which a fault has
// killed. The helpers resend and catch do not. Wait for a job before you send the next one, and for a last job that has
// no effect: otherwise the requests differ from run to run, and the faults that miss theirs are skipped.
type story struct {
	name string
	play func(*sweptBank)
	// needsPoisonQueue leaves the story out on a path without a plain PoisonQueue.
	needsPoisonQueue bool
	// long leaves the story out of the sample, unless that has the tag long.
	long bool
}

var stories = []story{
	{name: "retry", play: retryWithEvent},
	{name: "letter", play: editedLetter},
	{name: "poison", play: poisonedAndRedriven, needsPoisonQueue: true},
	{name: "held-lane", play: laneBehindLetter},
	{name: "own-events", play: eventsOutsideHandler},
	{name: "first-start", play: firstStart},
	{name: "early", play: paymentBeforeOrder, long: true},
	{name: "given-up", play: paymentThatNeverSettles, long: true},
	{name: "backlog", play: backlogOfOneLoop, long: true},
}

const unretried = "sekali_dead_letters WHERE error_text LIKE 'its retry could not be stored%'"

// retryWithEvent has a message that fails once, and then commits with an event.
func retryWithEvent(b *sweptBank) {
	b.begin()

	deposit := b.job("a", 10)
	deposit.Fails = 1
	b.submit(deposit)

	// If the retry cannot be stored for some time, the message becomes a dead letter.
	isLetter := func() bool { return b.saboteur.fault.lasts && b.count(unretried) > 0 }
	b.until("an effect or a dead letter", func() bool { return b.open(jobs.Name, b.want) == 0 || isLetter() })
	if isLetter() {
		b.until("the fault is over", b.saboteur.disarm)
		b.redriveLetter(b.letterOf(deposit, 1))
	}
}

// editedLetter has a dead letter that is collected, corrected and redriven.
func editedLetter(b *sweptBank) {
	b.begin()

	corrected := b.job("a", 10)
	b.offer(doomed(corrected))
	letter := b.letterOf(corrected, 1)

	body := b.bodyFile(corrected)
	b.operate(func() bool { return b.count("sekali_letter_originals") > 0 }, "edit", letter, "--body", body)
	b.want = append(b.want, corrected)
	b.redriveLetter(letter)
}

// poisonedAndRedriven has a message that fails in each try of Retry, goes to the poison topic, and is redriven after a fix.
func poisonedAndRedriven(b *sweptBank) {
	b.begin()

	deposit := b.job("a", 10)
	deposit.Fails = maxAttempts
	b.submit(deposit)
	letter := b.letterOf(deposit, 1)

	b.fix()
	b.redriveLetter(letter)
}

// laneBehindLetter has a message that waits behind a dead letter of its account, while another account goes on. A path
// without lanes holds it by its number.
func laneBehindLetter(b *sweptBank) {
	b.settings.Numbered = !b.server.lanes
	b.begin()

	first := doomed(b.job("a", 50))
	other := b.job("b", 10)
	b.submit(first, b.job("a", -30), other)
	letter := b.letterOf(first, 1)
	b.awaitAll(done.Name, other)

	b.fix()
	b.redriveLetter(letter)
}

// eventsOutsideHandler has a large and a small event of one account, which the service publishes on its plain pool. The
// relay reads a large payload with a request of its own.
func eventsOutsideHandler(b *sweptBank) {
	b.settings.Numbered = !b.server.lanes
	b.begin()

	large := b.job("a", 50)
	large.Padding = strings.Repeat("x", 16<<10)
	b.submitThroughService(large, b.job("a", -30))
}

// firstStart creates the tables and queues. The sweep's last message shows that they are complete.
func firstStart(b *sweptBank) {
	b.saboteur.arm()
	b.deploy()
}

// backlogOfOneLoop has messages that wait behind each other. Under "make test-early", a fault at one commit meets the early
// claim of the next message.
func backlogOfOneLoop(b *sweptBank) {
	b.settings.Concurrency = 1
	b.deploy()

	warmUp := []job{b.job("a", 1), b.job("b", 1), b.job("c", 1)} // the first runs of a consumer have no early claim
	b.submit(warmUp...)
	b.awaitAll(done.Name, warmUp...)

	b.saboteur.arm()
	b.submit(b.job("a", 10), b.job("b", 10), b.job("c", 10))
}

// paymentBeforeOrder has a message that is pending until the next one of its account has committed.
func paymentBeforeOrder(b *sweptBank) {
	b.begin()

	placed := b.job("a", 50)
	payment := b.after(placed, b.job("a", -30))
	b.want = append(b.want, placed, payment)

	// The payment is stored after each of its runs. A fault that lasts can make it a dead letter at any of them.
	isLetter := func() bool { return b.saboteur.fault.lasts && b.count(unretried+" AND state = 'waiting'") > 0 }
	await := func(what string, reached func() bool) {
		b.until(what, func() bool { return reached() || isLetter() })
		if isLetter() {
			b.until("the fault is over", b.saboteur.disarm)
			b.redriveLetter(b.letterOf(payment, 1))
		}
	}

	b.offer(payment)
	await("the payment is stored", func() bool { return b.count("sekali_queued") > 0 })
	b.offer(placed)
	await("both have taken effect", func() bool {
		b.resolveLateCopies()
		return b.open(jobs.Name, b.want) == 0
	})
}

// paymentThatNeverSettles has a message that is pending once, and whose failure handler then commits with an event.
func paymentThatNeverSettles(b *sweptBank) {
	b.settings.GivesUpAt = 2
	b.begin()

	payment := b.unsettled("a")
	b.submitInVain(payment)

	// A fault that lasts can make the failure handler fail, too.
	isLetter := func() bool { return b.saboteur.fault.lasts && b.count("sekali_dead_letters") > 0 }
	b.until("a cancellation or a dead letter", func() bool { return b.open(jobs.Name, b.want) == 0 || isLetter() })
	if isLetter() {
		b.until("the fault is over", b.saboteur.disarm)
		b.redriveLetter(b.letterOf(payment, 1))
	}
}

// redriveLetter redrives a letter until it is sent or resolved.
func (b *sweptBank) redriveLetter(id string) {
	b.t.Helper()
	const left = "sekali_dead_letters WHERE id = $1 AND state IN ('sent', 'resolved')"
	b.operate(func() bool { return b.count(left, id) > 0 }, "redrive", id)
}

// submitThroughService lets the service publish jobs. Like a client of an API, it repeats the call until one succeeds.
func (b *sweptBank) submitThroughService(all ...job) {
	b.t.Helper()
	b.want = append(b.want, all...)

	var msgs []*message.Message
	for _, o := range b.envelopes(all) {
		msgs = append(msgs, o.message(b.t))
	}
	body, err := json.Marshal(msgs)
	testkit.Must(b.t, err)

	b.until("the service has published", func() bool {
		if !b.current.listens() {
			return false
		}

		res, err := http.Post(b.current.url+"/forward", "application/json", bytes.NewReader(body))
		if err != nil {
			return false
		}
		defer res.Body.Close()

		return res.StatusCode == http.StatusOK
	})
}
