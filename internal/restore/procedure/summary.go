package procedure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
)

// accept adds a flag to the command that follows when the operator has dealt with the problems.
func (r *recoverer) accept(flag ...string) {
	if !slices.ContainsFunc(r.accepting, func(other []string) bool { return slices.Equal(flag, other) }) {
		r.accepting = append(r.accepting, flag)
	}
}

// summarise ends a recovery with what it has proven, what it cannot see, what is left, and the next command.
func (r *recoverer) summarise(result reconcile.Reconciliation) {
	total := result.Total()
	reread := slices.ContainsFunc(r.sites, func(d *restored) bool { return len(d.logs) > 0 })
	switch lacked := len(result.Problems()) > 0 || len(result.Unknown) > 0; {
	case reread && total.Sent == 0:
		if r.problems == 0 {
			r.reportf(Result, "Recovered: all records that were read again are handled, and no partition is stopped.")
		}
	case r.problems == 0:
		r.reportf(Result, "Recovered: none of %s is missing, and %d are on their way.",
			advice.Plural(total.Sent, "sent message"), total.Queued+total.Retrying)
	case !lacked:
		r.reportf(Result, "Proven: none of %s is missing. Of these, %d are on their way, %d are held, and %d have died.",
			advice.Plural(total.Sent, "sent message"), total.Queued+total.Retrying, total.Held, total.Dead)
	}

	unseen := []string{"messages that no given database keeps"}
	if reread {
		unseen[0] = "messages that neither Kafka nor a given database keeps"
	}
	if !r.LostBroker {
		unseen = append(unseen, "requests and jobs of "+namesOf(r.sites)+" since the backup")
	}
	if len(r.withConsumers()) > 0 {
		unseen = append(unseen, "rows that a handler now writes otherwise", "effects that are no calls")
	}
	for _, c := range result.Consumers {
		if c.NotCompared != nil {
			unseen = append(unseen, "what "+c.Consumer+" has handled")
		}
	}
	slices.Sort(r.unseen)
	r.reportf(Result, "Not seen: %s.", strings.Join(append(unseen, slices.Compact(r.unseen)...), "; "))

	switch {
	case r.problems > 0:
		r.reportf(Result, "Left: the %s above. No service is held. First %s. Then: %s", advice.Plural(r.problems, "problem"),
			cmp.Or(r.first, "check and repair"), r.command(slices.Concat(r.accepting...)...))
	case len(r.stoppedConsumers) > 0:
		r.reportf(Result, "Left: the lost requests, whose list is incomplete. First let %s run. Then: %s",
			strings.Join(r.stoppedConsumers, ", "), r.command())
	case r.lostRequests:
		r.reportf(Result, "Left: the lost requests above. Enter them into your tables, or cancel their effects. Next: %s",
			advice.Status)
	case total.Retrying > 0:
		r.reportf(Result, "Left: %s with a pending retry or call. Next: %s", advice.Plural(total.Retrying, "message"), advice.Status)
	default:
		r.reportf(Result, "Nothing is left. Next: %s", advice.Status)
	}
}
