package contract

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/router/service"
)

// release says which types of jobs an instance understands.
type release int

const (
	untyped    release = iota // one handler takes all jobs
	oldRelease                // it has no handler for refunds, and cannot decode fees
	newRelease
)

// The types of jobs, and the header that has them. Watermill's CQRS marshalers read the same header.
const (
	typeHeader  = "name"
	paymentType = "payment"
	refundType  = "refund"
	feeType     = "fee"
)

// misfitAccount has the jobs that no running release understands.
const misfitAccount = "z"

// oldFee is a fee as the old release knows it. The ID of a job is no number.
type oldFee struct {
	ID int `json:"id"`
}

var errOldFee = errors.New("the old release has decoded a fee")

func (p *program) hasTypes(r route) bool {
	return p.Release != untyped && r.topic == p.Prefix+jobs.Name
}

// handleTypes adds a handler for each type of job that the release knows.
func (p *program) handleTypes(r route) {
	options := p.optionsOf(r)
	options.IgnoreOtherTypes = p.IgnoreOtherTypes
	typed := func(name string) service.Topic[job] {
		return service.Topic[job]{Name: r.topic, Type: name, TypeFrom: "header:" + typeHeader}
	}

	service.Handle(p.app, typed(paymentType), r.handle, options)
	if p.Release == oldRelease {
		fees := service.Topic[oldFee]{Name: r.topic, Type: feeType, TypeFrom: "header:" + typeHeader}
		service.Handle(p.app, fees, func(context.Context, oldFee) error { return errOldFee }, options)
		return
	}
	service.Handle(p.app, typed(feeType), r.handle, options)
	service.Handle(p.app, typed(refundType), r.handle, options)
}

func deployWithNewTypes(b *bank) { b.deployNewRelease(func() { b.start() }, func() {}) }

func deployWithIgnoredTypes(b *bank) {
	b.settings.IgnoreOtherTypes = true
	deployWithNewTypes(b)
}

// deployWithCrash leaves the old instance alone with the new jobs, until the new release is started again.
func deployWithCrash(b *bank) {
	b.settings.IgnoreOtherTypes = true
	b.deployNewRelease(func() { b.start().Kill() }, func() { b.start() })
}

// deployNewRelease is a rolling deploy whose new release understands jobs that the old one does not. begin starts that
// release before those jobs are sent, and proceed runs after the old instance has met one of them.
func (b *bank) deployNewRelease(begin, proceed func()) {
	promised := keyOrder
	if !b.server.lanes {
		promised = anyOrder
		b.settings.Locks = true
	}
	b.settings.MaxAttempts = 1        // a wait that cost an attempt would leave a letter
	b.settings.PassDeadLetters = true // the letters of offerToOneRelease stay
	b.settings.Release = oldRelease
	old := b.start()
	var letters int
	if !b.settings.Bare || b.poisonsEachFailure() { // with the default attempts, a CQRS group takes hours to give up
		letters = b.offerToOneRelease()
	}

	b.settings.Release = newRelease
	begin()
	var round []job
	b.until("the old instance meets a job that it does not understand", func() bool {
		if len(round) == 0 || b.open(done.Name, round) == 0 { // the new instance can take a whole round
			round = b.mixedTraffic()
			b.submit(round...)
		}
		return old.Out.Count("delayed\n") > 0 || b.count("sekali_dead_letters") > letters
	})
	if n := b.count("sekali_dead_letters"); n > letters {
		b.t.Fatalf("the old instance has made %d dead letters of the new release's jobs", n-letters)
	}

	proceed()
	b.submit(b.mixedTraffic()...)
	old.stop(func() {})

	b.finish(promised)
	if n := b.count("sekali_dead_letters"); n != letters {
		b.t.Errorf("the deploy has left %d dead letters", n-letters)
	}
}

// offerToOneRelease sends the old release, which runs alone, a refund and a fee. It checks that neither waits, and returns
// the number of their letters.
func (b *bank) offerToOneRelease() (letters int) {
	refund := b.job(misfitAccount, 0)
	refund.Type = refundType
	fee := b.job(misfitAccount, 0)
	fee.Type = feeType

	letters = 2
	if b.settings.IgnoreOtherTypes {
		letters = 1
	}
	send := func() { b.offer(refund, fee) }
	if b.server.withBinding == nil {
		send()
	} else {
		b.server.withBinding(refundType, send)
	}
	b.awaitLetters(letters)

	last := b.job(misfitAccount, 0)
	b.submit(last)
	b.awaitAll(done.Name, last)
	if n := b.reported("delayed\n"); n > 0 {
		b.t.Fatalf("with one release, messages have waited %d times", n)
	}

	return letters
}

// mixedTraffic gives each account a job of each type. There are enough accounts for all partitions of Kafka.
func (b *bank) mixedTraffic() []job {
	const accounts = "abcdefgh"
	types := []string{refundType, paymentType, feeType}

	all := b.traffic(len(types)*len(accounts), accounts)
	for i := range all {
		all[i].Type = types[i/len(accounts)]
	}

	return all
}
