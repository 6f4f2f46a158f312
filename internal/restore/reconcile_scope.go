package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/operate/ledgers"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/numbering"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// scope is what a Selection means in a System.
type scope struct {
	system      *system.System
	sel         Selection
	producers   []*producer
	comparisons []*comparison
	unknown     []system.Unknown
}

// site is a database with what is read once for all its consumers.
type site struct {
	system.Database

	store   *recovery.Store // nil without the tables
	audit   *recovery.Audit // nil without a pool
	restore recovery.Restore
	calls   bool // one of its consumers makes them, perhaps for the events of another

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

func newScope(ctx context.Context, s *system.System, sel Selection) (*scope, error) {
	if err := sel.check(); err != nil {
		return nil, err
	}
	sel.Grace = cmp.Or(sel.Grace, DefaultGrace)
	sc := &scope{system: s, sel: sel, unknown: slices.Clone(s.Unknown)}

	for _, name := range append([]string{sel.Database}, sel.From...) {
		if name != "" && !slices.ContainsFunc(s.Databases, func(d system.Database) bool { return d.Name == name }) {
			return nil, errors.Join(fmt.Errorf("there is no database %q among those that answer: check the name", name), sc.unreached())
		}
	}

	var known []string
	for _, d := range s.Databases {
		consumers, err := sc.add(ctx, d)
		if err != nil {
			sc.unknown = system.AppendUnknown(sc.unknown, d.Unreachable(system.PartDatabase, err))
		}
		known = append(known, consumers...)
	}
	for _, c := range sc.comparisons {
		c.producers = sc.producers
	}

	switch n := len(sc.comparisons); {
	case len(sc.producers) == 0:
		return nil, errors.Join(fmt.Errorf("%w: give the producers' databases, and set KeepSent in their services", ErrNotKept), sc.unreached())
	case sel.Consumer != "" && n == 0:
		return nil, errors.Join(fmt.Errorf("there is no consumer %q: choose one of %q", sel.Consumer, known), sc.unreached())
	case sel.Consumer != "" && n > 1:
		return nil, fmt.Errorf("consumer %q is in the databases %q and %q: choose one with --in",
			sel.Consumer, sc.comparisons[0].Database, sc.comparisons[1].Database)
	}

	return sc, nil
}

func (sc *scope) unreached() (err error) {
	for _, u := range sc.unknown {
		err = errors.Join(err, u)
	}

	return err
}

// allUnknown adds the broker, without which a comparison goes on.
func (sc *scope) allUnknown() []system.Unknown {
	all := sc.unknown
	for _, c := range sc.comparisons {
		if u, ok := errors.AsType[system.Unknown](c.unreached); ok {
			all = system.AppendUnknown(all, u)
		}
	}

	return all
}

// needs reports whether a replay must not go on without an unreachable part. Without a producer, later messages would
// overtake its own. Without a consumer's tables, too much would be sent.
func (sc *scope) needs(u system.Unknown) bool {
	names := slices.Clone(sc.sel.From)
	for _, c := range sc.comparisons {
		names = append(names, c.Database)
	}
	named := len(sc.sel.From) > 0 && sc.sel.Database+sc.sel.Consumer != ""

	return u.Kind != system.TheBroker && (!named || u.Kind == system.LettersTable || u.Name != "" && slices.Contains(names, u.Name))
}

// failed records that a consumer's numbers mean nothing.
func (sc *scope) failed(c *comparison, err error) {
	u, ok := errors.AsType[system.Unknown](err)
	if !ok {
		u = c.site.Unreachable(system.PartDatabase, err)
	}
	sc.unknown = system.AppendUnknown(sc.unknown, u)
	c.Compared = Compared{Database: c.Database, Consumer: c.Consumer, Topics: c.Topics, NotCompared: advice.Of(u)}
}

// add reads what a database sends and consumes. It returns the names of its consumers, if it is chosen.
func (sc *scope) add(ctx context.Context, d system.Database) (names []string, err error) {
	if sc.system.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, sc.system.Timeout)
		defer cancel()
	}

	at := &site{Database: d, restore: recovery.Restore{Phase: recovery.Done}}
	if at.store, err = d.SentStore(ctx); err != nil {
		return nil, err
	}
	if at.store != nil && (len(sc.sel.From) == 0 || slices.Contains(sc.sel.From, d.Name)) {
		p := &producer{name: d.Name, index: len(sc.producers), site: at, rows: at.store}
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

func (sc *scope) addConsumers(ctx context.Context, at *site) (names []string, err error) {
	subscriptions, err := at.open(ctx)
	if err != nil {
		return nil, err
	}
	consumers, err := at.Inbox.Consumers(ctx)
	if err != nil {
		return nil, err
	}
	topologies, err := at.Inbox.Topologies(ctx)
	if err != nil {
		return nil, err
	}
	var ordered []numbering.Consumer
	if at.Order != nil {
		if ordered, err = at.Groups.Consumers(ctx); err != nil {
			return nil, err
		}
	}

	at.calls = slices.ContainsFunc(consumers, ledgers.MakesCalls)
	for _, row := range consumers {
		if row.KeyRule == identity.RequestRule {
			continue
		}
		if names = append(names, row.Name); sc.sel.Consumer != "" && sc.sel.Consumer != row.Name {
			continue
		}

		c := &comparison{
			Compared: Compared{Database: at.Name, Consumer: row.Name}, system: sc.system, sel: sc.sel, site: at, consumer: row,
			topology: topologies[row.Name], seed: maphash.MakeSeed(),
			seen: make(map[string]bool), elsewhere: make(map[string]*producer),
		}
		if c.names, err = identity.OwnedNames(ctx, at.Inbox, row); err != nil {
			return nil, err
		}
		c.consumer.FormerNames, c.names = slices.Clone(c.names), append(c.names, row.Name)
		if at.audit != nil {
			if c.actions, err = at.audit.Latest(ctx, c.names); err != nil {
				return nil, err
			}
			if err := c.readChanges(ctx); err != nil {
				return nil, err
			}
		}

		// A sample is never replayed, so only a key func makes it need DerivesSince, which takes three queries.
		if c.subscribe(subscriptions); c.sub != nil && (sc.sel.Newest == 0 || c.rule == nil) {
			if c.sub.DerivesSince, err = at.store.DerivesSince(ctx, at.Inbox, row, *c.sub); err != nil {
				return nil, err
			}
		}
		if i := slices.IndexFunc(ordered, func(o numbering.Consumer) bool { return o.Name == row.Name }); i >= 0 {
			c.ordered = &ordered[i]
		}
		c.setPeriod()
		sc.comparisons = append(sc.comparisons, c)
	}

	return names, nil
}

// open finds the consumers' tables.
func (at *site) open(ctx context.Context) (all []recovery.Subscription, err error) {
	if at.Pool != nil {
		if at.audit, err = recovery.OpenAudit(ctx, at.Pool); err != nil {
			return nil, err
		}
	}
	if at.store == nil {
		return nil, nil
	}

	if at.restore, err = at.store.Restore(ctx); err != nil {
		return nil, err
	}

	return at.store.Subscriptions(ctx)
}

// producerReports says how far the kept messages reach, and which of them no one reads.
func (sc *scope) producerReports(ctx context.Context) (all []Producer) {
	for _, p := range sc.producers {
		report := Producer{Database: p.name, Oldest: p.Oldest}
		if sc.sel.Database == "" && sc.sel.Consumer == "" && sc.sel.Newest == 0 {
			topics, err := p.site.store.Topics(ctx, sc.sel.Since)
			if err != nil {
				sc.unknown = system.AppendUnknown(sc.unknown, p.site.Unreachable(system.PartDatabase, err))
			}
			for _, t := range topics {
				if !slices.ContainsFunc(sc.comparisons, func(c *comparison) bool { return c.reads(t) }) {
					report.Unread = append(report.Unread, t.Topic)
				}
			}
			report.Unread = slices.Compact(report.Unread)
		}
		all = append(all, report)
	}

	return all
}
