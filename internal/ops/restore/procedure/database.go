package procedure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// database is a restored database, with a copy of what it stores about itself. After the step check, only enter,
// readTopics and readPositions change that copy.
type database struct {
	system.Database

	// store has the tables of KeepSent. It may be nil only in recoverKafkaOnly.
	store *recovery.Store
	// restore is the restore that is being recovered, with its phase. Its ID is 0 until the step hold has recorded it.
	restore recovery.Restore
	// formerID is the ID of the record that a new restore follows, or 0.
	formerID int64
	// topics are read by its consumers with KeepSent.
	topics []string
	// kafkaConsumers has one partition of each consumer that reads Kafka.
	kafkaConsumers []queues.Partition

	// lastHeartbeat dates the backup. It is zero if the backup has no heartbeat.
	lastHeartbeat time.Time
	// ranAtCheck says that its relay held a lease when the database was opened. Heartbeats begin later than that.
	ranAtCheck bool
}

// openRestored reads the databases that the operator has named. It refuses one without the tables of KeepSent.
func openRestored(ctx context.Context, in incident) (databases, error) {
	var all databases
	for _, name := range in.config.restoredNames() {
		given, ok := in.given(name)
		if !ok {
			var known []string
			for _, d := range in.system.Databases {
				known = append(known, d.Name)
			}
			return nil, fmt.Errorf("there is no database %q: name one of %s", name, strings.Join(known, ", "))
		}

		store, err := given.Link.Store(ctx) // checkKeepSent looks at the rows
		d := &database{Database: given, store: store}
		if errors.Is(err, recovery.ErrNoTable) {
			return nil, refuseWithoutKeepSent(ctx, d, "lacks the tables of KeepSent")
		}
		if err != nil {
			return nil, d.failed(err)
		}
		if err := d.read(ctx); err != nil {
			return nil, d.failed(err)
		}
		all = append(all, d)
	}

	return all, nil
}

func (d *database) read(ctx context.Context) (err error) {
	if d.restore, err = d.store.Restore(ctx); err != nil {
		return err
	}
	if err := d.readTopics(ctx); err != nil {
		return err
	}
	if _, err := d.readPositions(ctx); err != nil {
		return err
	}
	if d.ranAtCheck, err = d.store.Relaying(ctx); err != nil || d.Inbox == nil {
		return err
	}

	processes, err := d.Inbox.Processes(ctx)
	for _, p := range processes {
		runsNow := d.ranAtCheck && history.Running(p)
		if !runsNow {
			d.lastHeartbeat = times.Later(d.lastHeartbeat, p.Seen)
		}
	}

	return err
}

// readTopics adds the present subscriptions to d.topics. It removes no topic.
func (d *database) readTopics(ctx context.Context) error {
	subscriptions, err := d.store.Subscriptions(ctx)
	for _, sub := range subscriptions {
		if !slices.Contains(d.topics, sub.Topic) {
			d.topics = append(d.topics, sub.Topic)
		}
	}

	return err
}

// readPositions returns the stored positions in Kafka, and updates d.kafkaConsumers. It omits retired consumers.
func (d *database) readPositions(ctx context.Context) ([]queues.Partition, error) {
	all, err := queues.Partitions(ctx, d.Database)
	if err == nil && len(all) > 0 {
		var retired inboxlink.Retirements
		retired, err = inboxlink.Retired(ctx, d.Inbox)
		all = slices.DeleteFunc(all, func(p queues.Partition) bool { return retired.Has(p.Consumer.Name) })
	}

	sameConsumer := func(a, b queues.Partition) bool { return a.Consumer.Name == b.Consumer.Name }
	d.kafkaConsumers = slices.CompactFunc(slices.Clone(all), sameConsumer)

	return all, err
}

var errOtherOperator = advice.Errorf("another operator is recovering it, or has abandoned the recovery: see %s",
	advice.Actions)

// enter records a phase, which the service then obeys, and an audit record in one transaction. If another operator has
// changed the phase since it was read, enter writes nothing, and fails.
func (d *database) enter(ctx context.Context, phase recovery.Phase, action string, note inbox.Note) error {
	actions, err := d.store.DB.Beside(ctx, "sekali_actions")
	if err != nil && !errors.Is(err, sqldb.ErrNoTable) { // a producer needs no inbox
		return d.failed(err)
	}

	var stored recovery.Restore
	err = d.store.DB.Write(ctx, func(q *sqldb.Tx) error {
		stored = d.store.RestoreIn(q)
		switch {
		case d.restore.ID == 0 && stored.ID == d.formerID:
			d.store.BeginRestore(q, d.restore.At)
		case d.restore.ID != 0 && stored.ID == d.restore.ID && stored.Phase == d.restore.Phase:
			d.store.SetPhase(q, stored.ID, phase)
		case q.Err == nil:
			return errOtherOperator
		}

		if actions != nil {
			q.Action(actions.Schema, driver.Action{
				ID: note.ID, Who: note.Who, Why: note.Why,
				Action: action, Detail: "restore of " + times.Stamp(d.restore.At),
			})
		}
		stored = d.store.RestoreIn(q)
		return nil
	})
	if err != nil {
		return fmt.Errorf("%s: %w", d.Name, d.Explained(err))
	}
	d.restore = stored

	return nil
}

// eachPage visits the database's sent messages, or a view of its outbox. It moves f past the visited rows, so another
// call with f reads only newer ones.
func (d *database) eachPage(
	ctx context.Context, rows *recovery.Store, f *recovery.SentFilter, visit func([]recovery.Sent) error,
) error {
	f.Limit = reconcile.PageRows
	for {
		page, err := rows.SentPage(ctx, *f)
		if err != nil || len(page) == 0 {
			return d.failed(err)
		}
		if err := visit(page); err != nil {
			return err
		}
		f.After = page[len(page)-1].ID
	}
}

// failed names the database in an error. It returns nil for nil.
func (d *database) failed(err error) error {
	if err == nil {
		return nil
	}

	return d.Unreachable(system.PartDatabase, err)
}

// hasConsumers reports whether the database has handlers that can repeat work. Requests and jobs are never repeated.
func (d *database) hasConsumers() bool { return len(d.topics) > 0 }

func (d *database) readsKafka() bool { return len(d.kafkaConsumers) > 0 }

// rereads reports whether a consumer gets what it lacks from Kafka, and not from kept messages.
func (d *database) rereads(consumer string) bool {
	return slices.ContainsFunc(d.kafkaConsumers, func(p queues.Partition) bool { return p.Consumer.Name == consumer })
}

// needsKeptMessages reports whether the database reads a topic that is not on Kafka.
func (d *database) needsKeptMessages() bool {
	return slices.ContainsFunc(d.topics, func(topic string) bool {
		return !slices.ContainsFunc(d.kafkaConsumers, func(p queues.Partition) bool { return p.Topic == topic })
	})
}

// databases are restored databases.
type databases []*database

// named returns a database by its name, or nil.
func (all databases) named(name string) *database {
	for _, d := range all {
		if d.Name == name {
			return d
		}
	}

	return nil
}

func (all databases) inPhase(phase recovery.Phase) databases {
	return filter(all, func(d *database) bool { return d.restore.Phase == phase })
}

// onHold returns the databases with a recorded restore in the phase hold or replay.
func (all databases) onHold() databases {
	return filter(all, func(d *database) bool { return d.restore.ID != 0 && d.restore.Phase != recovery.Done })
}

func (all databases) withConsumers() databases { return filter(all, (*database).hasConsumers) }

// replaying returns the databases that have consumers, and are in the phase replay.
func (all databases) replaying() databases { return all.inPhase(recovery.Replay).withConsumers() }

// rereads reports whether a consumer is restored, and gets what it lacks from Kafka.
func (all databases) rereads(c reconcile.Compared) bool {
	d := all.named(c.Database)
	return d != nil && d.rereads(c.Consumer)
}

// names lists the databases for an operator.
func (all databases) names() string {
	names := make([]string, len(all))
	for i, d := range all {
		names[i] = d.Name
	}

	return strings.Join(names, ", ")
}

// topics returns the topics that their consumers read.
func (all databases) topics() []string {
	var topics []string
	for _, d := range all {
		topics = append(topics, d.topics...)
	}

	return topics
}

// firstRestore returns the time of the earliest restore. There must be a database.
func (all databases) firstRestore() time.Time {
	return slices.MinFunc(all, func(a, b *database) int { return a.restore.At.Compare(b.restore.At) }).restore.At
}

// lastRestore returns the time of the latest restore.
func (all databases) lastRestore() time.Time {
	var last time.Time
	for _, d := range all {
		last = times.Later(last, d.restore.At)
	}

	return last
}
