package health

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Retirement is the plan to retire a consumer that no instance runs, and that has no stored messages or dead letters.
type Retirement struct {
	// Done says that the consumer is retired already.
	Done bool
	// Left is the work that it would never do, as far as an operator may accept that.
	Left []advice.Text
	// Notes say what becomes of its queue and its pause.
	Notes []advice.Text

	system   *system.System
	database system.Database
	consumer inbox.Consumer
}

// PlanRetirement checks what waits for a consumer of that database. It changes nothing.
func PlanRetirement(ctx context.Context, s *system.System, database string, c inbox.Consumer) (*Retirement, error) {
	h := Read(ctx, s, nil)
	if i := slices.IndexFunc(h.Unknown, func(u system.Unknown) bool { return u.Kind != system.TheBroker }); i >= 0 {
		return nil, advice.Errorf("not retired, because it is not known what waits: %w", h.Unknown[i])
	}
	if slices.ContainsFunc(h.Retired, func(r RetiredConsumer) bool { return r.Database == database && r.Consumer == c.Name }) {
		return &Retirement{Done: true}, nil
	}

	rows := slices.Concat(h.Queues, h.Endpoints)
	row := slices.IndexFunc(rows, func(q queues.Queue) bool { return q.Inbox == database && q.Consumer == c.Name })
	at := slices.IndexFunc(s.Databases, func(d system.Database) bool { return d.Name == database })
	if row < 0 || at < 0 {
		return nil, advice.Errorf("inbox %s has no consumer %q: see %s", database, c.Name, advice.InboxStats)
	}
	q := rows[row]
	if err := h.checkFinished(q, row < len(h.Queues)); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	r := &Retirement{system: s, database: s.Databases[at], consumer: c}
	if c.Queue != "" {
		r.Left = append(h.leftOnBroker(q), queues.UnsentTo(ctx, s, database, c)...)
		r.Notes = append(r.Notes, h.fateOfQueue(q))
	}
	if c.Paused() {
		r.Notes = append(r.Notes, advice.Textf("It stays paused if its handler returns: %s", advice.Resume.With(c.Name).Why()))
	}

	moved, err := positionsMoved(ctx, r.database, q)
	if err != nil {
		return nil, r.database.Explained(err)
	}
	if moved.After(q.Since) {
		r.Left = append(r.Left, advice.Textf("it has not run since its positions were moved: see %s", advice.OffsetsList))
	}

	return r, r.addCalls(ctx)
}

// checkFinished refuses a consumer that runs, or has messages that it has taken and not finished.
func (h *Health) checkFinished(q queues.Queue, hasQueue bool) error {
	switch {
	case len(q.Instances) > 0:
		return system.Refusef("not retired, because %s still runs on %s: first deploy a version without its handler. "+
			"A killed instance counts for %s", q.Consumer, q.Instances[0].Process, history.SilentAfter)
	case q.HandBack != nil && !q.HandBack.Done:
		return system.Refusef("not retired, because it is %s", q.HandBackAdvice())
	case q.Broker != nil && q.Broker.Retrying > 0:
		return system.Refusef("not retired, because its retry queues have %s: run its handler until they are done, or "+
			"make dead letters of them with %s", advice.Plural(q.Broker.Retrying, "message"),
			advice.CollectAll.With(q.Broker.RetryQueues...))
	case q.Uncollected() > 0:
		return system.Refusef("not retired, because it has %s: first %s",
			advice.Plural(q.Uncollected(), "uncollected dead letter"),
			advice.CollectAll.With(slices.Sorted(maps.Keys(q.Broker.DeadIn))...))
	case q.Letters > 0:
		return system.Refusef("not retired, because it has %s: redrive them while its handler runs, or give them up with %s",
			advice.Plural(q.Letters, "dead letter"), advice.DLQDiscard.Flag("--queue", q.Top.Queue).Why())
	case !hasQueue:
		return nil
	}

	if stored := h.storedWork(q.Inbox, q.Consumer); len(stored) > 0 {
		return system.Refusef("not retired: run its handler until this is finished: %s", advice.Join(stored, "; "))
	}

	return nil
}

// leftOnBroker describes the messages that a consumer has not taken, and the reasons why there may be more.
func (h Health) leftOnBroker(q queues.Queue) (left []advice.Text) {
	addf := func(format string, args ...any) { left = append(left, advice.Textf(format, args...)) }
	unread := slices.IndexFunc(h.Unknown, func(u system.Unknown) bool { return u.Kind == system.TheBroker })

	switch t := queues.TraitsOf(q.Status); {
	case q.HandBack != nil: // the other program reads the rest
		return nil
	case q.Broker == nil && unread >= 0:
		addf("its queue was not counted: %s", h.Unknown[unread])
	case q.Broker == nil && q.Uncounted != "":
		addf("its queue was not counted: %s", advice.Read(q.Uncounted))
	case q.Broker == nil && (t.VirtualHosts || t.Scheme != ""):
		addf("its queue was not counted: %s to the URL of its service", advice.SetBroker("set SEKALI_BROKER_URL"))
	case q.Broker == nil:
		addf("the CLI cannot count its backlog: check that with the broker's own tools")
	case q.Broker.Consumers > 0:
		addf("a client still reads %s: stop it if it is an instance with this handler", q.Label())
	case q.Broker.Waiting+q.Broker.Scheduled > 0:
		addf(`%s has %s: run its handler until they are done (if it was renamed, first see "%s")`, q.Label(),
			advice.Plural(q.Broker.Waiting+q.Broker.Scheduled, "waiting message"), advice.InboxCopyClaims.Flags("--help"))
	}

	for _, stop := range q.Stops {
		left = append(left, stop.Advice())
	}
	for _, c := range h.Missing {
		if c.Database == q.Inbox && c.Consumer == q.Consumer {
			addf("it lacks at least %s: see %s", advice.Plural(c.Missing, "sent message"), advice.Reconcile)
		}
	}

	return left
}

func (h Health) fateOfQueue(q queues.Queue) advice.Text {
	const fills = "Its queue %s fills while it is bound or producers send to it. Next: delete it on the broker"

	switch t := queues.TraitsOf(q.Status); {
	case t.Log:
		return advice.Prose("Its topic and its positions stay. Nothing piles up for it.")
	case h.hasSuccessor(q) && !t.OpaquePubSubs:
		return advice.Prose("Keep its queue, because another consumer reads it.")
	case q.Broker != nil && q.Broker.Missing:
		return advice.Prose("Its queue does not exist, so nothing piles up.")
	case t.OpaquePubSubs:
		return advice.Prose("Its queue or subscription may keep filling, which Sekali cannot see. Next: delete it on the broker.")
	case t.RetryQueues:
		return advice.Textf(fills+". Its retry and dead letter queues can stay or go.", q.Label())
	default:
		return advice.Textf(fills+", unless another program reads it.", q.Label())
	}
}

// addCalls adds the calls that may have taken effect, and whose answers are not committed.
func (r *Retirement) addCalls(ctx context.Context) error {
	if r.database.Calls == nil {
		return nil
	}

	var n int
	for _, state := range []string{"open", "made"} {
		for call, err := range ledgers.EachCall(ctx, r.database.Calls, state) {
			if err != nil {
				return r.database.Explained(err)
			}
			if call.Consumer == r.consumer.Name && (state == "made" || !call.First.IsZero()) {
				n++
			}
		}
	}
	if n > 0 {
		r.Left = append(r.Left, advice.Textf("%s may have taken effect, and only its handler can commit the answer: see %s",
			advice.Plural(n, "unfinished call"), advice.CallsList))
	}

	return nil
}

// Check refuses to leave work behind, unless the operator accepts that.
func (r *Retirement) Check(leaveBehind bool) error {
	if len(r.Left) == 0 || leaveBehind {
		return nil
	}

	return system.Refusef("not retired, because %s. If that work is not needed, add --leave-behind", advice.Join(r.Left, "; "))
}

// Confirm plans again after the operator's answer, and refuses if the consumer has work of a kind that was not shown.
// A backlog that was shown may have grown, because producers can keep sending.
func (r *Retirement) Confirm(ctx context.Context) error {
	now, err := PlanRetirement(ctx, r.system, r.database.Name, r.consumer)
	switch {
	case err != nil:
		return err
	case now.Done:
		return shown.Changedf("another operator has retired %s meanwhile", r.consumer.Name)
	case len(now.Left) > len(r.Left):
		return shown.Changedf("not retired, because more work would be left than was shown: %s", advice.Join(now.Left, "; "))
	}
	r.Left = now.Left

	return nil
}

// Apply retires the consumer, and writes what is Left to the audit log. It needs no lock against instances: the
// heartbeat of one that has started since the plan ends the retirement.
func (r *Retirement) Apply(ctx context.Context, n inbox.Note) error {
	store, ok := inboxlink.Of(r.database.Inbox).Store.(sqldb.InboxStore)
	if !ok {
		return system.Refusef("the store of inbox %s cannot record a retirement", r.database.Name)
	}

	action := driver.Action{Who: n.Who, Why: n.Why, Action: audit.ActionRetire, Consumer: r.consumer.Name}
	if len(r.Left) > 0 {
		action.Detail = secret.Mask("left behind: " + advice.Join(r.Left, "; ").String())
	}

	return r.database.Explained(store.Retire(ctx, r.consumer, action))
}
