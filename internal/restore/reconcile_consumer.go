package restore

import (
	"errors"
	"hash/maphash"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/transport/selector"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// comparison is one consumer with the messages that were sent to it.
type comparison struct {
	Compared

	system   *system.System
	sel      Selection
	site     *site
	consumer inbox.Consumer
	names    []string // present and former
	topology driver.Topology
	sub      *recovery.Subscription // nil if it has declared none
	broker   string                 // "" if it has no name
	queue    string                 // as the broker knows it
	ordered  *numbering.Consumer    // nil if it is not
	rule     inbox.Key              // nil for a func
	// selects reports whether the consumer's selector matches a message.
	selects func(metadata map[string]string) bool
	// byKey accounts for a duplicate also if its group still waits for its number.
	byKey bool

	cutoff  time.Time // before which it may lack claims
	actions map[string]time.Time
	// These are oldest first.
	formerRules  []formerRule
	formerQueues []string

	producers []*producer
	state     *queueState
	unreached error     // the broker's
	now       time.Time // by its database's clock, as all times here
	nowRead   time.Time // when now was read, by the clock of this process
	seed      maphash.Seed

	// The first pass sets these.
	begun     bool
	seen      map[string]bool      // topics
	elsewhere map[string]*producer // that sent a topic to another broker
	rest      cursor               // nil if all are accounted for
}

// subscribe finds the consumer's topics, broker and key rule. The rows of its latest name count.
func (c *comparison) subscribe(all []recovery.Subscription) {
	for _, name := range slices.Backward(c.names) {
		for _, sub := range all {
			if sub.Consumer == name {
				c.Topics, c.sub = append(c.Topics, sub.Topic), &sub
			}
		}
		if c.sub != nil {
			break
		}
	}
	if len(c.sel.Topics) > 0 {
		c.Topics = c.sel.Topics
	}

	c.broker, c.queue = wire.SplitQueueName(c.consumer.Queue)
	if c.sub != nil {
		if c.broker = c.sub.Broker; c.broker == "" {
			c.queue = c.consumer.Queue
		}
	}

	var err, selectorErr error
	c.selects, selectorErr = selector.Parse(c.topology.Selector)
	c.rule, err = inbox.ParseKey(c.consumer.KeyRule)
	switch byFunc := errors.Is(err, inbox.ErrFuncKey); {
	case byFunc && c.sub == nil:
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
func (c *comparison) setPeriod() {
	if c.sub != nil {
		c.registered = c.sub.FirstHorizon
	}
	if !c.consumer.Horizon.Equal(c.registered) {
		c.cutoff = c.consumer.Horizon
	}
	c.cutoff = later(c.cutoff, c.funcUntil())

	c.Since = c.sel.Since
	if c.begun = !c.Since.IsZero() || !c.cutoff.IsZero(); c.Since.IsZero() {
		c.Since = later(c.cutoff, c.registered)
	}
	if backup := c.sel.declared.BackupAt; c.sel.restored && backup.Before(c.cutoff) { // the cutoff may be newer than the backup
		c.Since = later(backup, c.registered)
	}
}

// derivedFor reports whether every run that the message can have had was with KeepSent.
func (c *comparison) derivedFor(m *sent) bool {
	return c.sub != nil && !c.sub.DerivesSince.IsZero() && !later(m.first(), c.registered).Before(c.sub.DerivesSince)
}

func (c *comparison) whyCutoff() string {
	if c.cutoff.Equal(c.funcUntil()) {
		return "a func made its keys, and the IDs of their events, until its key rule was changed at " + stamp(c.cutoff)
	}

	return "its claims from before " + stamp(c.cutoff) + " may be purged"
}

// command returns the replay of this comparison.
func (c *comparison) command(since time.Time) advice.Command {
	replay := advice.Replay.With(c.Consumer)
	for _, topic := range c.sel.Topics {
		replay = replay.Flag("--topic=", topic)
	}
	for _, from := range c.sel.From {
		replay = replay.Flag("--from=", from)
	}
	if !since.IsZero() {
		replay = replay.Flags("--since", exactly(since))
	}
	if !c.sel.Until.IsZero() {
		replay = replay.Flags("--until", exactly(c.sel.Until))
	}

	return replay
}

// reaches reports whether messages that went to a broker are meant for the consumer.
func (c *comparison) reaches(broker string) bool {
	return len(c.sel.From) > 0 || broker == "" || c.broker == "" || broker == c.broker
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}

	return a
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }
