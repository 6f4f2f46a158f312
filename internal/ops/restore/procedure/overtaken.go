package procedure

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
)

// listOvertaken is the step overtaken. It reports the work that ran out of order: the work of a service that started
// before its hold, and the failed messages that the replay went on without. Both are stored, so they are problems in
// every run, until the operator gives --skip overtaken. The step uses no server, and cannot fail.
func listOvertaken(s step, in incident, startedEarly databases, overtaken []consumerEvent) findings {
	return s.report(decideOvertaken(in, startedEarly, overtaken))
}

func decideOvertaken(in incident, startedEarly databases, overtaken []consumerEvent) findings {
	var found findings
	if in.config.skips(stepOvertaken) {
		return found
	}

	for _, d := range startedEarly.withConsumers() {
		found.acceptWith("--skip", stepOvertaken)
		found.addf(Problem, "The service of %s was running when it was held. What it handled between the restore and %s ran "+
			"before older messages, and was not compared: check that work for cancelled timers that fired, and for repeated "+
			"calls.", d.Name, times.Stamp(d.restore.At))
	}

	byConsumer := make(map[string][]string)
	for _, id := range overtaken {
		byConsumer[id.consumer] = append(byConsumer[id.consumer], id.event)
	}
	for _, consumer := range slices.Sorted(maps.Keys(byConsumer)) {
		events := byConsumer[consumer]
		found.acceptWith("--skip", stepOvertaken)
		found.addf(Problem, "%s: the replay went on without %s whose handler failed or returned NotYet, so later "+
			"messages ran first. Check these events with %s: %s. Then: %s", consumer, advice.Plural(len(events), "message"),
			advice.Explain.With("ID"), listKeys(events), in.command("--skip", stepOvertaken))
	}

	return found
}

// listSentLate continues the step overtaken with the events and topics that the steps replay and compare have marked.
func listSentLate(ctx context.Context, s step, in incident) (findings, error) {
	var found findings
	if in.config.skips(stepOvertaken) {
		return found, nil
	}

	for _, d := range in.restored.withConsumers() {
		topics, err := d.store.Marked(ctx, recovery.SentLate)
		if err != nil {
			return found, d.failed(err)
		}
		for _, topic := range topics {
			found.acceptWith("--skip", stepOvertaken)
			found.addf(Problem, "%s withheld events to %q until after it had resumed, so newer events may have overtaken them. "+
				"Check the consumers that depend on their order; Order in service.Options would have kept it. Then: %s",
				d.Name, topic, in.command("--skip", stepOvertaken))
		}

		leftOut, err := d.store.Marked(ctx, recovery.LeftOut)
		if err != nil {
			return found, d.failed(err)
		}
		if len(leftOut) > 0 {
			found.acceptWith("--skip", stepOvertaken)
			found.addf(Problem, "The replay went on without events of %s that a consumer's newer backup might have had "+
				"under other IDs, so later messages ran first. Check the work that depends on their order, starting with: %s. "+
				"Then: %s", d.Name, listKeys(leftOut), in.command("--skip", stepOvertaken))
		}
	}

	return s.report(found), nil
}
