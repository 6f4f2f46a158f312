package status

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// survey asks a broker about queues, under all names that the databases know for their dead letter and retry queues.
type survey struct {
	broker  Broker              // nil if there is none
	sources map[string][]string // dead letter queues that were collected from, by the queue's name in the registry

	// takenOver has the queues that Watermill applications have taken over, with the delays that name their old retry queues.
	takenOver map[string][]time.Duration
}

// sourceSample is how many letters of each queue are read to find its dead letter queues.
const sourceSample = 100

// newSurvey finds the dead letter queues that no registry names, such as those of consumers without Sekali. It jumps
// from queue to queue in an index.
func newSurvey(ctx context.Context, l *store.Table, b Broker, consumers []dead.Registered) (survey, error) {
	v := survey{broker: b, sources: make(map[string][]string), takenOver: make(map[string][]time.Duration)}
	if b == nil {
		return v, nil
	}

	const order = " ORDER BY queue DESC, state DESC, id DESC LIMIT ?"
	for where, args := "", []any{sourceSample}; ; {
		page, err := l.Page(ctx, store.WithoutMessage, where+order, args)
		for _, one := range page {
			queue := dead.QueueAmong(one, consumers)
			if one.VirtualHost == b.VirtualHost() && !slices.Contains(v.sources[queue], one.Source) &&
				fromDeadLetterQueue(one, consumers) {
				v.sources[queue] = append(v.sources[queue], one.Source)
			}
		}
		if err != nil || len(page) < sourceSample {
			return v, err
		}
		where, args = " WHERE queue < ?", []any{page[len(page)-1].Queue, sourceSample}
	}
}

// fromDeadLetterQueue is false if someone collected it from a retry queue, or by mistake from a work queue.
func fromDeadLetterQueue(l *dead.Letter, consumers []dead.Registered) bool {
	source := wire.QueueName(l.VirtualHost, l.Source)
	switch {
	case l.Source == "", l.Source == l.Queue, strings.Contains(l.Source, dead.RetryQueue),
		strings.HasSuffix(l.Source, wire.Unstorable),
		slices.ContainsFunc(consumers, func(c dead.Registered) bool { return c.Queue == source }):
		return false
	}

	return dead.LetterQueueName.MatchString(l.Source) || l.Reason != dead.Unexplained && l.Reason != dead.Expired
}

// ask sets s.Broker, unless the queue is in another virtual host, or the broker can never tell.
func (v survey) ask(ctx context.Context, s *Status, t driver.Topology) error {
	if v.broker == nil {
		return nil
	}

	err := v.count(ctx, s, t)
	if errors.Is(err, errors.ErrUnsupported) {
		s.Broker, s.Uncounted = nil, secret.Mask(err.Error())
		return nil
	}

	return err
}

func (v survey) count(ctx context.Context, s *Status, t driver.Topology) (err error) {
	host, sources := v.broker.VirtualHost(), v.sources[s.Queue]
	id := wire.ParseQueueID(s.Queue)
	queue := id.Name
	if id.Host != host || queue == "" && (s.Consumer != "" || len(sources) == 0) {
		return nil
	}

	set := traits.Recorded(t)
	isStored := set.VirtualHosts && set.DatabaseQueues
	if isStored {
		v.broker = storedDepths{v.broker, queue}
	}

	d := letter.Depth{NoDeadLetterQueue: true}
	if queue != "" { // or its letters do not say where they died
		if d, err = v.broker.Depth(ctx, queue); err != nil {
			return err
		}
	}
	s.Broker = &d

	if isStored && d.NoDeadLetterQueue { // retry queues were only ever declared together with it
		t.RetrySteps = nil
	}
	if err := v.countRetries(ctx, &d, queue, t.RetrySteps); err != nil {
		return err
	}

	if err := v.countDead(ctx, &d, t.DeadLetterQueues, sources); err != nil || t.Selector == "" {
		return err
	}

	// The service collects its letters from the broker's queues, so the ones that stay belong to other readers.
	maps.DeleteFunc(d.DeadIn, func(name string, _ int) bool { return name != d.DeadLetterQueue })
	d.Dead = d.DeadIn[d.DeadLetterQueue]

	return nil
}

// countRetries adds the retry queues of other steps than the default ones, which Depth has counted.
func (v survey) countRetries(ctx context.Context, d *letter.Depth, queue string, steps []time.Duration) error {
	for _, step := range steps {
		name := wire.RetryQueue(queue, step)
		if d.RetriesUnknown || slices.Contains(settle.DefaultDelays(), step) || slices.Contains(d.RetryQueues, name) {
			continue
		}

		own, err := port.Count(ctx, v.broker, name)
		if err != nil {
			return err
		}
		if own.Waiting > 0 {
			d.Retrying, d.RetryQueues = d.Retrying+own.Waiting, append(d.RetryQueues, name)
		}
	}

	return nil
}

// countDead adds other dead letter queues to the one that the broker has counted, and their unstorable letters.
func (v survey) countDead(ctx context.Context, d *letter.Depth, recorded, sources []string) error {
	counted := map[string]broker.Count{d.DeadLetterQueue: {Waiting: d.Dead, Missing: d.NoDeadLetterQueue}}
	for name, n := range d.DeadIn { // it has counted several
		counted[name] = broker.Count{Waiting: n, Missing: counted[name].Missing}
	}
	for _, name := range slices.Concat(recorded, sources) {
		if _, ok := counted[name]; ok || name == "" {
			continue
		}

		own, err := port.Count(ctx, v.broker, name)
		if err != nil {
			return err
		}
		counted[name], d.Dead = own, d.Dead+own.Waiting
		if !own.Missing && counted[d.DeadLetterQueue].Missing {
			d.DeadLetterQueue = name
		}
	}
	if len(recorded) > 0 {
		d.DeadLetterQueue = recorded[0]
	}
	d.NoDeadLetterQueue = counted[d.DeadLetterQueue].Missing

	d.DeadIn, d.UnstorableIn = make(map[string]int), make(map[string]int)
	for name, own := range counted {
		if own.Waiting > 0 {
			d.DeadIn[name] = own.Waiting
		}
		if own.Missing || name == "" {
			continue
		}

		aside, err := port.Count(ctx, v.broker, name+wire.Unstorable)
		if err != nil {
			return err
		}
		if aside.Waiting > 0 {
			d.UnstorableIn[name+wire.Unstorable] = aside.Waiting
		}
	}

	return nil
}

// unregistered returns the status of a queue that no inbox knows.
func (v survey) unregistered(ctx context.Context, queue string) (Status, error) {
	s := Status{Queue: queue, State: Absent, Why: "no consumer of this queue is registered"}
	steps, isTakenOver := v.takenOver[queue]
	err := v.ask(ctx, &s, driver.Topology{RetrySteps: steps})
	if s.Broker != nil && s.Broker.Consumers > 0 {
		s.State, s.Why = Runs, "its consumer is connected, but not registered with Sekali here"
	}
	if isTakenOver {
		s.Why = "a Watermill application has taken its consumer over"
	}

	return s, err
}

// addUnregistered adds the queues whose only open dead letters or retries are still in the broker.
func (v survey) addUnregistered(ctx context.Context, all []Status) ([]Status, error) {
	queues := slices.Collect(maps.Keys(v.sources))
	queues = slices.AppendSeq(queues, maps.Keys(v.takenOver))
	slices.Sort(queues)

	for _, queue := range slices.Compact(queues) {
		if slices.ContainsFunc(all, func(s Status) bool { return s.Queue == queue }) {
			continue
		}

		s, err := v.unregistered(ctx, queue)
		if err != nil {
			return nil, err
		}
		if s.Broker != nil && s.Broker.Retrying+len(s.Broker.DeadIn)+len(s.Broker.UnstorableIn) > 0 {
			all = append(all, s)
		}
	}

	return all, nil
}
