package procedure

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// listLost is the step lost. It reports what the last comparison has left: the events that stay withheld, and the lost
// events, which only their consumers still have. Its only write is releaseOriginals.
//
// Unfinished work may still repeat a lost event, and a repair by hand would then double it. So the step looks for such
// work before it lists lost events, and names it in findings.first. --skip lost accepts the lost events, but not the
// withheld ones. An error stops the recovery; the services have resumed by now, and keep running.
func listLost(ctx context.Context, s step, in incident, result compared) (findings, error) {
	accepted := in.config.skips(stepLost)

	found, err := listUnfinishedWork(ctx, s, in, result)
	if err != nil {
		return findings{}, err
	}

	for _, r := range result.receivers {
		if len(r.lost.Events) > 0 && !r.guessed && found.first == "" {
			if found.first, err = lettersToDecide(ctx, in.system, r.sources); err != nil {
				return findings{}, err
			}
		}
		found = merge(found, s.report(decideLost(r, found.first, accepted)))
		if accepted {
			continue
		}

		found = merge(found, s.report(decideStillWaiting(r)))
		found = merge(found, s.report(checkDeadLetterQueue(ctx, in.system, r)))
	}

	return found, nil
}

// listUnfinishedWork prints the withheld events and the late timers as problems. These, and uncertain calls, set
// findings.first, where the last one wins. The step verify prints the calls.
func listUnfinishedWork(ctx context.Context, s step, in incident, result compared) (findings, error) {
	var found findings
	for _, d := range in.restored.withConsumers() {
		withheld, err := releaseOriginals(ctx, in.restored, d)
		if err != nil {
			return findings{}, err
		}
		if withheld > 0 {
			found.first = decideWithheldFirst
			s.printf(Problem, "%s withholds %s of the lost period, which its queues still had. Its consumers may have "+
				"handled them under other IDs. %s", d.Name, advice.Plural(withheld, "event"), howToDecide(d.Name))
		}
	}
	found = merge(found, s.report(describeWithheld(result)))

	for _, d := range in.restored.withConsumers() {
		if until, late := result.lateTimers[d.Name]; late && !in.config.skips(stepLost) {
			found.first = "wait for the timers"
			s.printf(Problem, "%s has timers that may have fired in the lost period, and fire again until %s. Their "+
				"work is missing until then. Run this again afterwards.", d.Name, times.Stamp(times.RoundUp(until)))
		}

		uncertain, err := ledgers.Uncertain(ctx, d.Database)
		if err != nil {
			return findings{}, d.Unreachable(system.PartCalls, err)
		}
		if len(uncertain) > 0 {
			found.first = "decide the uncertain calls"
		}
	}

	return found, nil
}

const decideWithheldFirst = "decide the withheld events"

// describeWithheld returns a problem for each topic whose repeated events need the operator's decision.
func describeWithheld(result compared) findings {
	var found findings
	for _, at := range slices.SortedFunc(maps.Keys(result.undecided), databaseTopic.compare) {
		u := result.undecided[at]
		text := advice.Textf("%s withholds %s to %q, which %s may have under other IDs. %s",
			at.database, advice.Plural(u.events, "repeated event"), at.topic,
			strings.Join(slices.Sorted(maps.Keys(u.atRisk)), ", "), howToDecide(at.database))

		for _, r := range result.receivers {
			if (r.intact || u.atRisk[r.Consumer]) && r.Ordered != nil && r.MayRead(at.topic) {
				text = advice.Textf("%s Newer messages of their groups wait in %s: see %s.",
					text, r.Consumer, advice.OrderList.In(r.Database))
			}
		}
		if u.matchable > 0 {
			found.acceptWith("--match-content", shell.Word(at.topic))
			text = advice.Textf("%s A lost event has the same content as %d of them. If equal content means the same "+
				"event, --match-content discards these for you.", text, u.matchable)
		}

		found.first = decideWithheldFirst
		found.addf(Problem, "%s", text)
	}

	return found
}

func howToDecide(name string) advice.Text {
	return advice.Textf("See them with %s, send the new ones with %s, and delete the others with %s",
		advice.OutboxList.In(name), advice.OutboxRetry.In(name).With("ID"), advice.OutboxDiscard.In(name).With("ID").Why())
}

// lettersToDecide returns a value for findings.first if a source has open dead letters from before the restore, or "".
// They may have been redriven in the lost period. Another redrive then publishes their lost events again.
func lettersToDecide(ctx context.Context, sys *system.System, sources databases) (string, error) {
	for _, letters := range sys.Tables() {
		d := sources.named(letters.Name)
		if d == nil {
			continue
		}

		n, err := letters.Count(ctx, dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending}, MinAge: time.Since(d.restore.At)})
		if err != nil {
			return "", letters.Unreachable(err)
		}
		if n > 0 {
			return "redrive or discard the dead letters of " + letters.Name, nil
		}
	}

	return "", nil
}

// decideLost rates a receiver's lost events. They are a problem if a handler should have repeated them, and otherwise a
// warning. first is the unfinished work that may still repeat them, or "".
func decideLost(r examined, first string, accepted bool) findings {
	var found findings
	if r.lost.Unlisted != nil {
		found.unseen = []string{fmt.Sprintf("whether %s got events twice under other IDs (%v)", r.Consumer, r.lost.Unlisted)}
	}
	if len(r.lost.Events) == 0 {
		return found
	}

	what := fmt.Sprintf("%s has received %s that %s does not know of.",
		r.Consumer, advice.Plural(len(r.lost.Events), "event"), r.sources.names())
	keys := listKeys(slices.Sorted(maps.Keys(r.lost.Events)))
	list := func(kind Kind, why string) {
		found.addf(kind, "%s %s Check them with %s: %s", what, why, advice.Explain.With("KEY"), keys)
	}

	switch {
	case accepted:
		found.addf(Warning, "%s You have accepted that.", what)
	case !r.getsRepeats():
		list(Warning, "Their requests or jobs were lost, or another producer sent them.")
		found.lostRequests = !r.guessed
	case first != "":
		list(Problem, "Repair nothing yet, because they may still be repeated: first "+first+".")
	default:
		list(Problem, "Their requests or jobs were lost, or a handler now publishes other events, or another producer sent them.")
		found.acceptWith("--skip", stepLost)
	}

	return found
}

// decideStillWaiting warns of the events of the lost period that a receiver has not handled yet.
func decideStillWaiting(r examined) findings {
	var found findings

	// The step compare has not waited for such a consumer, so the events in its queue are not listed as lost.
	notAwaited := !r.sourcesRepeatWork() && r.queue.Stopped != ""
	empty := r.drained || r.queue.Unattended() && r.queue.Depth.Waiting+r.queue.Depth.Scheduled == 0
	if notAwaited && !empty {
		found.stoppedConsumers = []string{r.Consumer + " in " + r.Database}
		found.addf(Warning, "%s has yet to drain its queue: %s. Events of requests that %s has lost may wait there.",
			r.Consumer, r.queue.Stopped, r.sources.names())
	}

	// A redrive, a release or a retry would run these beside their repeats.
	unclaimed := filter(slices.Sorted(maps.Keys(r.lost.Events)), func(key string) bool { return r.lost.Events[key] == "" })
	if r.getsRepeats() && len(unclaimed) > 0 {
		found.addf(Warning, "%s has %s of the lost period as dead letters, held messages or retries. If one was repeated "+
			"under another ID, discard one version, or both take effect: %s",
			r.Consumer, advice.Plural(len(unclaimed), "event"), listKeys(unclaimed))
	}

	return found
}

// checkDeadLetterQueue returns a problem if a receiver of repeats has dead letters in the broker, where no comparison sees
// them. If the count of its own queue fails, that is the same problem, and no error.
func checkDeadLetterQueue(ctx context.Context, sys *system.System, r examined) findings {
	var found findings
	depth := r.queue.Depth
	if !r.getsRepeats() || depth == nil || depth.Dead <= 0 {
		return found
	}

	queue := cmp.Or(cmp.Or(r.Topology.DeadLetterQueues...), depth.DeadLetterQueue) // its other queues may be shared
	if n, err := port.Count(ctx, sys.TimedBroker(), queue); err != nil || n.Waiting > 0 {
		found.first = "collect the dead letters"
		found.addf(Problem, "The dead letter queue %q of %s may have events of the lost period. Redrive none until "+
			"they are collected and compared: %s", queue, r.Consumer, advice.CollectAll.With(queue))
	}

	return found
}
