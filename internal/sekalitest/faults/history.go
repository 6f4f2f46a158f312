package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	header "github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Input is what happens to a service from outside. It has one of the three.
type Input struct {
	// Publish writes a message of another service to the outbox.
	Publish func(ctx context.Context, s Service) error
	// Producer is a request or a job.
	Producer *Producer
	// Elapse is time that passes for the timers that are set, and for pending messages.
	Elapse time.Duration
}

// mostJobs ends a test whose handlers answer each other forever.
const mostJobs = 200

// Deliver gives the inputs to the service at once, and follows what they cause. The error is the first mistake.
func (a *App) Deliver(t testing.TB, inputs []Input) error {
	t.Helper()
	queue, err := a.enqueue(t.Context(), inputs)
	if err != nil {
		return err
	}

	for {
		if err := a.drain(t, queue); err != nil {
			return err
		}
		if a.clock == a.elapseTo {
			return a.checkIDsLater()
		}

		queue, err = a.passTime(t.Context())
		if err = cmp.Or(err, a.database.advance(t.Context())); err != nil {
			return err
		}
	}
}

// drain does the jobs, and all that they cause, until only pending messages are left that are not due.
func (a *App) drain(t testing.TB, queue []job) error {
	t.Helper()
	for done, postponed := 0, 0; ; {
		if len(queue) == 0 {
			queue = a.wake(nil, false)
		}
		if len(queue) == 0 {
			return nil
		}
		if done == mostJobs {
			return fmt.Errorf("the messages have caused %d deliveries, and %s is next: end the cycle, or send fewer", done, queue[0])
		}

		next, others := a.next(queue)
		ofNext, unrelated := a.splitAtFirst(queue)
		caused, end, err := a.step(t, next, others, postponed < len(unrelated))
		if err != nil {
			return err
		}

		switch end {
		case retriedLater:
			ofNext[0].failed = true
			queue = slices.Concat(unrelated, ofNext)
			postponed += len(ofNext)
		case stillPending:
			queue = slices.Concat(others, caused)
		case tookEffect:
			queue = a.wake(slices.Concat(others, caused), true)
			postponed = 0
			done++
		}
	}
}

// enqueue returns the jobs of the inputs. Messages pass the outbox, which numbers them and gives them their IDs.
func (a *App) enqueue(ctx context.Context, inputs []Input) (queue []job, err error) {
	for _, in := range inputs {
		var caused []job
		switch {
		case in.Producer != nil:
			caused = []job{{producer: in.Producer}}
		case in.Publish != nil:
			caused, err = a.receive(ctx, in.Publish)
		case in.Elapse > 0:
			a.elapseTo += in.Elapse
			caused, err = a.passTime(ctx)
		default:
			err = errors.New("an input is empty: make it with Send, Request, Job, or Elapse with a positive time")
		}
		if err != nil {
			return nil, err
		}
		queue = append(queue, caused...)
	}

	return queue, a.database.advance(ctx)
}

// receive returns the jobs of a message from outside.
func (a *App) receive(ctx context.Context, publish func(ctx context.Context, s Service) error) (jobs []job, err error) {
	if jobs, err = a.relayCaused(ctx); err != nil { // timers may be due by now
		return nil, err
	}

	r := newResult()
	sender := &turn{result: r}
	if err := publish(withTurn(ctx, sender), a.first.service); err != nil {
		return nil, err
	}
	if err := a.checkIDs(r.ids); err != nil {
		return nil, err
	}

	sent, err := a.relay(ctx)
	for _, e := range sent {
		routed := a.route(e)
		if len(routed) == 0 {
			return nil, fmt.Errorf("no handler gets the topic %q: check its Name, and Config.Exchange or Router.Topics", e.Topic)
		}
		keepRoutingKey(sender.encoded, routed)
		jobs = append(jobs, routed...)
	}

	return jobs, err
}

// keepRoutingKey lets a message from outside arrive with the routing key that it had when it was encoded. The outbox drops
// that key, and the service does not know the other bindings of its queue, so its own routes would choose another one.
func keepRoutingKey(encoded []*message.Message, routed []job) {
	if len(encoded) == 0 {
		return
	}
	key := encoded[0].Metadata[header.MetadataRoutingKey]
	if key == "" {
		return
	}

	for _, j := range routed {
		j.posts[0].msg.Metadata.Set(header.MetadataRoutingKey, key)
	}
}

// relayCaused sends what the service has published, and returns the jobs for its own handlers.
func (a *App) relayCaused(ctx context.Context) (jobs []job, err error) {
	sent, err := a.relay(ctx)
	a.published = append(a.published, sent...)
	for _, e := range sent {
		jobs = append(jobs, a.route(e)...)
	}

	return jobs, err
}

func (a *App) route(e Event) (jobs []job) {
	for _, queue := range slices.Sorted(maps.Keys(a.first.consumers)) {
		if msg := a.first.consumers[queue].Route(e.Topic, e.Message); msg != nil {
			jobs = append(jobs, job{posts: []post{{queue: queue, route: e.Topic, msg: msg}}})
		}
	}

	return jobs
}

// next takes the first job. A batch handler gets all messages of its queue, but only the first one of each lane.
func (a *App) next(queue []job) (first job, others []job) {
	first = queue[0]
	for i, j := range queue[1:] {
		hasSameBatchHandler := a.consumerOf(first).Batch && a.consumerOf(j).Topic == first.posts[0].queue
		if hasSameBatchHandler && !a.waitsInLane(j, queue[:i+1]) {
			first.posts = slices.Concat(first.posts, j.posts)
		} else {
			others = append(others, j)
		}
	}

	return first, others
}

// consumerOf returns the zero value for a producer.
func (a *App) consumerOf(j job) consumer {
	if j.producer != nil {
		return consumer{}
	}

	return *a.first.consumers[j.posts[0].queue]
}

// stepEnd is what a step has made of its job.
type stepEnd uint8

const (
	tookEffect stepEnd = iota // for at least one message
	stillPending
	retriedLater
)

// step tests a job, and then lets it take effect. If it fails and may wait, the others go first, as after a retry.
func (a *App) step(t testing.TB, j job, others []job, mayWait bool) (caused []job, end stepEnd, err error) {
	t.Helper()
	ctx, c := t.Context(), a.consumerOf(j)
	b := &bench{
		Place: a.Place, t: t, subject: trial{a, j}, effects: a.config.Effects, vary: nature{},
		traits: traits{calls: c.Calls, batch: len(j.posts) > 1, service: true, producer: j.producer != nil, hosted: c.hosted()},
	}

	r, err := b.run(story{warm: true})
	switch {
	case err != nil:
		return nil, 0, err
	case r.err != nil && mayWait:
		return nil, retriedLater, nil
	case r.err != nil && !r.gaveUp():
		last, err := a.runAsLastAttempt(b, j)
		if err != nil {
			return nil, 0, err
		}
		j.lastAttempt = last != nil
		r = cmp.Or(last, r)
	}
	b.givesUp = r.gaveUp()

	j.handlers = slices.Compact(slices.Sorted(slices.Values(r.reached)))
	if f := b.undisturbed(r); f != nil && (r.err != nil || len(r.reached) > 0) {
		return nil, 0, mistake(j, f.String())
	}
	if err := a.checkIDs(r.ids); err != nil {
		return nil, 0, err
	}
	firstReferences, err := a.readReferences(ctx)
	if err != nil {
		return nil, 0, err
	}

	if err := a.testFaults(b, j, r); err != nil {
		return nil, 0, err
	}
	if err := a.testRaces(t, j, others); err != nil {
		return nil, 0, err
	}

	b.clean = nil
	if r, err = b.run(story{warm: true}); err != nil {
		return nil, 0, err
	}
	if r.err != nil {
		return nil, 0, mistake(j, b.undisturbed(r).String())
	}
	if err := a.noteReferences(t, j, firstReferences); err != nil {
		return nil, 0, err
	}
	for _, name := range r.reached {
		a.reached[name] = true
	}
	if r.gaveUp() {
		a.notef(t, "%s went to its failure handler: %v", j.describe(), r.cause)
	}
	a.keepPending(j, r.pending)
	if j.producer == nil && len(r.pending) == len(j.posts) {
		end = stillPending
	}
	if j.producer != nil && j.producer.Done != nil {
		j.producer.Done()
	}

	if caused, err = a.relayCaused(ctx); err != nil {
		return nil, 0, err
	}

	return caused, end, a.database.advance(ctx)
}

// testFaults plays all stories, unless the job reached no handler, or went a way that has met them.
func (a *App) testFaults(b *bench, j job, undisturbed *result) error {
	b.t.Helper()
	way := j.String() + path(undisturbed)
	if a.tested[way] || j.producer == nil && len(undisturbed.reached) == 0 {
		return nil
	}

	defer func() { a.restarts = false }()
	if failure := b.test(); failure != "" {
		return mistake(j, failure)
	}
	a.tested[way] = true
	b.vary.forgetOurs()
	b.logGaps("servicetest: " + j.String())

	switch {
	case b.calls == nil:
	case len(slices.Concat(undisturbed.effects...)) == 0:
		a.notef(b.t, "%s: not checked: no Counter has seen a call", j)
	case !b.resolves():
		a.notef(b.t, "%s: a lost response needs an operator, because the call has no Remembers, Find or MayRepeat", j)
	}

	return nil
}

// path describes what the user's code did in a run, without the values.
func path(r *result) string {
	var text strings.Builder
	fmt.Fprintln(&text, r.reached, len(r.state[messages].rows), len(r.pending))
	for _, q := range r.requests {
		if q.site.file != "" {
			fmt.Fprintln(&text, q.site.withCaller(), q.statement)
		}
	}
	for _, e := range slices.Concat(r.effects...) {
		fmt.Fprintln(&text, e.withCaller(), e.key == "")
	}

	return text.String()
}

func mistake(j job, report string) error { return fmt.Errorf("in %s:\n%s", j, report) }
