package ops

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// maxOutboxDelay is how long a message may wait for a relay that runs.
const maxOutboxDelay = 5 * time.Minute

// Problem is one thing that needs an operator.
type Problem struct {
	Area Area
	Text string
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

type problems []Problem

func (p *problems) addf(area Area, format string, args ...any) {
	*p = append(*p, Problem{area, fmt.Sprintf(format, args...)})
}

// Problems is the one rule for the exit status of the CLI and the headline of the console.
func (h Health) Problems() []Problem {
	var p problems
	for _, u := range h.Unknown {
		p.addf(Unreachable, "%s", u)
	}
	for _, q := range h.Queues {
		p.addQueue(q)
	}
	p = append(p, backlogOf(h.Queues).Problems()...)
	for _, o := range h.Outboxes {
		p.addOutbox(o)
	}
	for _, u := range h.Uncertain {
		p.addf(InCalls, "%s: %s", u.Consumer, Plural(u.Count, "uncertain call"))
	}
	for _, w := range h.Order {
		p.addOrder(w)
	}
	for _, r := range h.Recovering {
		p.addf(InSent, "%s", r)
	}
	for _, c := range h.Missing {
		p.addf(InSent, "%s lacks at least %s", c.Consumer, Plural(c.Missing, "sent message"))
	}

	return p
}

func (p *problems) addQueue(q Queue) {
	if q.Down() {
		p.addf(InConsumer, "%s: the consumer is %s", q.Label(), q.State)
	}
	if n := q.Dead(); n > 0 {
		p.addf(InLetters, "%s: %s", q.Label(), Plural(n, "dead letter"))
	}
}

func (p *problems) addOutbox(o OutboxHealth) {
	name, waiting := strings.TrimSpace("outbox "+o.Database), Plural(o.Waiting, "unsent message")
	if o.Aside > 0 {
		p.addf(InOutbox, "%s: the broker refused %s", name, Plural(o.Aside, "message"))
	}

	switch {
	case o.Waiting == 0:
	case o.Relay == "":
		p.addf(InOutbox, "%s: %s, and no relay runs", name, waiting)
	case time.Since(o.Oldest) > maxOutboxDelay:
		cause := cmp.Or(UnroutedText(o.Unrouted), "see the relay's log")
		p.addf(InOutbox, "%s: %s since %s, %s", name, waiting, o.Oldest.UTC().Format(time.DateTime+"Z"), cause)
	}
}

// Problems are those that collecting does not solve.
func (b Backlog) Problems() []Problem {
	var p problems
	for _, queue := range slices.Sorted(maps.Keys(b.Unstorable)) {
		p.addf(InLetters, "%s: the database refused %s, see the collector's log",
			queue, Plural(b.Unstorable[queue], "dead letter"))
	}
	for _, q := range b.Blind {
		p.addf(InLetters, "%s: dead letters are not counted, because there is no queue %s: create it; "+
			"if it has another name, migrate and restart the service, or collect from it once", q.Name, q.Broker.DeadLetterQueue)
	}

	return p
}
