package health

import (
	"cmp"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

func (h Health) addAside(p *problem.List, o OutboxHealth) {
	name := system.Named("outbox", o.Database)
	aside := problem.Problem{Area: problem.InOutbox, Kind: problem.KindOutboxRefused, Database: o.Database}
	if n := o.CountRefused(); n > 0 {
		p.Addf(aside, "%s: the broker refused %s%s", name, advice.Plural(n, "message"), h.nextAfterRefusal(o))
	}
	if o.Parked > 0 && o.Copy == nil {
		cause := o.Cause()
		if o.Relay == "" {
			cause = "no relay runs: start its service"
		}
		p.Addf(aside, "%s: no queue has taken %s, which will leave without a retry once one does; %s%s",
			name, advice.Plural(o.Parked, "message"), advice.Read(cmp.Or(cause, "the relay is trying again")),
			next("to see or discard them: %s", advice.OutboxList))
	}
	if o.Withheld > 0 {
		p.Addf(aside, "%s: a recovery withholds %s, which may take effect twice; this command compares them "+
			"with what consumers have processed, and sends the safe ones: %s",
			name, advice.Plural(o.Withheld, "repeated event"), advice.Recover.With(o.Database).Why())
	}
}

// nextAfterRefusal suggests no retry during a recovery, because that command would also send the withheld events.
func (h Health) nextAfterRefusal(o OutboxHealth) advice.Text {
	if slices.ContainsFunc(h.Outboxes, func(other OutboxHealth) bool { return other.Withheld > 0 }) {
		return next("to see why: %s", advice.OutboxList)
	}

	return next("to see why: %s; after the fix, send them with %s",
		advice.OutboxList, advice.OutboxRetry.Flag("--topic", cmp.Or(o.refusedTopic, "TOPIC")))
}
