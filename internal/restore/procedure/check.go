package procedure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/groups"
	"github.com/sekali-mq/sekali/internal/operate/queues"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// freshRecord is the age up to which a recorded recovery is taken for the one that the operator means.
	freshRecord = time.Hour
	// nearly is how far apart two times can be that mean one moment: a heartbeat is older than its backup.
	nearly = time.Minute
)

// restored is a database that was restored.
type restored struct {
	system.Database

	store *recovery.Store
	// restore is the one that is being recovered. Its ID is 0 until it is recorded.
	restore recovery.Restore
	former  int64    // the ID of the one before
	topics  []string // that its consumers read
	raised  int64    // counters
	// backup is the last sign of life in it, or zero. running says that its relay runs: heartbeats begin later.
	backup  time.Time
	running bool
	// startedEarly is the mark recovery.StartedEarly.
	startedEarly bool

	// logs has one partition of each consumer that reads Kafka.
	logs []queues.Partition

	// The comparison of repeated events sets these.
	audit       *recovery.Audit
	decided     []string  // see readDecided
	timersUntil time.Time // when the last timer of the lost period fires again, or zero if none is left
}

// failed names the database in an error, which may be nil.
func (d *restored) failed(err error) error {
	if err == nil {
		return nil
	}

	return d.Unreachable(system.PartDatabase, err)
}

func namesOf(all []*restored) string {
	names := make([]string, len(all))
	for i, d := range all {
		names[i] = d.Name
	}

	return strings.Join(names, ", ")
}

func (r *recoverer) in(phase recovery.Phase) []*restored {
	return slices.DeleteFunc(slices.Clone(r.sites), func(d *restored) bool { return d.restore.Phase != phase })
}

// unfinished are the databases whose services are held.
func (r *recoverer) unfinished() []*restored {
	return slices.DeleteFunc(slices.Clone(r.sites), func(d *restored) bool {
		return d.restore.ID == 0 || d.restore.Phase == recovery.Done
	})
}

// check changes nothing, and refuses what a later step would.
func (r *recoverer) check(ctx context.Context) error {
	if err := r.checkOthers(ctx); err != nil {
		return err
	}
	sites, err := r.open(ctx)
	if err != nil {
		return err
	}

	if err := cmp.Or(r.dateRules(ctx, false), r.declareStable(ctx, false)); err != nil {
		return err
	}
	for _, d := range sites {
		if err := r.examine(ctx, d); err != nil {
			return err
		}
		if len(d.logs) > 0 && d.rereadsAll() {
			continue
		}
		if err := r.checkUnkept(ctx, r.lostBy(d), r.lossOf(d)); err != nil {
			return err
		}
	}
	r.sites = sites
	for _, d := range r.in(recovery.Hold) {
		r.adviseSequences(ctx, d, d.store.DB)
	}

	for _, d := range sites {
		if d.restore.ID == 0 {
			return r.confirm("Hold the services of " + namesOf(sites) + ", and let them repeat their work since the backup")
		}
	}

	return nil
}

// checkOthers needs the whole system, and no other recovery in it.
func (r *recoverer) checkOthers(ctx context.Context) error {
	if len(r.Unknown) > 0 {
		return fmt.Errorf("%w; a recovery needs all of the system", r.Unknown[0])
	}

	for _, d := range r.Databases {
		store, err := d.SentStore(ctx)
		if err != nil {
			return d.Unreachable(system.PartDatabase, err)
		}
		if slices.Contains(r.Restored, d.Name) {
			continue
		}
		if store == nil {
			r.reportf(Warning, "%s does not have KeepSent: nothing that it has sent can be replayed.", d.Name)
			continue
		}

		switch restore, err := store.Restore(ctx); {
		case err != nil:
			return d.Unreachable(system.PartDatabase, err)
		case restore.Phase != recovery.Done:
			both := advice.Recover.With(r.Restored...).With(d.Name).Why()
			return advice.Errorf("the recovery of %s is not finished: %s", d.Name, both)
		}
	}

	return nil
}

// open reads the named databases.
func (r *recoverer) open(ctx context.Context) (all []*restored, err error) {
	var known []string
	for _, d := range r.Databases {
		known = append(known, d.Name)
	}

	for _, name := range slices.Compact(slices.Sorted(slices.Values(r.Restored))) {
		at := slices.Index(known, name)
		if at < 0 {
			return nil, fmt.Errorf("there is no database %q: name one of %s", name, strings.Join(known, ", "))
		}

		d := &restored{Database: r.Databases[at]}
		if d.store, err = d.SentStore(ctx); d.store == nil && err == nil {
			return nil, d.byHand(ctx, "lacks the tables of KeepSent")
		}
		if err == nil {
			err = d.read(ctx)
		}
		if err != nil {
			return nil, d.Unreachable(system.PartDatabase, err)
		}
		all = append(all, d)
	}

	return all, nil
}

func (d *restored) read(ctx context.Context) (err error) {
	if d.restore, err = d.store.Restore(ctx); err != nil {
		return err
	}
	if err := d.readTopics(ctx); err != nil {
		return err
	}
	if _, err := d.readLogs(ctx); err != nil {
		return err
	}
	if d.running, err = d.store.Relaying(ctx); err != nil || d.Inbox == nil {
		return err
	}

	processes, err := d.Inbox.Processes(ctx)
	for _, p := range processes {
		if !d.running || !inbox.Running(p) {
			d.backup = times.Later(d.backup, p.Seen)
		}
	}

	return err
}

// readTopics adds to those that it knows.
func (d *restored) readTopics(ctx context.Context) error {
	subscriptions, err := d.store.Subscriptions(ctx)
	for _, sub := range subscriptions {
		if !slices.Contains(d.topics, sub.Topic) {
			d.topics = append(d.topics, sub.Topic)
		}
	}

	return err
}

// byHand is the refusal of a database whose services would not obey a recovery.
func (d *restored) byHand(ctx context.Context, why string) error {
	if logs, _ := d.readLogs(ctx); len(logs) > 0 { // only for the hint
		return fmt.Errorf("%s %s, but can read Kafka again: recover it in a command of its own", d.Name, why)
	}

	return advice.Errorf("%s %s, so its repeated work would get new event IDs and call keys, and take effect twice. "+
		"To recover by hand, before its service starts: advance its ID sequences, for each consumer %s then %s and, if you accept those "+
		"doubled effects, %s",
		d.Name, why, advice.InboxHorizon.With("CONSUMER", "now").Why(), advice.OrderAdvance.With(d.Name).Why(),
		advice.Replay.With("CONSUMER").Flag("--since", "TIME").Flags("--force").Why())
}

// examine decides which restore is meant, and says what its recovery will do.
func (r *recoverer) examine(ctx context.Context, d *restored) error {
	bounds, err := d.store.Bounds(ctx)
	if err != nil {
		return d.Unreachable(system.PartDatabase, err)
	}
	if len(d.topics) == 0 && bounds.Last == 0 && !r.Force {
		return d.byHand(ctx, "shows no sign of KeepSent, neither a subscription nor a sent message")
	}

	counters, err := groups.AdvanceCounters(ctx, r.System, d.Name, true, r.Note)
	if err != nil {
		return err
	}
	if len(counters.Unknown) > 0 {
		return counters.Unknown[0]
	}
	if err := r.refuseSecondRestore(ctx, d, bounds.Now); err != nil {
		return err
	}
	if err := r.choose(d, bounds.Now, counters.Raised); err != nil {
		return err
	}
	for _, reader := range counters.Readers {
		if !slices.Contains(r.Restored, reader.Database) {
			r.readers = append(r.readers, reader)
		}
	}
	if d.restore.Phase == recovery.Done {
		return nil
	}

	var planned int64
	if d.Inbox != nil {
		if err := r.checkReach(ctx, d, bounds.Now); err != nil {
			return err
		}
		if err := r.checkRepeatable(ctx, d); err != nil {
			return err
		}
		plan, err := r.plan(ctx, d)
		if err != nil {
			return err
		}
		planned, _ = plan.Total()
	}
	if len(d.logs) > 0 && planned == 0 {
		r.reportf(Result, "%s has %s to advance.", d.Name, advice.Plural(counters.Raised, "counter"))
		return nil
	}
	r.reportf(Result, "%s lacks %s, queued ones included, and has %s to advance.", d.Name, advice.Plural(planned, "message"), advice.Plural(counters.Raised, "counter"))

	return nil
}

// choose applies the rule of Recover. behind counts the counters that consumers are ahead of.
func (r *recoverer) choose(d *restored, now time.Time, behind int64) error {
	last, upNow := d.restore, times.RoundUp(now)
	if last.ID == 0 || r.At.After(last.At) {
		switch {
		case r.At.After(now.Add(nearly)):
			return fmt.Errorf("%s is in the future: give the time at which the lost database stopped", times.Stamp(r.At))
		case !r.At.IsZero() && r.At.Before(now.Add(-nearly)) && r.At.Before(d.backup.Add(nearly)):
			return advice.Errorf("%s was at work until %s, so %s is too early: give the time at which the lost "+
				"database stopped, "+
				"not that of its backup. A later time is safe: %s",
				d.Name, times.Stamp(d.backup), times.Stamp(r.At), r.commandAt(upNow))
		}

		d.former = last.ID
		if d.restore = (recovery.Restore{At: times.RoundUp(r.At), Phase: recovery.Hold}); r.At.IsZero() {
			d.restore.At = upNow
		}
		return nil
	}

	state := "has finished its recovery from the restore of " + times.Stamp(last.At)
	if last.Phase != recovery.Done {
		state = "has begun its recovery from the restore of " + times.Stamp(last.At)
	}
	again := advice.Textf("If it was restored again since: %s", r.commandAt(times.Later(upNow, last.At.Add(time.Second))))

	switch {
	case behind > 0 && last.Phase != recovery.Hold && !slices.ContainsFunc(r.Skip, waits):
		return advice.Errorf("%s %s, but has %s behind, as after another restore. %s",
			d.Name, state, advice.Plural(behind, "counter"), again)
	case r.At.IsZero() && now.Sub(last.Changed) > freshRecord:
		return advice.Errorf("%s %s, but a backup would have that record, too. %s If not: %s",
			d.Name, state, again, r.commandAt(last.At))
	}
	if !r.At.Equal(last.At) {
		r.reportf(Warning, "%s %s, so no new one is recorded. %s", d.Name, state, again)
	}

	return nil
}

// checkReach refuses a backup that is older than the kept messages.
func (r *recoverer) checkReach(ctx context.Context, d *restored, now time.Time) error {
	if d.rereadsAll() || d.backup.IsZero() {
		return nil
	}

	some, shortest := false, time.Duration(0)
	for _, producer := range r.Databases {
		store, _ := producer.SentStore(ctx) // checkOthers has opened it
		if store == nil {
			continue
		}

		first, err := store.SentPage(ctx, recovery.SentFilter{Topics: d.topics, Limit: 1})
		period, periodErr := store.Period(ctx)
		if err := errors.Join(err, periodErr); err != nil {
			return producer.Unreachable(system.PartDatabase, err)
		}
		if some = some || len(first) > 0; period > 0 {
			shortest = min(period, cmp.Or(shortest, period))
		}
		if len(first) == 0 || slices.Contains(r.Restored, producer.Name) || !first[0].At.After(d.backup.Add(nearly)) {
			continue
		}

		gap := fmt.Sprintf("%s has kept messages for %s only since %s, and the backup is of about %s",
			producer.Name, d.Name, times.Stamp(first[0].At), times.Stamp(d.backup))
		if now.Sub(d.backup) > period && !r.Force {
			return fmt.Errorf("%s: older ones have expired. Restore a newer backup, or accept their loss with --force", gap)
		}
		r.reportf(Warning, "%s: anything that it sent in between cannot be replayed.", gap)
	}

	if !some && now.Sub(d.backup) > shortest && !r.Force {
		return fmt.Errorf("no given database keeps a message for %s, so those since its backup of about %s may have expired, "+
			"or have another producer. Give that database, or accept their loss with --force", d.Name, times.Stamp(d.backup))
	}

	return nil
}

// plan is the dry run of the replay, with its refusals. d is nil for a lost broker.
func (r *recoverer) plan(ctx context.Context, d *restored) (replay.Replayed, error) {
	sel, c := reconcile.Selection{}, replay.Config{DryRun: true, Force: r.Force, Intact: r.LostBroker}
	if d != nil {
		sel, c.Assumed = r.lostBy(d), &recovery.Restore{ID: d.former + 1, At: d.restore.At, Phase: recovery.Replay}
		c.Only = func(one *replay.Plan, _ *reconcile.Kept) bool { return !d.rereads(one.Consumer) }
	}

	plan, err := replay.Run(ctx, r.System, sel, c)
	err = cmp.Or(asUnfinished(plan, err), plan.Unread())
	for _, one := range plan.Plans {
		if one.NotCompared != nil && !one.Registration.Paused() {
			r.reportf(Left, "%s gets no replay: %s", one.Consumer, one.NotCompared)
		}
	}

	return plan, err
}
