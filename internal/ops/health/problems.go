package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Problems is the one rule for the exit status of the CLI, the headline of the console and the alerts. A system is
// healthy if six statements are shown, and each problem is a reason why one of them is not.
func (h Health) Problems() []problem.Problem {
	var p problem.List
	for _, statement := range []func(*problem.List){h.hasRows, h.runs, h.succeeds, h.keepsUp, h.isRead, h.needsNobody} {
		statement(&p)
	}

	return p
}

// hasRows states that everything that takes work was read.
func (h Health) hasRows(p *problem.List) {
	for _, u := range h.Unknown {
		p.Addf(problem.Problem{Area: problem.Unreachable, Kind: problem.KindUnreachable, Part: u.What()}, "%s", u)
	}
}

// runs states that each consumer and endpoint has a live instance that can read its queue and write its database.
func (h Health) runs(p *problem.List) {
	for _, q := range h.Queues {
		addStops(p, q)
		addHandBack(p, q)
		stall, stalls := oldestStall(q)
		switch {
		case q.HandBack != nil && q.HandBack.Done: // it need not run
		case q.Down():
			cause := nextWhileDown(q)
			stalled := stalls > 0 && q.State == dlq.Absent
			if q.Diagnosed || stalled || q.State == dlq.StoppedItself || q.State == dlq.Silent && q.Broker != nil {
				cause = advice.Read(": " + errortext.Failure(q.Why).WithoutStack())
			}
			p.Addf(q.Problem(problem.InConsumer, problem.Kind(q.State)), "%s: the consumer is %s%s", q.Label(), q.State, cause)
		case q.WaitsAsPlanned():
			p.Addf(q.Problem(problem.InConsumer, problem.KindStalled), "%s: waiting since %s: %s",
				q.Label(), utc(stall.Since), advice.Read(stall.Text))
		case stalls > 0:
			p.Addf(q.Problem(problem.InConsumer, problem.KindStalled), "%s: stalled in %d of %s since %s: %s",
				q.Label(), stalls, advice.Plural(len(q.Instances), "instance"), utc(stall.Since), advice.Read(stall.Text))
		case q.Broker != nil && q.Broker.Stranded > 0:
			p.Addf(q.Problem(problem.InConsumer, problem.KindBacklog), "%s: no consumer reads %s on another node of the broker: %s",
				q.Label(), advice.Plural(q.Broker.Stranded, "message"), history.UnreadNodeFix)
		}
	}
	for _, e := range h.Endpoints {
		if e.State == dlq.Absent {
			p.Addf(e.Problem(problem.InConsumer, problem.KindAbsent), "%s: the endpoint is absent: %s", e.Name, e.Why)
		}
	}
	for _, in := range h.Instances {
		addInstance(p, h, in)
	}
	for _, s := range h.Silent {
		about := problem.Problem{Area: problem.InConsumer, Kind: problem.KindSilentInstance, Database: s.Database, Service: s.Service}
		p.Addf(about, "%s", s.Advice())
	}
	for _, r := range h.Restarts {
		about := problem.Problem{Area: problem.InConsumer, Kind: problem.KindRestarting, Database: r.Database, Service: r.Service}
		p.Addf(about, "%s", r.Advice())
	}
}

// succeeds states that few messages and requests fail, and that nothing fails in the background.
func (h Health) succeeds(p *problem.List) {
	for _, q := range h.Queues {
		if q.Failing != nil {
			p.Addf(q.Problem(problem.InConsumer, problem.KindFailing), "%s: %s: %s",
				q.Label(), q.Failing, advice.Read(causeOf(q, h.At)))
		}
	}
	for _, e := range h.Endpoints {
		if e.Failing != nil {
			p.Addf(e.Problem(problem.InConsumer, problem.KindFailing), "%s: %d of %s failed: %s",
				e.Name, e.Failing.Failed, advice.Plural(e.Failing.Of, "request"), advice.Read(causeOf(e, h.At)))
		}
	}
	h.addRecurring(p)
}

// keepsUp states that the delay of each queue and outbox is within its limit.
func (h Health) keepsUp(p *problem.List) {
	for _, q := range h.Queues {
		switch {
		case len(q.Stops) > 0: // more instances would not help
		case q.Broker != nil && q.Broker.Stranded > 0: // runs has the cause
		case q.Untouched:
			p.Addf(q.Problem(problem.InConsumer, problem.KindBacklog), "%s: a backlog of %s, and the running consumer takes none: "+
				"look for another client that holds the queue, or restart the service", q.Label(), advice.Plural(q.Delay.Waiting, "message"))
		case q.Delay.Behind && !q.Delay.OfStored:
			p.Addf(q.Problem(problem.InConsumer, problem.KindBehind), "%s: %s", q.Label(), q.DelayAdvice())
		}
	}
	h.addTableQueues(p)
	for _, o := range h.Outboxes {
		addStuck(p, h, o)
	}
}

// isRead states that no topic piles up without a consumer.
func (h Health) isRead(p *problem.List) {
	h.addAbandoned(p)
	for _, u := range h.Unread {
		about := problem.Problem{Area: problem.InOutbox, Kind: problem.KindUnread, Database: u.Database, Service: u.Service, Queue: u.Queue}
		p.Addf(about, "%s", u.Advice())
	}
}

// needsNobody states that nothing waits for a person.
func (h Health) needsNobody(p *problem.List) {
	for _, o := range h.Outboxes {
		if o.Copy != nil {
			p.Addf(problem.Problem{Area: problem.InOutbox, Kind: problem.KindCopy, Database: o.Database},
				"%s: %s", system.Named("outbox", o.Database), o.Copy.Advice(o.Database))
		}
	}
	for _, q := range h.Queues {
		if n := q.Dead(); n > 0 {
			step := next("to see why they failed: %s", advice.DLQKinds)
			if q.MoveTo != "" {
				step = advice.Textf("; %s", q.MoveAdvice())
			}
			if q.WaitingRun != "" {
				cancel := next("start one, or end the redrive: %s", advice.DLQRedrive.Flag("--cancel", q.WaitingRun).Why())
				step = advice.Textf(", and redrive %s waits for an instance of its service%s", q.WaitingRun, cancel)
			}
			p.Addf(q.Problem(problem.InLetters, problem.KindDeadLetters), "%s: %s%s", q.Label(), advice.Plural(n, "dead letter"), step)
		}
	}
	*p = append(*p, queues.BacklogOf(h.Queues).Problems()...)
	for _, o := range h.Outboxes {
		h.addAside(p, o)
	}
	for _, u := range h.Uncertain {
		p.Addf(problem.Problem{Area: problem.InCalls, Kind: problem.KindUncertain, Database: u.Database, Consumer: u.Consumer},
			"%s: %s%s", u.Consumer, queues.AtLeast(u.Count, "uncertain call", u.Partial),
			next("ask the other service whether they took effect, see %s", advice.CallsList))
	}
	for _, w := range h.Order {
		addOrder(p, w)
	}
	for _, r := range h.Recovering {
		p.Addf(problem.Problem{Area: problem.InSent, Kind: problem.KindRecovering, Database: r.Database}, "%s",
			r.Advice())
	}
	for _, c := range h.Missing {
		p.Addf(problem.Problem{Area: problem.InSent, Kind: problem.KindMissing, Database: c.Database, Consumer: c.Consumer},
			"%s lacks at least %s%s", c.Consumer, advice.Plural(c.Missing, "sent message"),
			next("they may be lost, see %s", advice.Reconcile))
	}
	*p = append(*p, h.losses...)
	for _, n := range h.lossySettings {
		about := problem.Problem{Area: problem.InConsumer, Kind: problem.KindMayLose, Database: n.Database, Service: n.Service}
		p.Addf(about, "%s", n.Advice())
	}
}

// oldestStall returns the oldest stall of the consumer, and how many instances have one.
func oldestStall(q queues.Queue) (oldest history.Stall, instances int) {
	for _, in := range q.Instances {
		if len(in.Stalls) > 0 {
			if instances++; instances == 1 || in.Stalls[0].Since.Before(oldest.Since) {
				oldest = in.Stalls[0]
			}
		}
	}

	return oldest, instances
}

// addInstance adds the stalls that no queue and no outbox shows.
func addInstance(p *problem.List, h Health, in queues.Instance) {
	for _, stall := range in.Stalls {
		shown := slices.ContainsFunc(h.Queues, func(q queues.Queue) bool {
			return q.Inbox == in.Database && q.Consumer == stall.Consumer &&
				slices.ContainsFunc(q.Instances, func(o queues.Instance) bool { return o.Process == in.Process })
		}) || stall.Part == history.Relay && h.outbox(in.Database) != nil
		if !shown && !stall.Recurs && !h.showsAsStops(in.Database, stall) {
			p.Addf(problem.Problem{Area: problem.InConsumer, Kind: problem.KindStalled, Database: in.Database, Service: in.Service},
				"%s on %s: stalled since %s: %s", in.Service, in.Process, utc(stall.Since),
				advice.Read(strings.ReplaceAll(stall.Text, "\n", "; ")))
		}
	}
}

func addStuck(p *problem.List, h Health, o OutboxHealth) {
	name := system.Named("outbox", o.Database)
	waiting := queues.AtLeast(o.Waiting, "unsent message", o.Partial)
	stuck := problem.Problem{Area: problem.InOutbox, Kind: problem.KindOutboxStuck, Database: o.Database}
	runs := slices.ContainsFunc(h.Instances, func(in queues.Instance) bool { return in.Database == o.Database })
	age := time.Since(o.Oldest)
	inHandover := age < history.Every || o.followsShutdown && age <= MaxOutboxDelay
	switch {
	case o.Waiting == 0:
	case o.Copy != nil: // needsNobody has the cause
	case o.Relay == "" && runs && inHandover: // another instance is about to take over the relay
	case o.Relay == "" && runs:
		p.Addf(stuck, "%s: %s, and no relay runs%s", name, waiting,
			next("an instance of its service has just sent a heartbeat, so look for the cause in its log"))
	case o.Relay == "":
		p.Addf(stuck, "%s: %s, and no relay runs%s", name, waiting, next("start its service, which sends them"))
	case age > MaxOutboxDelay, age > MaxSetback && o.Cause() != "":
		p.Addf(stuck, "%s: %s since %s, %s",
			name, waiting, utc(o.Oldest), advice.Read(cmp.Or(o.Cause(), "see the relay's log")))
	}
}

// Cause says which topics the relay cannot send, and why. It is empty if the relay reports nothing.
func (o OutboxHealth) Cause() string {
	var causes []string
	if len(o.Unrouted) > 0 {
		causes = append(causes, UnroutedText(o.Unrouted))
	}
	for _, s := range o.Setbacks {
		if s.Topic == "" {
			causes = append(causes, s.Text)
		} else if !slices.Contains(o.Unrouted, s.Topic) {
			causes = append(causes, fmt.Sprintf("topic %q: %s", s.Topic, s.Text))
		}
	}

	return strings.Join(causes, "; ")
}

func utc(t time.Time) string { return t.UTC().Format(time.DateTime + "Z") }
