package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// datedActions are the kinds in Comparison.Actions. They are rare, while other kinds have an entry for each message.
var datedActions = []string{
	audit.ActionKeyRule, audit.ActionQueue, audit.ActionResume,
	audit.ActionReplay, audit.ActionReplayEnd, audit.ActionReplayCopies,
}

// Scope is what a Selection means in a System.
type Scope struct {
	// Comparisons has one entry for each selected consumer.
	Comparisons []*Comparison
	// Unread lists the parts of the system that could not be read.
	Unread []system.Unknown

	system    *system.System
	sel       Selection
	producers []*producer
	retired   int // consumers that were left out
}

// Site is a database with what is read once for all its consumers.
type Site struct {
	system.Database

	Store      *recovery.Store // nil without a sign of KeepSent
	Audit      *recovery.Audit // nil without a pool
	Restore    recovery.Restore
	MakesCalls bool // one of its consumers makes them, perhaps for the events of another

	history     history.Report // see report
	historyRead time.Time
}

func (sel Selection) check() error {
	switch {
	case len(sel.Topics) > 0 && sel.Consumer == "":
		return errors.New("topics belong to one consumer: name it")
	case sel.Grace < 0 || sel.Newest < 0 || sel.Peek < 0:
		return errors.New("the grace period and the number of messages must not be negative")
	case !sel.Until.IsZero() && !sel.Since.Before(sel.Until):
		return errors.New("the period ends before it begins: swap its times")
	}

	return nil
}

// Open reads the selected producers and consumers. A database that fails is listed in Unread, and is no error unless the
// selection cannot do without it.
func Open(ctx context.Context, s *system.System, sel Selection) (*Scope, error) {
	if err := sel.check(); err != nil {
		return nil, err
	}
	sel.Grace = cmp.Or(sel.Grace, DefaultGrace)
	sc := &Scope{system: s, sel: sel, Unread: slices.Clone(s.Unknown)}

	for i, name := range append([]string{sel.Database}, sel.From...) {
		named := func(d system.Database) bool { return d.Name == name || i > 0 && namesDatabase(name, d.Name) }
		if name != "" && !slices.ContainsFunc(s.Databases, named) {
			return nil, errors.Join(fmt.Errorf("there is no database %q among those that answer: check the name", name), sc.Err())
		}
	}

	var known []string
	for _, d := range s.Databases {
		consumers, err := sc.add(ctx, d)
		if err != nil {
			sc.Unread = system.AppendUnknown(sc.Unread, d.Unreachable(system.PartDatabase, err))
		}
		known = append(known, consumers...)
	}
	for _, c := range sc.Comparisons {
		c.producers = sc.producers
	}

	switch n := len(sc.Comparisons); {
	case len(sc.producers) == 0:
		return nil, errors.Join(fmt.Errorf("%w: give the producers' databases, and set KeepSent in their services", ErrNotKept), sc.Err())
	case sel.Consumer != "" && n == 0:
		return nil, errors.Join(fmt.Errorf("there is no consumer %q: choose one of %q", sel.Consumer, known), sc.Err())
	case sel.Consumer != "" && n > 1:
		return nil, fmt.Errorf("consumer %q is in the databases %q and %q: choose one with --in",
			sel.Consumer, sc.Comparisons[0].Database, sc.Comparisons[1].Database)
	}
	if err := sc.checkTopics(ctx); err != nil {
		return nil, err
	}

	return sc, nil
}

// AllRetired reports that there is nothing to compare, because every consumer is retired.
func (sc *Scope) AllRetired() bool { return sc.retired > 0 && len(sc.Comparisons)+len(sc.Unread) == 0 }

// Err joins the errors of Unread. It is nil if all was read.
func (sc *Scope) Err() (err error) {
	for _, u := range sc.Unread {
		err = errors.Join(err, u)
	}

	return err
}

// AllUnknown returns Unread and an unreachable broker, without which a comparison goes on.
func (sc *Scope) AllUnknown() []system.Unknown {
	all := sc.Unread
	for _, c := range sc.Comparisons {
		if u, ok := errors.AsType[system.Unknown](c.unreached); ok {
			all = system.AppendUnknown(all, u)
		}
	}

	return all
}

// Needs reports whether a replay must not go on without an unreachable part. Without a producer, later messages would
// overtake its own. Without a consumer's tables, too much would be sent.
func (sc *Scope) Needs(u system.Unknown) bool {
	consumes := slices.ContainsFunc(sc.Comparisons, func(c *Comparison) bool { return c.Database == u.Name })
	selected := u.Name != "" && (consumes || sc.sel.takesDatabase(u.Name))
	named := len(sc.sel.From) > 0 && sc.sel.Database+sc.sel.Consumer != ""

	return u.Kind != system.TheBroker && (!named || u.Kind == system.LettersTable || selected)
}

// Fail records that a consumer's numbers mean nothing.
func (sc *Scope) Fail(c *Comparison, err error) {
	u, ok := errors.AsType[system.Unknown](err)
	if !ok {
		u = c.Site.Unreachable(system.PartDatabase, err)
	}
	sc.Unread = system.AppendUnknown(sc.Unread, u)
	c.Compared = Compared{Database: c.Database, Consumer: c.Consumer, Topics: c.Topics, NotCompared: advice.Of(u)}
}

// add reads what a database sends and consumes. It returns the names of its consumers, if it is chosen.
func (sc *Scope) add(ctx context.Context, d system.Database) (names []string, err error) {
	if sc.system.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, sc.system.Timeout)
		defer cancel()
	}

	at := &Site{Database: d, Restore: recovery.Restore{Phase: recovery.Done}}
	if at.Store, err = d.SentStore(ctx); err != nil {
		return nil, err
	}
	if at.Store != nil && sc.sel.takesDatabase(d.Name) {
		p := &producer{name: d.Name, index: len(sc.producers), site: at, rows: at.Store}
		if err := p.refresh(ctx); err != nil {
			return nil, err
		}
		sc.producers = append(sc.producers, p)
	}
	if d.Inbox == nil || sc.sel.Database != "" && sc.sel.Database != d.Name {
		return nil, nil
	}

	return sc.addConsumers(ctx, at)
}

func (sc *Scope) addConsumers(ctx context.Context, at *Site) (names []string, err error) {
	subscriptions, err := at.open(ctx)
	if err != nil {
		return nil, err
	}
	consumers, err := at.Inbox.Consumers(ctx)
	if err != nil {
		return nil, err
	}
	topologies, err := private.Of(at.Inbox).Topologies(ctx)
	if err != nil {
		return nil, err
	}
	retired, err := inboxlink.Retired(ctx, at.Inbox)
	if err != nil {
		return nil, err
	}
	var ordered []numbering.Consumer
	if at.Order != nil {
		if ordered, err = at.Groups.Consumers(ctx); err != nil {
			return nil, err
		}
	}

	at.MakesCalls = slices.ContainsFunc(consumers, ledgers.MakesCalls)
	for _, row := range consumers {
		if row.KeyRule == identity.RequestRule {
			continue
		}
		names = append(names, row.Name)
		if sc.sel.Consumer != "" && sc.sel.Consumer != row.Name {
			continue
		}
		if sc.sel.Consumer == "" && retired.Has(row.Name) {
			sc.retired++
			continue
		}

		c := &Comparison{
			Compared: Compared{Database: at.Name, Consumer: row.Name}, system: sc.system, Selection: sc.sel, Site: at, Registration: row,
			Topology: topologies[row.Name], Traits: traits.Recorded(topologies[row.Name]), seed: maphash.MakeSeed(),
			seen: make(map[string]bool), elsewhere: make(map[string]*producer),
		}
		if c.Names, err = identity.OwnedNames(ctx, private.Of(at.Inbox), row); err != nil {
			return nil, err
		}
		c.Registration.FormerNames = slices.Clone(c.Names)
		c.Names = append(c.Names, row.Name)
		if at.Audit != nil {
			if c.Actions, err = at.Audit.Latest(ctx, c.Names, datedActions...); err != nil {
				return nil, err
			}
			if err := c.readChanges(ctx); err != nil {
				return nil, err
			}
		}

		// A sample is never replayed, so only a key func makes it need DerivesSince, which takes three queries.
		c.subscribe(subscriptions)
		if c.Subscription != nil && (sc.sel.Newest == 0 || c.rule == nil) {
			if c.Subscription.DerivesSince, err = at.Store.DerivesSince(ctx, at.Inbox, row, *c.Subscription); err != nil {
				return nil, err
			}
		}
		if i := slices.IndexFunc(ordered, func(o numbering.Consumer) bool { return o.Name == row.Name }); i >= 0 {
			c.Ordered = &ordered[i]
		}
		c.setPeriod()
		sc.Comparisons = append(sc.Comparisons, c)
	}

	return names, nil
}

// open finds the consumers' tables.
func (at *Site) open(ctx context.Context) (all []recovery.Subscription, err error) {
	if at.Pool != nil {
		if at.Audit, err = recovery.OpenAudit(ctx, at.Pool); err != nil {
			return nil, err
		}
	}
	if at.Store == nil {
		return nil, nil
	}

	if at.Restore, err = at.Store.Restore(ctx); err != nil {
		return nil, err
	}

	return at.Store.Subscriptions(ctx)
}

// Producers says how far the kept messages reach, and which of them no one reads.
func (sc *Scope) Producers(ctx context.Context) (all []Producer) {
	for _, p := range sc.producers {
		report := Producer{Database: p.name, Oldest: p.Oldest, Last: p.Last}
		if sc.sel.Database == "" && sc.sel.Consumer == "" && sc.sel.Newest == 0 {
			topics, err := p.site.Store.Topics(ctx, sc.sel.Since)
			if err != nil {
				sc.Unread = system.AppendUnknown(sc.Unread, p.site.Unreachable(system.PartDatabase, err))
			}
			for _, t := range topics {
				if !slices.ContainsFunc(sc.Comparisons, func(c *Comparison) bool { return c.Reads(t) }) {
					report.Unread = append(report.Unread, t.Topic)
				}
			}
			report.Unread = slices.Compact(report.Unread)
		}
		all = append(all, report)
	}

	return all
}
