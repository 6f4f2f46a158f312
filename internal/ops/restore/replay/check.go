package replay

import (
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// risk is a way in which a replayed message could take effect twice.
type risk uint8

const (
	safe risk = iota
	claimPurged
	ruleUndated
	stillQueued
	notDerived
	callForgotten
	riskKinds
)

// risky counts the messages that have one risk.
type risky struct {
	n, leftOut  int64
	first, last time.Time // of sending
}

// riskOf returns what no flag has accepted.
func (r *Plan) riskOf(m *reconcile.Kept) risk {
	restore := r.Site.Restore
	history := m.LocalAt.Before(r.Registered) && (restore.ID == 0 || m.FirstTime().After(restore.At))

	switch {
	case m.State == reconcile.Purged && (!r.config.Force || r.Selection.Restored && r.Selection.Declared.BackupAt.IsZero()):
		return claimPurged
	case r.config.Intact || history:
	case r.RuleUndated(m):
		return ruleUndated
	case m.FormerKey != "" && r.surelyQueued(m):
		return stillQueued
	case r.Site.Outbox != nil && !r.DerivedFor(m) && !r.config.Force:
		return notDerived
	case ledgers.MakesCalls(r.Registration) && r.Subscription == nil, r.Site.MakesCalls && restore.Phase != recovery.Replay && !m.FirstTime().Before(restore.At):
		return callForgotten
	}

	return safe
}

// surelyQueued reports that the broker's count puts a message into the queue, and that no replay has.
func (r *Plan) surelyQueued(m *reconcile.Kept) bool {
	queue := r.QueueStatus()
	counted := queue.Unattended() && queue.Depth.Waiting > 0

	return counted && m.State == reconcile.Queued && r.LastReplay().Before(r.Site.Restore.At) && !r.config.Force
}

// leavesOut reports that a risky message was not asked for, so that it is no reason to refuse: it may lie before the
// default period, or it is live traffic of a new consumer that is filled with history.
func (r *Plan) leavesOut(m *reconcile.Kept, why risk) bool {
	if why == claimPurged {
		return r.Selection.Since.IsZero() && !r.Selection.Restored
	}

	return m.State != reconcile.Missing && !r.Selection.Since.IsZero() && r.Selection.Since.Before(r.Registered) && r.Site.Restore.ID == 0
}

// wants reports whether a message that is not accounted for is among those that were asked for.
func (r *Plan) wants(m *reconcile.Kept) bool {
	asked := !r.config.OnlyMissing || m.State == reconcile.Missing || m.State == reconcile.Purged

	return asked && (r.config.Only == nil || r.config.Only(r, m))
}

// consider adds a message to the plan.
func (r *Plan) consider(m *reconcile.Kept) error {
	if !r.wants(m) {
		return nil
	}

	switch why := r.riskOf(m); {
	case why == safe:
		if r.Planned++; r.Planned == 1 {
			r.oldest = m.LocalAt
		}
		r.newest = m.LocalAt
		producer := m.Producer().Name
		r.lastPlanned[producer] = max(r.lastPlanned[producer], m.ID)
	case r.leavesOut(m, why):
		r.risks[why].leftOut++
	default:
		if r.risks[why].n++; r.risks[why].n == 1 {
			r.risks[why].first = m.LocalAt
		}
		r.risks[why].last = times.Later(r.risks[why].last, m.At)
	}

	return nil
}

// sends is consider for a later pass.
func (r *Plan) sends(m *reconcile.Kept) bool {
	if m.State.Accounted() {
		return false
	}
	r.MarkMissing(m)

	return r.wants(m) && r.riskOf(m) == safe
}

// Taken reports whether the consumer has dealt with a message since the replay began, if only by failing.
func (r *Plan) Taken(m *reconcile.Kept) bool {
	return m.State.Accounted() || m.Failed && m.Due.After(r.begun)
}

// refusals says why nothing may be sent, each with its fix.
func (r *Plan) refusals() (all []advice.Text) {
	add := func(format string, args ...any) { all = append(all, advice.Textf(format, args...)) }

	switch phase := r.Site.Restore.Phase; {
	case r.NotCompared != nil && r.Selection.Consumer != "":
		return []advice.Text{r.NotCompared}
	case phase == recovery.Hold:
		return []advice.Text{advice.Textf("its recovery is in the phase hold, in which no handler runs: "+
			"continue with %s",
			advice.Recover)}
	case phase == recovery.Replay && r.config.Intact:
		return []advice.Text{advice.Prose("its database is being recovered from a restore, so it is not intact: " +
			"leave out --intact")}
	}

	if n := r.risks[ruleUndated].leftOut + r.risks[notDerived].leftOut + r.risks[callForgotten].leftOut; n > 0 {
		r.Notef("%s since its first registration may still be queued, and are left out", advice.Plural(n, "message"))
	}
	if k := r.risks[ruleUndated]; k.n > 0 {
		unlessIntact := "give --intact if its database was not restored; otherwise "
		if r.Selection.Restored {
			unlessIntact = ""
		}
		add("it lacks %s from before its key rule was changed, and a restore forgets under which rule they ran: %s%s",
			advice.Plural(k.n, "message"), unlessIntact, r.AskForDates(k.first))
	}
	if k := r.risks[stillQueued]; k.n > 0 {
		add("%s from before the declared change of its key rule are still queued, and would run under both rules: give the time "+
			"at which the old version first stopped, which is before %s", advice.Plural(k.n, "message"), times.Stamp(k.first))
	}
	switch k := r.risks[claimPurged]; {
	case k.n == 0:
	case r.Selection.Restored:
		add("it may lack %s, but %s: give the time up to which the backup had handled its messages with --backup-at TIME. "+
			"If that is earlier, add --force, which runs the later ones that have no claim", advice.Plural(k.n, "message"), r.WhyCutoff())
	default:
		add("%s may run twice, because %s: begin later with --since %s, or accept that with --force",
			advice.Plural(k.n, "message"), r.WhyCutoff(), times.Stamp(k.last.Add(time.Second)))
	}
	if k := r.risks[notDerived]; k.n > 0 {
		add("it may have handled %s without KeepSent, so after a restore it would publish their events again with new IDs: "+
			"give --intact if its database was not restored, or --force if its handlers publish nothing or only IDs that "+
			"they choose", advice.Plural(k.n, "message"))
	}
	if k := r.risks[callForgotten]; k.n > 0 {
		fix := advice.Textf("otherwise run %s", advice.Recover)
		if r.Subscription == nil {
			fix = advice.Textf("otherwise set KeepSent in its service, and run %s", advice.Recover)
		}
		add("its service makes calls, and after a restore it would repeat those of %s: give --intact if its database was not "+
			"restored; %s", advice.Plural(k.n, "message"), fix)
	}
	if !r.config.LeaveUnproven {
		for _, s := range r.Unproven {
			add("it has never received %s, which may go to another broker: name each publisher that it reads, as in --from %s",
				s.String(), shell.Word(s.From()))
		}
	}
	if why := r.obstacle(); why != "" && (r.Planned > 0 || len(all) > 0) {
		add("%s", why)
	}

	return all
}

// obstacle says what keeps any message from being sent, or "".
func (r *Plan) obstacle() string {
	switch {
	case r.Registration.Mode == inbox.Observe:
		return "it is in mode observe, which runs duplicates: change it to mode enforce first"
	case r.Queue == "":
		return "it has registered no queue: set Queue in its configuration, and start it"
	case r.Site.Audit == nil:
		return "its inbox is in no SQL database, where the replay would be recorded: send the messages with a program of your own"
	case r.Subscription != nil:
	case r.config.Queues == nil || r.system.VirtualHost() != r.Broker:
		const unkept = "it does not have KeepSent, so the messages cannot go through its outbox: set that"
		hasNoQueues := r.Traits.Scheme == "" || traits.Presume(r.Broker).DatabaseQueues // ActiveMQ takes them beside the table
		onlyInTable := r.Traits.DatabaseQueues && !r.Traits.VirtualHosts && hasNoQueues
		if onlyInTable || r.Broker == port.Unnamed {
			return unkept // only its service can publish to its queue
		}
		return fmt.Sprintf("%s, or give the URL of its broker %q", unkept, r.Broker)
	case r.QueueStatus().Depth != nil && r.QueueStatus().Depth.Missing:
		return fmt.Sprintf("its queue %q does not exist: start its service, or create the queue", r.Queue)
	}

	return ""
}
