package faults

import (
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
	// Elapse is time that passes for the timers that are set.
	Elapse time.Duration
}

// mostJobs ends a test whose handlers answer each other forever.
const mostJobs = 200

// Deliver gives the inputs to the service at once, and follows what they cause. The error is the first mistake.
func (a *App) Deliver(t testing.TB, inputs []Input) error {
	t.Helper()
	pending, err := a.enqueue(t.Context(), inputs)
	if err != nil {
		return err
	}

	for done, postponed := 0, 0; len(pending) > 0; {
		if done == mostJobs {
			return fmt.Errorf("the messages have caused %d deliveries, and %s is next: end the cycle, or send fewer", done, pending[0])
		}

		next, others := a.next(pending)
		ofNext, unrelated := a.splitAtFirst(pending)
		caused, waits, err := a.step(t, next, others, postponed < len(unrelated))
		switch {
		case err != nil:
			return err
		case waits:
			pending = slices.Concat(unrelated, ofNext)
			postponed += len(ofNext)
		default:
			pending, done, postponed = slices.Concat(others, caused), done+1, 0
		}
	}

	return a.checkIDsLater()
}

// enqueue returns the jobs of the inputs. Messages pass the outbox, which numbers them and gives them their IDs.
func (a *App) enqueue(ctx context.Context, inputs []Input) (pending []job, err error) {
	for _, in := range inputs {
		var caused []job
		switch {
		case in.Producer != nil:
			caused = []job{{producer: in.Producer}}
		case in.Publish != nil:
			caused, err = a.receive(ctx, in.Publish)
		case in.Elapse > 0:
			if err = a.elapse(ctx, in.Elapse); err == nil {
				caused, err = a.relayCaused(ctx)
			}
		default:
			err = errors.New("an input is empty: make it with Send, Request, Job, or Elapse with a positive time")
		}
		if err != nil {
			return nil, err
		}
		pending = append(pending, caused...)
	}

	return pending, a.database.advance(ctx)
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
			jobs = append(jobs, job{posts: []post{{queue, e.Topic, msg}}})
		}
	}

	return jobs
}

// next takes the first job. A batch handler gets all messages of its queue, but only the first one of each lane.
func (a *App) next(pending []job) (first job, others []job) {
	first = pending[0]
	for i, j := range pending[1:] {
		hasSameBatchHandler := a.consumerOf(first).Batch && a.consumerOf(j).Topic == first.posts[0].queue
		if hasSameBatchHandler && !a.waitsInLane(j, pending[:i+1]) {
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

// step tests a job, and then lets it take effect. If it fails and may wait, the others go first, as after a retry.
func (a *App) step(t testing.TB, j job, others []job, mayWait bool) (caused []job, waits bool, err error) {
	t.Helper()
	ctx, c := t.Context(), a.consumerOf(j)
	b := &bench{
		Place: a.Place, t: t, subject: trial{a, j}, effects: a.config.Effects, vary: nature{},
		traits: traits{calls: c.Calls, batch: len(j.posts) > 1, service: true, producer: j.producer != nil, hosted: c.hosted()},
	}

	r, err := b.run(story{warm: true})
	switch {
	case err != nil:
		return nil, false, err
	case r.err != nil && mayWait:
		return nil, true, nil
	}

	j.handlers = slices.Compact(slices.Sorted(slices.Values(r.reached)))
	if f := b.undisturbed(r); f != nil && (r.err != nil || len(r.reached) > 0) {
		return nil, false, mistake(j, f.String())
	}
	if err := a.checkIDs(r.ids); err != nil {
		return nil, false, err
	}
	firstReferences, err := a.readReferences(ctx)
	if err != nil {
		return nil, false, err
	}

	if err := a.testFaults(b, j, r); err != nil {
		return nil, false, err
	}
	if err := a.testRaces(t, j, others); err != nil {
		return nil, false, err
	}

	b.clean = nil
	if r, err = b.run(story{warm: true}); err != nil {
		return nil, false, err
	}
	if r.err != nil {
		return nil, false, mistake(j, b.undisturbed(r).String())
	}
	if err := a.noteReferences(t, j, firstReferences); err != nil {
		return nil, false, err
	}
	for _, name := range r.reached {
		a.reached[name] = true
	}
	if j.producer != nil && j.producer.Done != nil {
		j.producer.Done()
	}

	if caused, err = a.relayCaused(ctx); err != nil {
		return nil, false, err
	}

	return caused, false, a.database.advance(ctx)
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
	fmt.Fprintln(&text, r.reached, len(r.state[messages].rows))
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
