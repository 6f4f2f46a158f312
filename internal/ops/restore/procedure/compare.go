package procedure

import (
	"context"
	"maps"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
)

// The step compare keeps a repeated event from taking effect twice. Repeated work may publish an event under another ID
// than in the lost period: after a release, with a generated ID, or from another cause. No claim would stop that event.
// So the relay withholds the repeated events of the topics that the step counters has guarded, and this step decides each:
//
//  1. It waits until the receivers have drained their queues, so that their tables show all they have got.
//  2. It finds each receiver's lost events (compare_lost.go).
//  3. It sends, discards or keeps each withheld event (compare_withheld.go), by the rules in compare_decide.go.
//
// The step lost reports the events that stay withheld. After an error, the events that were not decided yet stay withheld,
// too, and the next run of the command compares them anew.

// drainBeforeResume limits how long a service on hold waits for the queues of intact services.
const drainBeforeResume = 20 * time.Second

// comparer is the step compare. It makes three passes, because timers, deferred messages and released groups repeat
// more work after the services have resumed.
type comparer struct {
	in           incident
	startedEarly databases
	failed       *failures

	// The other fields are what one pass remembers for the next, in memory. No other step sees them.

	// drained has the receivers that have taken all events of the lost period from their queues.
	drained map[consumerID]bool
	// arrived says that awaitArrival has run, and that no withheld event was sent since.
	arrived bool
	// lateTimers has, by database, when its last timer of the lost period fires again, if that is too late to wait for.
	lateTimers map[string]time.Time
}

// compared is the result of the step compare.
type compared struct {
	receivers []examined
	// undecided counts the events that stay withheld.
	undecided map[databaseTopic]*undecided
	// lateTimers is comparer.lateTimers.
	lateTimers map[string]time.Time
}

func newComparer(in incident, startedEarly databases, failed *failures) *comparer {
	return &comparer{
		in:           in,
		startedEarly: startedEarly,
		failed:       failed,
		drained:      make(map[consumerID]bool),
		lateTimers:   make(map[string]time.Time),
	}
}

// beforeResume decides the events of the replay while the services are on hold, so that newer events stay behind them.
// It then withholds the lost events that restored consumers have deferred.
func (c *comparer) beforeResume(ctx context.Context, s step) error {
	restored := c.in.restored
	if len(restored.replaying()) == 0 {
		return nil
	}

	end := time.Now().Add(min(drainBeforeResume, c.in.config.waitLimit()/2))
	_, err := c.decideWithheld(ctx, s, func(r *receiver) bool {
		if restored.rereads(r.Compared) { // it reads nothing from Kafka while it is on hold
			return false
		}
		// A lost event that stays in the queue of a restored consumer would run after the step resume.
		return time.Now().Before(end) || r.defersLostEvents(restored)
	})
	if err != nil {
		return err
	}

	return withholdOriginals(ctx, c.in)
}

// afterResume decides what timers and deferred messages have published, before the step gaps looks for missing numbers.
// If no topic is guarded any more, it decides nothing, and only sees the repeated work to its end.
// missing is the result of the step catch-up.
func (c *comparer) afterResume(ctx context.Context, s step, missing bool) error {
	for _, d := range c.in.restored {
		guarded, err := d.store.Marked(ctx, recovery.Guarded)
		if err != nil {
			return d.failed(err)
		}
		if len(guarded) > 0 {
			_, err := c.inFull(ctx, s, missing)
			return err
		}
	}

	if err := c.awaitRepeatedWork(ctx, s); err != nil {
		return err
	}

	return c.awaitArrival(ctx, s, missing)
}

// inFull waits for all repeated work, decides its events, and waits until the sent ones have arrived.
func (c *comparer) inFull(ctx context.Context, s step, missing bool) (compared, error) {
	if err := c.awaitRepeatedWork(ctx, s); err != nil {
		return compared{}, err
	}

	// A stopped consumer is waited for only if an event could reach it twice.
	result, err := c.decideWithheld(ctx, s, func(r *receiver) bool { return r.sourcesRepeatWork() || r.runs() })
	if err != nil {
		return compared{}, err
	}

	return result, c.awaitArrival(ctx, s, missing)
}

// decideWithheld does the three parts of the step. awaited chooses the receivers whose queues it waits for.
func (c *comparer) decideWithheld(ctx context.Context, s step, awaited func(*receiver) bool) (compared, error) {
	const risk = "events that are still queued are not compared, and may take effect twice"

	for {
		receivers, err := findReceivers(ctx, c.in)
		if err != nil {
			return compared{}, err
		}
		if err := awaitDrained(ctx, s, receivers, c.drained, awaited, risk); err != nil {
			return compared{}, err
		}
		if err := awaitRestoredRelays(ctx, s, c.in.restored, receivers, risk); err != nil {
			return compared{}, err
		}

		logs, err := readDecisionLogs(ctx, c.in.restored)
		if err != nil {
			return compared{}, err
		}
		all, err := examine(ctx, c.in.config, receivers, c.startedEarly, logs)
		if err != nil {
			return compared{}, err
		}
		for i, r := range all {
			all[i].drained = c.drained[r.id()]
		}

		round := newWithheldRound(c.in.config, all, logs)
		for _, d := range c.in.restored.withConsumers() {
			_, timersLeft := c.lateTimers[d.Name]
			if err := round.decideDatabase(ctx, s, d, timersLeft); err != nil {
				return compared{}, err
			}
		}

		if round.sent > 0 {
			c.arrived = false
			s.printf(Result, "%s sent: %s.", advice.Plural(round.sent, "repeated event"), assurance(c.in.config))
		}
		if round.discarded == 0 {
			return compared{receivers: all, undecided: round.undecided, lateTimers: maps.Clone(c.lateTimers)}, nil
		}

		// Each discarded event accounts for a lost one, so another round may send more.
		s.printf(Result, "%s discarded: the consumers have the same content.", advice.Plural(round.discarded, "repeated event"))
	}
}

// assurance says what is known about the events that the step has sent.
func assurance(c Config) string {
	if c.skips(stepCompare) {
		return "with --skip compare, some may take effect twice"
	}

	return "none can take effect twice"
}
