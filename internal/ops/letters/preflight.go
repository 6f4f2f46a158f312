package letters

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// Preflight says what a redrive would do, and what is in its way.
type Preflight struct {
	Plan    dlq.Plan
	Targets []Target
	// Faults refuse the redrive. Warnings do not.
	Faults, Warnings []advice.Text
	// KeyChanges are the Warnings about letters that would lose their routing key.
	KeyChanges []advice.Text
	// Incomplete reports that it cannot take some chosen letters. A warning says why.
	Incomplete bool
	// Uncollected letters that are collected first. They are not in the Plan, because they have no verdict yet.
	Uncollected int64
	// FailAgain counts those of Plan.Sent that an ordered consumer would refuse. A warning says why.
	FailAgain int64
	// Repeats names the letters of Plan.Repeats in a sentence, for a question. It is empty if there are none.
	Repeats string

	hasPlainRoutes bool // see WithoutSekali
}

// Target is a queue that letters are sent to.
type Target struct {
	Queue   string
	Letters int64
	// Depth is nil if the broker was not asked, or does not say.
	Depth *dlq.Depth

	itself   bool       // it is a dead letter queue from which letters were collected
	poisoned bool       // its newest letter is from another library's poison queue
	direct   bool       // it is a queue of RabbitMQ, not a topic that others may read, too
	status   dlq.Status // of its consumer; zero if none is registered
	handlers []string   // whose letters a PoisonQueue has left under this name, which is their topic
}

// mayNeedEdit reports whether Preflight.check can advise another queue.
func (t Target) mayNeedEdit() bool {
	isMissing := t.Depth != nil && t.Depth.Missing

	return isMissing || t.itself || t.status.Consumer == "" || t.status.State == dlq.Retired
}

// edits returns the commands that give the letters another queue. Each handler of a topic has its own queue, and so its own
// command.
func (t Target) edits() advice.Text {
	edit := advice.DLQEdit.Flag("--queue", t.Queue)
	if len(t.handlers) == 0 {
		return edit.Flag("--to", "QUEUE").Why().Advice()
	}

	var all []advice.Text
	for _, handler := range t.handlers {
		all = append(all, edit.Flag("--header", wire.PoisonHandler+"="+handler).Flag("--to", "QUEUE").Why().Advice())
	}

	return advice.Join(all, "; ")
}

// Refusal returns the faults as an error, or nil.
func (p Preflight) Refusal() error {
	if len(p.Faults) == 0 {
		return nil
	}

	return notSentf("%s", advice.Join(p.Faults, "; "))
}

// Check plans a redrive and checks its queues. It changes nothing.
func Check(ctx context.Context, s *system.System, c dlq.RedriveConfig) (Preflight, error) {
	return preflight(ctx, s, c, nil)
}

// CheckCollecting is Check for a redrive that first collects the dead letters of its queues.
func CheckCollecting(ctx context.Context, s *system.System, c dlq.RedriveConfig) (Preflight, error) {
	first, err := queues.Uncollected(ctx, s, c.Filter)
	if err != nil {
		return Preflight{}, err
	}

	return preflight(ctx, s, c, queues.Named(s, first))
}

func preflight(
	ctx context.Context, s *system.System, c dlq.RedriveConfig, collected []queues.Queue,
) (Preflight, error) {
	if err := s.Partial(); err != nil {
		return Preflight{Faults: []advice.Text{advice.Of(err).Mask(secret.Mask)}}, nil
	}
	c.Filter.VirtualHost = cmp.Or(s.VirtualHost(), c.Filter.VirtualHost) // the publisher reaches no other queues
	plan, err := s.Letters.Plan(ctx, c)
	if err != nil {
		return Preflight{}, err
	}

	return checkPlan(ctx, s, c, plan, collected)
}

// checkPlan finds what is in the way of a plan. It asks about all letters of c.Filter, also if the plan has only a sample.
func checkPlan(
	ctx context.Context, s *system.System, c dlq.RedriveConfig, plan dlq.Plan, collected []queues.Queue,
) (Preflight, error) {
	p, names := Preflight{Plan: plan}, slices.Collect(maps.Keys(plan.Queues))
	if err := private.Of(s.Letters).CheckDecided(ctx); errors.Is(err, environment.ErrUndecided) {
		p.Faults = append(p.Faults, advice.Of(err))
	} else if err != nil {
		return p, err
	}
	for _, q := range collected {
		p.Uncollected += int64(q.Uncollected())
		if q.Name != queues.Nameless {
			names = append(names, q.Name)
		}
	}
	if err := checkQueues(ctx, s, &p, names, c.Ramp); err != nil {
		return p, err
	}
	p.warnUncollected(c.Ramp)
	if n := plan.Why[letter.NoQueue]; n > 0 {
		p.Faults = append(p.Faults, withoutQueue(s, c.Filter, n))
	}
	if err := p.checkSharedTopics(ctx, s, c.Filter); err != nil {
		return p, err
	}
	if err := p.checkRoutes(ctx, s, c); err != nil {
		return p, err
	}
	if err := warnLanes(ctx, s, &p, c.Filter); err != nil {
		return p, err
	}
	if err := warnDoomed(ctx, s, &p, c); err != nil {
		return p, err
	}

	if f := c.Filter; len(f.Verdicts) > 0 && len(f.IDs) == 1 && plan.Looked == 0 {
		id := s.Ref("", f.IDs[0])
		p.Warnings = append(p.Warnings, advice.Textf("letter %s does not wait with that verdict: see %s", id, advice.DLQShow.ID(id)))
	}
	if err := p.warnFinished(ctx, s, c.Filter.IDs); err != nil {
		return p, err
	}
	p.warnRepeats(s)
	if c.AsNew && len(plan.Repeats) > 0 {
		if err := p.checkNotMade(ctx, s, c.Filter); err != nil {
			return p, err
		}
	}
	if !c.AsNew {
		undecided, err := ledgers.Undecided(ctx, s, c.Filter)
		if err != nil {
			return p, err
		}
		p.Warnings = append(p.Warnings, undecided...)
	}

	if plan.Looked < int64(c.Filter.Limit) { // the limit is not why letters stay
		c.Filter.Limit = 0
	}
	stay, err := cannotGo(ctx, s, c.Filter)
	p.Warnings, p.Incomplete = append(p.Warnings, stay...), len(stay) > 0

	return p, err
}

// Waits says why the letters of a run may get no result.
func Waits(ctx context.Context, s *system.System, run dlq.Run) ([]advice.Text, error) {
	var p Preflight
	err := checkQueues(ctx, s, &p, run.Queues, false)

	return append(p.Faults, p.Warnings...), err
}

func checkQueues(ctx context.Context, s *system.System, p *Preflight, queues []string, ramp bool) error {
	broker := s.TimedBroker()
	states, err := private.Of(s.Letters).Queues(ctx, broker)
	if unknown, ok := errors.AsType[system.Unknown](err); ok {
		p.Warnings, broker = []advice.Text{advice.Textf("the queues were not checked: %s", unknown)}, nil
		states, err = private.Of(s.Letters).Queues(ctx, nil)
	}
	if err != nil {
		return err
	}

	for _, queue := range slices.Compact(slices.Sorted(slices.Values(queues))) {
		t := Target{Queue: queue, Letters: p.Plan.Queues[queue]}
		for one, err := range s.Letters.Each(ctx, dlq.Filter{Queue: queue, Limit: 1}, dlq.NewestFirst) {
			if err != nil {
				return err
			}
			t.itself = one.Source == queue
			t.poisoned = one.Reason == dlq.Poisoned
			t.direct = one.VirtualHost != "" && one.VirtualHost != wire.Application
		}

		isTarget := func(q dlq.Status) bool { return wire.ParseQueueID(q.Queue) == s.QueueID(queue) }
		if i := slices.IndexFunc(states, isTarget); i >= 0 {
			t.status, t.Depth = states[i], states[i].Broker
		} else if broker != nil {
			if n, err := port.Count(ctx, broker, queue); err == nil { // publishing needs no permission on the queue
				t.Depth = &dlq.Depth{Waiting: n.Waiting, Consumers: n.Consumers, Missing: n.Missing}
			}
		}

		if t.mayNeedEdit() {
			t.handlers, err = private.Of(s.Letters).Handlers(ctx, dlq.Filter{Queue: queue, States: Sendable})
			if err != nil {
				return err
			}
		}

		t.direct = t.direct && isInVirtualHost(t.status)
		p.Targets = append(p.Targets, t)
		p.check(t, ramp)
	}
	if ramp {
		p.checkSharedRamp()
	}

	return nil
}

// checkSharedRamp refuses one ramp for a running consumer and an absent one. It would wait for results of the absent
// consumer, and hold up the letters of the other. InRuns then gives each queue a run.
func (p *Preflight) checkSharedRamp() {
	runs := slices.ContainsFunc(p.Targets, func(t Target) bool { return t.status.State == dlq.Runs })
	absent := slices.IndexFunc(p.Targets, func(t Target) bool {
		return t.status.State == dlq.Absent || t.status.State == dlq.Silent
	})
	if runs && absent >= 0 && len(p.Faults) == 0 {
		p.Faults = append(p.Faults, advice.Textf("no instance reads queue %q, so a ramp of several queues would wait for "+
			"it: redrive them one at a time", p.Targets[absent].Queue))
	}
}

func isInVirtualHost(s dlq.Status) bool { return queues.TraitsOf(s).VirtualHosts }

// check adds what is wrong with one queue. A ramp needs the results of its consumer.
func (p *Preflight) check(t Target, ramp bool) {
	faultf := func(format string, args ...any) { p.Faults = append(p.Faults, advice.Textf(format, args...)) }
	warnf := func(format string, args ...any) { p.Warnings = append(p.Warnings, advice.Textf(format, args...)) }
	letters, c := advice.Plural(t.Letters, "letter"), t.status
	unattended := t.Depth != nil && t.Depth.Consumers == 0 && c.State != dlq.Runs

	mayBeTopic := t.poisoned && !t.itself && c.Consumer == ""
	retarget := advice.Textf("a poison queue often names only the topic, so give each letter the queue that its handler reads: %s",
		t.edits())

	move := p.moveFrom(t.Queue)

	switch {
	case move != nil && t.Depth != nil && t.Depth.Missing:
		faultf("queue %q does not exist, and some letters still name it: %s", t.Queue, move)
	case move != nil && unattended && !ramp:
		warnf("queue %q has no consumer, so letters will wait there: %s", t.Queue, move)
	case c.State == dlq.Retired && (t.Depth == nil || t.Depth.Consumers == 0):
		faultf("consumer %q is retired, so nothing would process its letters: discard them, or give them another queue "+
			"with %s", c.Consumer, t.edits())
	case mayBeTopic && t.Depth != nil && t.Depth.Missing:
		faultf("there is no queue %q: %s", t.Queue, retarget)
	case mayBeTopic && unattended && !ramp:
		warnf("queue %q has no consumer, so letters will wait there. If no service reads it: %s", t.Queue, retarget)
	case t.Depth != nil && t.Depth.Missing:
		faultf("queue %q does not exist: create it, or give its %s another queue with %s",
			t.Queue, letters, t.edits())
	case t.itself:
		faultf("queue %q is itself a dead letter queue, and nothing says where its %s died: say where they belong "+
			"with %s", t.Queue, letters, t.edits())
	case ramp && c.State == dlq.PausedByOperator:
		faultf("consumer %q is paused, so a ramp gets no results: first %s",
			c.Consumer, advice.Resume.With(c.Consumer).Why())
	case ramp && unattended && c.State != dlq.StoppedItself:
		faultf("queue %q has no consumer, so a ramp gets no results: start its service first, "+
			"or see in its log why it cannot read", t.Queue)
	case unattended && c.State != dlq.PausedByOperator && c.State != dlq.StoppedItself:
		warnf("queue %q has no consumer: letters will wait there until its service reads it", t.Queue)
	case c.Consumer != "" && c.State != dlq.Runs:
		warnf("letters will wait, because consumer %q is %s: %s", c.Consumer, c.State, advice.Read(c.Why))
	}
}

func (p *Preflight) warnUncollected(ramp bool) {
	then := "not sent"
	if p.Uncollected > 0 {
		then = "not counted here, but --ramp collects and sends them, too"
	} else if ramp {
		then = "not counted here"
	}

	var statuses []queues.Queue
	for _, t := range p.Targets {
		statuses = append(statuses, queues.Queue{Status: t.status})
	}
	for _, s := range queues.BacklogOf(statuses).Uncollected {
		p.Warnings = append(p.Warnings, advice.Textf("%s in %s: still in that queue, so %s",
			advice.Plural(s.Uncollected(), "dead letter"), s.Broker.DeadLetterQueue, then))
	}
}

// warnFinished explains the letters that were given by their IDs, and need no redrive any more.
func (p *Preflight) warnFinished(ctx context.Context, s *system.System, ids []int64) error {
	if p.Plan.Looked >= int64(len(ids)) {
		return nil
	}

	finished := dlq.Filter{IDs: ids, States: []dlq.State{dlq.Resolved, dlq.Sent}}
	for l, err := range s.Letters.Each(ctx, finished, dlq.OldestFirst) {
		if err != nil {
			return err
		}
		id := s.Ref("", l.ID)
		p.Warnings = append(p.Warnings,
			advice.Textf("letter %s is %s already, so it is left out: see %s", id, l.State, advice.DLQShow.ID(id)))
	}

	return nil
}

// cannotGo says which chosen letters this redrive cannot take: those of other virtual hosts, and those that were given
// by their ids, but are set aside.
func cannotGo(ctx context.Context, s *system.System, f dlq.Filter) (warnings []advice.Text, err error) {
	aside := int64(0)
	if len(f.IDs) > 0 {
		if aside, err = s.Letters.Count(ctx, dlq.Filter{IDs: f.IDs, States: []dlq.State{dlq.Parked, dlq.Discarded}}); err != nil {
			return nil, err
		}
	}
	if aside > 0 {
		warnings = append(warnings, advice.Textf("%s of these: parked or discarded, so not sent: first %s",
			advice.Plural(aside, "letter"), advice.DLQReopen.With("ID").Why()))
	}
	if f.VirtualHost == "" || f.Limit > 0 {
		return warnings, nil
	}
	if len(f.States) == 0 {
		f.States = []dlq.State{dlq.Waiting, dlq.Sending}
	}
	here, err := s.Letters.Count(ctx, f)
	if err != nil {
		return nil, err
	}
	host := f.VirtualHost
	f.VirtualHost = ""
	all, err := s.Letters.Count(ctx, f)
	if err != nil || all <= here {
		return warnings, err
	}

	kinds, err := chosenKinds(ctx, s, f)
	rest := " of other virtual hosts than " + host + ": not sent: name their broker with --amqp"
	if slices.ContainsFunc(kinds, func(k dlq.Kind) bool { return ServiceSends(k.Broker) }) {
		rest = " of other brokers: not sent: redrive them separately, by --queue or --kind"
	}
	return append(warnings, advice.Textf("%s%s", advice.Plural(all-here, "letter"), rest)), err
}

// warnDoomed sets FailAgain. An operator who cannot read the tables of ordering may still redrive.
func warnDoomed(ctx context.Context, s *system.System, p *Preflight, c dlq.RedriveConfig) error {
	if p.Plan.Sent == 0 {
		return nil
	}

	doomed, err := groups.Doomed(ctx, s, c.Filter)
	if err != nil {
		p.Warnings = append(p.Warnings, advice.Textf("ordered consumers may refuse some letters again: %s",
			advice.Of(err).Mask(secret.Mask)))
	}

	for _, same := range doomed {
		n, err := countSent(ctx, s, c, same.IDs)
		if err != nil {
			return err
		}
		if p.FailAgain += n; n > 0 {
			p.Warnings = append(p.Warnings, advice.Textf("%s would fail again, because %s",
				advice.Plural(n, "letter"), same.Why))
		}
	}

	return ctx.Err()
}

// countSent returns how many of these letters a redrive would send. The others stay, or are only resolved.
func countSent(ctx context.Context, s *system.System, c dlq.RedriveConfig, ids []int64) (sent int64, err error) {
	c.Progress = nil
	for some := range slices.Chunk(ids, numbering.Page) {
		c.Filter = dlq.Filter{IDs: some, States: c.Filter.States}
		plan, err := s.Letters.Plan(ctx, c)
		if err != nil {
			return 0, err
		}
		sent += plan.Sent
	}

	return sent, nil
}

// Helps counts the letters that would be sent, and are not known to fail again.
func (p Preflight) Helps() int64 { return max(0, p.Plan.Sent-p.FailAgain) }
