package procedure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

// summarise returns the last lines of a recovery: what it has proven, what it cannot see, and what is left. problems
// counts the problems that all steps have printed.
func summarise(in incident, result reconcile.Reconciliation, found findings, problems int) findings {
	var summary findings
	total := result.Total()
	sent := advice.Plural(total.Sent, "sent message")
	onlyRecords := slices.ContainsFunc(in.restored, (*database).readsKafka) && total.Sent == 0
	nothingMissing := len(result.Problems()) == 0 && len(result.Unknown) == 0

	switch {
	case problems == 0 && onlyRecords:
		summary.addf(Result, "Recovered: all records that were read again are handled, and no partition is stopped.")
	case problems == 0:
		summary.addf(Result, "Recovered: none of %s is missing, and %d are on their way.", sent, total.Queued+total.Retrying)
	case nothingMissing && !onlyRecords:
		summary.addf(Result, "Proven: none of %s is missing. Of these, %d are on their way, %d are held, and %d have died.",
			sent, total.Queued+total.Retrying, total.Held, total.Dead)
	}

	summary.addf(Result, "Not seen: %s.", strings.Join(listUnseen(in, result, found), "; "))

	switch {
	case problems > 0:
		summary.addf(Result, "Left: the %s above. No service is held. First %s. Then: %s", advice.Plural(problems, "problem"),
			cmp.Or(found.first, "check and repair"), in.command(slices.Concat(found.acceptFlags...)...))
	case len(found.stoppedConsumers) > 0:
		summary.addf(Result, "Left: the lost requests, whose list is incomplete. First let %s run. Then: %s",
			strings.Join(found.stoppedConsumers, ", "), in.command())
	case found.lostRequests:
		summary.addf(Result, "Left: the lost requests above. Enter them into your tables, or cancel their effects. Next: %s",
			advice.Status)
	case total.Retrying > 0:
		summary.addf(Result, "Left: %s with a pending retry or call. Next: %s", advice.Plural(total.Retrying, "message"), advice.Status)
	default:
		summary.addf(Result, "Nothing is left. Next: %s", advice.Status)
	}

	return summary
}

// listUnseen names what no recovery of this kind can check, and then what the steps could not.
func listUnseen(in incident, result reconcile.Reconciliation, found findings) []string {
	unseen := []string{"messages that no given database keeps"}
	if slices.ContainsFunc(in.restored, (*database).readsKafka) {
		unseen[0] = "messages that neither Kafka nor a given database keeps"
	}
	if !in.config.LostBroker {
		unseen = append(unseen, "requests and jobs of "+in.restored.names()+" since the backup")
	}
	if len(in.restored.withConsumers()) > 0 {
		unseen = append(unseen, "rows that a handler wrote differently in its second run",
			"emails or requests that a handler repeated without HandleCall")
	}
	for _, c := range result.Consumers {
		if c.NotCompared != nil {
			unseen = append(unseen, "what "+c.Consumer+" has handled")
		}
	}

	return append(unseen, slices.Compact(slices.Sorted(slices.Values(found.unseen)))...)
}
