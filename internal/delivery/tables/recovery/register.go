package recovery

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Each consumer also has a row without a topic. It is written with the registration, when the topics may not be known,
// and locking it puts the starts of several instances in order.

// always is the DerivesSince of a consumer that had the setting from its first start.
var always = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// registered is a consumer that this process has registered with the setting.
type registered struct {
	inbox  *inbox.Inbox
	topics sync.Map     // that Subscribe has recorded
	purged atomic.Int64 // the horizon up to which its receipts are deleted, in Unix microseconds
}

// Register calls register, which enters a consumer into the registry, and records whether this process derives IDs.
// l may be nil.
func (l *Link) Register(ctx context.Context, box *inbox.Inbox, consumer string, register func() error) error {
	if !l.follows() {
		err := register()
		if err == nil && l != nil && !l.InTest {
			l.stopDeriving(ctx, box, consumer)
		}

		return err
	}

	store, err := l.Store(ctx)
	if err != nil {
		return err
	}
	_, existed, err := box.Consumer(ctx, consumer)
	if err != nil {
		return declareError(box, err)
	}
	processes, err := box.Processes(ctx) // the first report of this one deletes old rows
	if err != nil {
		return declareError(box, err)
	}

	if err := register(); err != nil {
		return err
	}
	if err := store.start(ctx, box, consumer, !existed, processes); err != nil {
		return declareError(box, err)
	}
	l.consumers.Store(consumer, &registered{inbox: box})

	return nil
}

// Knows reports whether Register has recorded a consumer, which then obeys the phases of a recovery.
func (l *Link) Knows(consumer string) bool {
	_, known := l.consumers.Load(consumer)
	return known
}

// declareError makes the consumer pause, or its start fail.
func declareError(box *inbox.Inbox, err error) error {
	class := driver.Down
	if private.Of(box).Class(err) == driver.Config {
		class = driver.Config
	}

	return &driver.Error{Op: "record the consumer in sekali_subscriptions", Class: class, Err: err}
}

// stopDeriving is the start of a consumer without the setting. It needs no privilege, because the name of its process
// shows the same a moment later.
func (l *Link) stopDeriving(ctx context.Context, box *inbox.Inbox, consumer string) {
	if l.unused.Load() {
		return
	}

	store, err := l.StoreInUse(ctx)
	if store == nil && err == nil {
		l.unused.Store(true)
		return
	}

	var c inbox.Consumer
	if err == nil {
		c, _, err = box.Consumer(ctx, consumer)
	}
	if err == nil {
		err = store.DB.Write(ctx, func(q *sqldb.Tx) error {
			q.Exec("UPDATE sekali_subscriptions SET derives_since = NULL WHERE consumer IN ?", namesOf(c))
			return nil
		})
	}
	if err != nil {
		l.Logger.DebugContext(ctx, "the start without KeepSent is not recorded", "consumer", consumer, "err", err)
	}
}

func namesOf(c inbox.Consumer) []string { return append([]string{c.Name}, c.FormerNames...) }

// start writes the row without a topic. first says that this start found the consumer unregistered.
func (s *Store) start(ctx context.Context, box *inbox.Inbox, name string, first bool, processes []inbox.Process) error {
	all, err := inboxlink.Of(box).Registry.Consumers(ctx)
	i := slices.IndexFunc(all, func(c inbox.Consumer) bool { return c.Name == name })
	if err != nil || i < 0 {
		return err
	}

	c := all[i]
	past, err := s.pastOf(ctx, c, processes)
	if err != nil {
		return err
	}

	return s.DB.Write(ctx, func(q *sqldb.Tx) error {
		followRenames(q, all, name, first)

		var horizon, since time.Time
		found := q.One([]any{sqldb.Micros{Into: &horizon}, sqldb.Micros{Into: &since}}, "SELECT "+q.Time("first_horizon")+", "+
			q.Time("derives_since")+" FROM sekali_subscriptions WHERE consumer = ? AND topic = '' FOR UPDATE", name)
		if !found { // if another instance is faster, this fails and runs again
			q.Exec("INSERT INTO sekali_subscriptions (consumer, topic, broker, outbox_owner) VALUES (?, '', '', '')", name)
		}

		switch {
		case first:
			horizon, since = c.Horizon, always
		case since.IsZero():
			q.One([]any{sqldb.Micros{Into: &since}}, "SELECT "+q.Now())
		}
		since, _ = past.after(since)
		q.Exec("UPDATE sekali_subscriptions SET first_horizon = ?, derives_since = ? WHERE consumer = ?", horizon, since, name)

		return nil
	})
}

// followRenames moves rows to the present names of their consumers. If this start has made a consumer, the rows of its
// name may be those of an earlier owner.
func followRenames(q *sqldb.Tx, all []inbox.Consumer, name string, first bool) {
	taken := func(former string) bool {
		return slices.ContainsFunc(all, func(c inbox.Consumer) bool { return c.Name == former })
	}

	for _, c := range all {
		for _, former := range slices.Backward(c.FormerNames) {
			own, vacated := c.Name == name && !taken(former), first && former == name && c.Name != name
			if !own && !vacated {
				continue
			}

			if !q.One([]any{new(int)}, "SELECT 1 FROM sekali_subscriptions WHERE consumer = ? LIMIT 1", c.Name) {
				q.Exec("UPDATE sekali_subscriptions SET consumer = ? WHERE consumer = ?", c.Name, former)
			} else if own {
				q.Exec("DELETE FROM sekali_subscriptions WHERE consumer = ?", former)
			}
		}
	}
}

// Subscribe records topics of a consumer that Register has recorded. With only, its other topics are stale. l may be
// nil, and a topic empty if it is not known yet.
func (l *Link) Subscribe(ctx context.Context, consumer, broker string, only bool, topics ...string) error {
	if !l.On() {
		return nil
	}
	found, _ := l.consumers.Load(consumer)
	c, ok := found.(*registered)
	if !ok {
		return nil
	}
	isNew := func(topic string) bool {
		_, known := c.topics.Load(topic)
		return topic != "" && !known
	}
	if !slices.ContainsFunc(topics, isNew) {
		return nil
	}

	distinct := slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return topic == "" })
	slices.Sort(distinct)
	distinct = slices.Compact(distinct)

	store, err := l.Store(ctx)
	if err == nil {
		err = store.subscribe(ctx, Subscription{Consumer: consumer, Broker: broker, Owner: l.Owner}, distinct, only)
	}
	if err != nil {
		return declareError(c.inbox, err)
	}
	for _, topic := range distinct {
		c.topics.Store(topic, true)
	}

	return nil
}

// NoteQueueName makes Subscribe ignore a name. The messages of a bound queue show it in place of their topics.
func (l *Link) NoteQueueName(consumer, name string) {
	if !l.On() {
		return
	}
	found, _ := l.consumers.Load(consumer)
	if c, ok := found.(*registered); ok {
		c.topics.Store(name, true)
	}
}

// subscribe writes sub once for each topic.
func (s *Store) subscribe(ctx context.Context, sub Subscription, topics []string, only bool) error {
	const table, own = "sekali_subscriptions", " WHERE consumer = ? AND topic "

	return s.DB.Write(ctx, func(q *sqldb.Tx) error {
		var horizon, since time.Time
		q.One([]any{sqldb.Micros{Into: &horizon}, sqldb.Micros{Into: &since}}, "SELECT "+q.Time("first_horizon")+", "+
			q.Time("derives_since")+" FROM "+table+own+"= '' FOR UPDATE", sub.Consumer)

		if only {
			q.Exec("DELETE FROM "+table+own+"<> ''", sub.Consumer)
		} else {
			q.Exec("DELETE FROM "+table+own+"<> '' AND (topic IN ? OR broker <> ?)", sub.Consumer, topics, sub.Broker)
		}
		rows := make([]any, len(topics))
		for i, topic := range topics {
			rows[i] = []any{sub.Consumer, topic, "", "", horizon, since}
		}
		q.Exec("INSERT INTO "+table+" (consumer, topic, broker, outbox_owner, first_horizon, derives_since) "+
			"VALUES ?"+strings.Repeat(", ?", len(rows)-1), rows...)
		q.Exec("UPDATE "+table+" SET broker = ?, outbox_owner = ? WHERE consumer = ?", sub.Broker, sub.Owner, sub.Consumer)

		return nil
	})
}
