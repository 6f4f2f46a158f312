package reconcile

import (
	"errors"
	"hash/maphash"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/selector"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Comparison is one consumer with the messages that were sent to it. Its times are by the clock of the consumer's database.
// Other packages set ByKey, and only read the other fields.
type Comparison struct {
	Compared

	Selection Selection
	// Site is the consumer's database.
	Site *Site
	// Registration and Topology are what the consumer has registered there.
	Registration inbox.Consumer
	Topology     driver.Topology
	// Traits describe its transport.
	Traits traits.Set
	// Names are its former names, followed by its present name.
	Names []string
	// Subscription is nil if the consumer has never run with KeepSent.
	Subscription *recovery.Subscription
	// Broker names its broker or virtual host, and may be empty. Queue is its queue as that broker knows it.
	Broker, Queue string
	// Ordered is nil for a consumer without ordering.
	Ordered *numbering.Consumer
	// Cutoff is the time before which claims may be missing, as after a purge, or zero.
	Cutoff time.Time
	// Actions has the time of the latest audit record of each kind in datedActions.
	Actions map[string]time.Time
	// FormerRules and FormerQueues are oldest first.
	FormerRules  []FormerRule
	FormerQueues []string
	// Unproven are the sources that Compare has left out, because the consumer may not read them.
	Unproven []Source

	// ByKey accounts for a duplicate also if its group still waits for its number.
	ByKey bool

	system *system.System
	rule   inbox.Key // nil for a func
	// laneRule is nil without key lanes. blocked has the event IDs of IsBlocked.
	laneRule inbox.Key
	blocked  map[string]bool
	// selects reports whether the consumer's selector matches a message.
	selects func(metadata map[string]string) bool

	producers []*producer
	state     *queueState
	unreached error     // the broker's
	now       time.Time // by its database's clock, as all times here
	nowRead   time.Time // when now was read, by the clock of this process
	seed      maphash.Seed

	// The first pass sets these.
	begun     bool
	evidence  *evidence
	seen      map[string]bool      // topics
	elsewhere map[string]*producer // that sent a topic to another broker
	rest      cursor               // nil if all are accounted for
}

// subscribe finds the consumer's topics, broker and key rule. The rows of its latest name count.
func (c *Comparison) subscribe(all []recovery.Subscription) {
	for _, name := range slices.Backward(c.Names) {
		for _, sub := range all {
			if sub.Consumer == name {
				c.Topics = append(c.Topics, sub.Topic)
				c.Subscription = &sub
			}
		}
		if c.Subscription != nil {
			break
		}
	}
	if len(c.Selection.Topics) > 0 {
		c.Topics = c.Selection.Topics
	}

	queue := wire.ParseQueueID(c.Registration.Queue)
	c.Broker = queue.Host
	c.Queue = queue.Name
	if c.Subscription != nil {
		c.Broker = c.Subscription.Broker
		if c.Broker == "" {
			c.Queue = c.Registration.Queue
		}
	}

	if c.HasKeyLanes() {
		c.laneRule, _ = inbox.ParseKey(c.Traits.LaneRule) // with the rule of a later release, all messages share one lane
	}

	var err, selectorErr error
	c.selects, selectorErr = selector.Parse(c.Topology.Selector)
	c.rule, err = inbox.ParseKey(c.Registration.KeyRule)
	switch byFunc := errors.Is(err, inbox.ErrFuncKey); {
	case byFunc && c.Subscription == nil:
		c.NotCompared = advice.Prose("a func makes its keys, which it records only with KeepSent: set that in " +
			"its service")
	case err != nil && !byFunc:
		c.NotCompared = advice.Of(err).Mask(secret.Mask)
	case selectorErr != nil:
		c.selects = func(map[string]string) bool { return false }
		c.NotCompared = advice.Textf("%s: select by JMSType or a text property, with =, <>, IN, LIKE or IS NULL",
			selectorErr.Error())
	case len(c.Topics) == 0:
		c.NotCompared = advice.Textf("its topics are not known: set KeepSent in its service, or name them: %s",
			advice.Reconcile.With(c.Consumer).Flag("--topic", "..."))
	}
}

// setPeriod tells a purge's cutoff from the first registration. A former key func hides its claims, as a purge does.
func (c *Comparison) setPeriod() {
	if c.Subscription != nil {
		c.Registered = c.Subscription.FirstHorizon
	}
	if !c.Registration.Horizon.Equal(c.Registered) {
		c.Cutoff = c.Registration.Horizon
	}
	c.Cutoff = times.Later(c.Cutoff, c.funcUntil())

	c.Since = c.Selection.Since
	c.begun = !c.Since.IsZero() || !c.Cutoff.IsZero()
	if c.Since.IsZero() {
		c.Since = times.Later(c.Cutoff, c.Registered)
	}
	if backup := c.Selection.Declared.BackupAt; c.Selection.Restored && backup.Before(c.Cutoff) { // the cutoff may be newer than the backup
		c.Since = times.Later(backup, c.Registered)
	}
}

// DerivedFor reports whether every run that the message can have had was with KeepSent.
func (c *Comparison) DerivedFor(m *Kept) bool {
	return c.Subscription != nil && !c.Subscription.DerivesSince.IsZero() && !times.Later(m.FirstTime(), c.Registered).Before(c.Subscription.DerivesSince)
}

// WhyCutoff tells an operator why claims before Cutoff may be missing.
func (c *Comparison) WhyCutoff() string {
	if c.Cutoff.Equal(c.funcUntil()) {
		return "a func made its keys, and the IDs of their events, until its key rule was changed at " + times.Stamp(c.Cutoff)
	}

	return "its claims from before " + times.Stamp(c.Cutoff) + " may be purged"
}

// ReplayCommand returns the replay of this comparison.
func (c *Comparison) ReplayCommand(since time.Time) advice.Command {
	replay := advice.Replay.With(c.Consumer)
	for _, topic := range c.Selection.Topics {
		replay = replay.Flag("--topic=", topic)
	}
	for _, from := range c.Selection.From {
		replay = replay.Flag("--from=", from)
	}
	if !since.IsZero() {
		replay = replay.Flags("--since", times.Exact(since))
	}
	if !c.Selection.Until.IsZero() {
		replay = replay.Flags("--until", times.Exact(c.Selection.Until))
	}

	return replay
}

// reaches reports whether messages that went to a broker are meant for the consumer.
func (c *Comparison) reaches(broker string) bool {
	return len(c.Selection.From) > 0 || broker == "" || c.Broker == "" || broker == c.Broker || c.hidesRoute(broker)
}
