package ops

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Problem is one thing that needs an operator.
type Problem struct {
	Area Area        `json:"-"`
	Kind ProblemKind `json:"problem"`
	// Text names the subject and the cause.
	Text string `json:"text"`

	// What it concerns. Each can be empty. Queue is the Label.
	Database string `json:"inbox,omitempty"`
	Service  string `json:"service,omitempty"`
	Consumer string `json:"consumer,omitempty"`
	Queue    string `json:"queue,omitempty"`
	// Part is the Unknown.What of one that is unreachable.
	Part string `json:"part,omitempty"`
}

// Area says where a problem is solved.
type Area string

// The areas.
const (
	InConsumer  Area = "consumer"
	InLetters   Area = "letters"
	InOutbox    Area = "outbox"
	InCalls     Area = "calls"
	InOrder     Area = "order"
	InSent      Area = "missing"
	Unreachable Area = "unreachable"
)

// ProblemKind is a word for what is wrong. Alerts and scripts match these words, so they never change.
type ProblemKind string

// The kinds.
const (
	KindAbsent  = ProblemKind(dlq.Absent)
	KindSilent  = ProblemKind(dlq.Silent)
	KindPaused  = ProblemKind(dlq.PausedByOperator)
	KindStopped = ProblemKind(dlq.StoppedItself)

	KindFailing       ProblemKind = "failing"
	KindStalled       ProblemKind = "stalled"
	KindBacklog       ProblemKind = "backlog"
	KindDeadLetters   ProblemKind = "dead_letters"
	KindUnstorable    ProblemKind = "unstorable"
	KindUncounted     ProblemKind = "uncounted"
	KindOutboxStuck   ProblemKind = "outbox_stuck"
	KindOutboxRefused ProblemKind = "outbox_refused"
	KindUncertain     ProblemKind = "uncertain_calls"
	KindOrderGap      ProblemKind = "order_gap"
	KindRecovering    ProblemKind = "recovering"
	KindMissing       ProblemKind = "missing"
	KindUnreachable   ProblemKind = "unreachable"
)

type problems []Problem

func (p *problems) addf(about Problem, format string, args ...any) {
	about.Text = fmt.Sprintf(format, args...)
	*p = append(*p, about)
}

func (q Queue) problem(area Area, kind ProblemKind) Problem {
	return Problem{Area: area, Kind: kind, Database: q.Inbox, Service: q.Service, Consumer: q.Consumer, Queue: q.Label()}
}

// Problems is the one rule for the exit status of the CLI, the headline of the console and the alerts.
func (h Health) Problems() []Problem {
	var p problems
	for _, u := range h.Unknown {
		p.addf(Problem{Area: Unreachable, Kind: KindUnreachable, Part: u.What()}, "%s", u)
	}
	for _, q := range h.Queues {
		p.addQueue(q)
	}
	for _, in := range h.Instances {
		p.addInstance(h, in)
	}
	p = append(p, backlogOf(h.Queues).Problems()...)
	for _, o := range h.Outboxes {
		p.addOutbox(o)
	}
	for _, u := range h.Uncertain {
		p.addf(Problem{Area: InCalls, Kind: KindUncertain, Database: u.Database, Consumer: u.Consumer},
			"%s: %s", u.Consumer, Plural(u.Count, "uncertain call"))
	}
	for _, w := range h.Order {
		p.addOrder(w)
	}
	for _, r := range h.Recovering {
		p.addf(Problem{Area: InSent, Kind: KindRecovering, Database: r.Database}, "%s", r)
	}
	for _, c := range h.Missing {
		p.addf(Problem{Area: InSent, Kind: KindMissing, Database: c.Database, Consumer: c.Consumer},
			"%s lacks at least %s", c.Consumer, Plural(c.Missing, "sent message"))
	}

	return p
}

func (p *problems) addQueue(q Queue) {
	if q.Down() {
		cause := ""
		if _, stalls := q.stall(); stalls > 0 && q.State == dlq.Absent || q.State == dlq.StoppedItself {
			cause = ": " + q.Why
		}
		p.addf(q.problem(InConsumer, ProblemKind(q.State)), "%s: the consumer is %s%s", q.Label(), q.State, cause)
	}
	if stall, n := q.stall(); n > 0 && !q.Down() {
		p.addf(q.problem(InConsumer, KindStalled), "%s: stalled in %d of %s since %s: %s",
			q.Label(), n, Plural(len(q.Instances), "instance"), utc(stall.Since), stall.Text)
	}
	if q.Untouched {
		p.addf(q.problem(InConsumer, KindBacklog), "%s: a backlog of %s, and the running consumer takes none: "+
			"look for another client that holds the queue, or restart the service", q.Label(), Plural(q.Broker.Waiting, "message"))
	}
	if q.Failing != nil {
		p.addf(q.problem(InConsumer, KindFailing), "%s: %s: %s", q.Label(), q.Failing, q.cause())
	}
	if n := q.Dead(); n > 0 {
		p.addf(q.problem(InLetters, KindDeadLetters), "%s: %s", q.Label(), Plural(n, "dead letter"))
	}
}

func (f Failing) String() string {
	if f.Of == 0 {
		return Plural(f.Failed, "message") + " failed"
	}

	return fmt.Sprintf("%d of %s failed", f.Failed, Plural(f.Of, "message"))
}

// stall returns the oldest stall of the consumer, and how many instances have one.
func (q Queue) stall() (oldest history.Stall, instances int) {
	for _, in := range q.Instances {
		if len(in.Stalls) > 0 {
			if instances++; instances == 1 || in.Stalls[0].Since.Before(oldest.Since) {
				oldest = in.Stalls[0]
			}
		}
	}

	return oldest, instances
}

func (q Queue) cause() string {
	switch {
	case len(q.Retries.Errors) > 0:
		return q.Retries.Errors[0].Text
	case q.LastError != nil:
		return q.LastError.Text
	}

	return "the log of its service has the error"
}

// addInstance adds the stalls that no queue and no outbox shows.
func (p *problems) addInstance(h Health, in Instance) {
	for _, stall := range in.Stalls {
		shown := slices.ContainsFunc(h.Queues, func(q Queue) bool {
			return q.Inbox == in.Database && q.Consumer == stall.Consumer &&
				slices.ContainsFunc(q.Instances, func(o Instance) bool { return o.Process == in.Process })
		}) || stall.Part == history.Relay && h.outbox(in.Database) != nil
		if !shown {
			p.addf(Problem{Area: InConsumer, Kind: KindStalled, Database: in.Database, Service: in.Service},
				"%s on %s: not ready since %s: %s", in.Service, in.Process, utc(stall.Since), strings.ReplaceAll(stall.Text, "\n", "; "))
		}
	}
}

func (p *problems) addOutbox(o OutboxHealth) {
	name, waiting := strings.TrimSpace("outbox "+o.Database), Plural(o.Waiting, "unsent message")
	if o.Aside > 0 {
		p.addf(Problem{Area: InOutbox, Kind: KindOutboxRefused, Database: o.Database},
			"%s: the broker refused %s", name, Plural(o.Aside, "message"))
	}

	stuck := Problem{Area: InOutbox, Kind: KindOutboxStuck, Database: o.Database}
	switch age := time.Since(o.Oldest); {
	case o.Waiting == 0:
	case o.Relay == "":
		p.addf(stuck, "%s: %s, and no relay runs", name, waiting)
	case age > MaxOutboxDelay, age > MaxSetback && o.Cause() != "":
		p.addf(stuck, "%s: %s since %s, %s", name, waiting, utc(o.Oldest), cmp.Or(o.Cause(), "see the relay's log"))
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

// Problems are those that collecting does not solve.
func (b Backlog) Problems() []Problem {
	var p problems
	for _, queue := range slices.Sorted(maps.Keys(b.Unstorable)) {
		p.addf(Problem{Area: InLetters, Kind: KindUnstorable, Queue: queue},
			"%s: the database refused %s, see the collector's log", queue, Plural(b.Unstorable[queue], "dead letter"))
	}
	for _, q := range b.Blind {
		p.addf(q.problem(InLetters, KindUncounted), "%s: dead letters are not counted, because there is no queue %s: "+
			"create it; if it has another name, migrate and restart the service, or collect from it once",
			q.Name, q.Broker.DeadLetterQueue)
	}

	return p
}
