package procedure

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The backups of two databases are rarely from the same instant. Say billing's is from 03:00, and the ledger's from 03:10.
// The restored ledger has then processed ten minutes of events that billing has forgotten. If billing repeats one of them
// under another ID, the ledger's claim does not stop it.
//
// So a restored consumer that has processed a lost event is protected like an intact one. The step counters guards its
// topics, and the step compare decides the withheld events. But it also needs its events during the replay, in their
// order, and some lost events come back late or never, such as the events of timers and HTTP requests. So it gets every
// event that shows no sign of being a second version, see mayHaveFirstVersion. With repeatable handlers, few are left.

// newerBackup is what a restored consumer has processed, and another restored database has yet to repeat.
type newerBackup struct {
	*receiver

	// unrepeated maps the key of each lost event that the consumer has processed to the hash of its content.
	unrepeated map[string]string
	// contents counts the events in unrepeated by that hash.
	contents map[string]int
	// lastProcessed is when it processed the newest of them.
	lastProcessed time.Time
	repeats       repeats
	// unlisted says that its claims cannot be listed, and that the operator has not accepted that with --skip compare.
	unlisted bool
}

// newerBackups has restored consumers for which a repeated event may be a second version.
type newerBackups map[consumerID]*newerBackup

// findNewerBackups returns the restored consumers that are at risk now. It writes nothing.
func findNewerBackups(ctx context.Context, in incident, startedEarly databases) (newerBackups, error) {
	found := make(newerBackups)
	if len(in.restored.withConsumers()) < 2 {
		return found, nil
	}

	receivers, err := findReceivers(ctx, in)
	if err != nil {
		return nil, err
	}
	logs, err := readDecisionLogs(ctx, in.restored)
	if err != nil {
		return nil, err
	}

	candidates := filter(receivers, func(r *receiver) bool { return r.mayHaveNewerBackup(in.config) })
	all, err := examine(ctx, in.config, candidates, startedEarly, logs)
	if err != nil {
		return nil, err
	}
	for _, r := range all {
		if backup := newerBackupOf(r, in.config); backup.atRisk() {
			found[r.id()] = backup
		}
	}

	return found, nil
}

// mayHaveNewerBackup reports whether the consumer was restored, and reads the repeated events of another database.
// One backup has both the claims and the events of its own database, so those always agree.
func (r *receiver) mayHaveNewerBackup(c Config) bool {
	isOther := func(d *database) bool { return d.Name != r.Database }

	return c.isRestored(r.Database) && slices.ContainsFunc(r.sources.withConsumers(), isOther)
}

// newerBackupOf leaves out the lost events that the consumer has not processed. originals.go withholds those.
func newerBackupOf(r examined, c Config) *newerBackup {
	b := &newerBackup{
		receiver:      r.receiver,
		unrepeated:    make(map[string]string),
		contents:      make(map[string]int),
		lastProcessed: r.lost.LastProcessed,
		repeats:       r.repeats,
		unlisted:      r.lost.Unlisted != nil && !c.skips(stepCompare),
	}
	for _, key := range r.lost.Processed {
		content := r.lost.Events[key]
		b.unrepeated[key] = content
		b.contents[content]++
	}

	return b
}

// atRisk reports whether the consumer may have processed an event although it does not know the event's key.
func (b *newerBackup) atRisk() bool {
	return len(b.unrepeated) > 0 || b.repeats.reusedKey || b.unlisted
}

// mayHaveFirstVersion reports whether a consumer that is at risk may have processed this event under another ID.
func (b *newerBackup) mayHaveFirstVersion(event *reconcile.Kept) bool {
	if b.repeats.reusedKey {
		return true
	}

	happenedLater := !b.unlisted && !event.MayPrecede(b.lastProcessed)
	if happenedLater || b.repeats.stableIDs[b.kindOf(event)] {
		return false
	}
	if !b.repeats.hasStableIDs(event.Topic) {
		return true
	}

	// Other types of its topic come back under their IDs, so the consumer most likely ignores this type, or has not met it
	// yet. But a release may have changed a derived ID, and an ID that a handler chose may be new in each run.
	return b.contents[b.ContentOf(event)] > 0 || !mayBeDerived(event.EventID())
}

// mayBeDerived reports whether an event's ID has one of the forms that identity.Derive returns.
func mayBeDerived(id string) bool {
	parsed, err := uuid.Parse(id)

	return err == nil && (parsed.Version() == 7 || parsed.Version() == 8)
}

// noteRepeated removes a key from the lost events, if it is one of theirs.
func (b *newerBackup) noteRepeated(key string) {
	if content, lost := b.unrepeated[key]; lost {
		b.contents[content]--
		delete(b.unrepeated, key)
	}
}

// mayDouble reports whether a consumer must not get a withheld event yet. An event with a known key doubles nothing, and an
// ordered consumer needs it, because its group waits for the event's new number.
func (all newerBackups) mayDouble(ctx context.Context, c *reconcile.Comparison, event *reconcile.Kept) (bool, error) {
	b := all[consumerID{c.Database, c.Consumer}]
	if b == nil || !b.atRisk() || !b.mayHaveFirstVersion(event) {
		return false, nil
	}

	own, err := b.StatesOf(ctx, []recovery.Sent{event.Sent})

	return !slices.ContainsFunc(own, knowsKey), err
}

// safeFor returns the withheld events that a consumer may get now.
func (all newerBackups) safeFor(ctx context.Context, c *reconcile.Comparison, events []*reconcile.Kept) ([]*reconcile.Kept, error) {
	var safe []*reconcile.Kept
	for _, m := range events {
		risky, err := all.mayDouble(ctx, c, m)
		if err != nil {
			return nil, err
		}
		if !risky {
			safe = append(safe, m)
		}
	}

	return safe, nil
}

// topics returns the topics that the consumers read.
func (all newerBackups) topics() []string {
	var topics []string
	for _, b := range all {
		topics = append(topics, b.Topics...)
	}
	slices.Sort(topics)

	return slices.Compact(topics)
}

// noteRepeats takes account of further repeated events, which saves listing the claims again for each of them.
func (all newerBackups) noteRepeats(ctx context.Context, c *reconcile.Comparison, producer *database, page []recovery.Sent) error {
	b := all[consumerID{c.Database, c.Consumer}]
	if b == nil {
		return nil
	}

	own, err := b.StatesOf(ctx, page)
	if err != nil {
		return err
	}
	for _, m := range own {
		b.noteRepeated(m.Key)
		b.noteRepeated(inbox.StoredKey(m.EventID()))
	}
	b.repeats.add(b.receiver, producer, own)

	return nil
}
