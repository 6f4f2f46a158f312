package procedure

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/groups"
)

// quietUncounted replaces quietCounted if no broker counts a queue.
const quietUncounted = 15 * time.Second

// drain is the step drain. A restored producer has forgotten the last numbers that it gave to ordered messages, and can
// learn them only from its consumers' tables. So drain waits until readers, its ordered consumers in intact databases,
// have emptied their queues, and their positions have stood still for a while.
//
// Each poll raises the producer's counters to those positions, which shows whether they still move. The counters stay
// raised after an error; that is harmless. drain returns how many it has raised, by database.
func drain(ctx context.Context, s step, in incident, readers []groups.Reader) (raised map[string]int64, err error) {
	held := in.restored.inPhase(recovery.Hold)
	if len(held) == 0 || len(readers) == 0 {
		return nil, nil
	}

	quiet, warnings := quietPeriod(readers)
	s.report(warnings)

	const risk = "new messages may get numbers that are in use, and become dead letters"
	raised = make(map[string]int64)
	lastBusy := time.Now()
	err = s.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		pending, err := pollReaders(ctx, in, held, raised)
		if pending != nil {
			lastBusy = time.Now()
		} else if time.Since(lastBusy) < quiet {
			pending = stillHandling(held.names())
		}
		return pending, err
	})
	if err != nil {
		return nil, err
	}
	s.reachedf("The ordered consumers of %s have its messages.", held.names())

	return raised, nil
}

// quietPeriod decides how long the readers' positions must stand still.
func quietPeriod(readers []groups.Reader) (time.Duration, findings) {
	quiet := quietCounted
	var found findings
	for _, reader := range readers {
		if !reader.Asked {
			quiet = quietUncounted
			found.addf(Warning, "No broker counts the queue of %s, so its positions must stand still for %s instead.",
				reader.Consumer, quiet)
		}
	}

	return quiet, found
}

// pollReaders raises the counters, and adds them to raised. It says why a reader is not finished, or returns nil.
func pollReaders(ctx context.Context, in incident, held databases, raised map[string]int64) (advice.Text, error) {
	var moving advice.Text
	for _, d := range held {
		advanced, err := raiseCounters(ctx, in, d)
		if err != nil {
			return nil, err
		}
		raised[d.Name] += advanced.Raised
		if advanced.Raised > 0 {
			moving = stillHandling(d.Name)
		}

		for _, reader := range intactReaders(in.config, advanced.Readers) {
			if reader.Pending != nil {
				return advice.Textf("%s, which reads %s, has %s", reader.Consumer, d.Name, reader.Pending), nil
			}
			if reader.Asked { // the broker has counted its queues, and they are empty
				continue
			}

			// Without a count, positions that stand still prove an empty queue only if the reader runs.
			readerDB, _ := in.given(reader.Database)
			why, err := whyNotRunning(ctx, readerDB, reader.Consumer, time.Time{})
			if err != nil {
				return nil, err
			}
			if why != nil {
				return advice.Textf("%s, which reads %s, %s.", reader.Consumer, d.Name, why), nil
			}
		}
	}

	return moving, nil
}

// intactReaders leaves out the restored readers. These are on hold themselves, and cannot drain their queues.
func intactReaders(c Config, all []groups.Reader) []groups.Reader {
	return filter(all, func(reader groups.Reader) bool { return !c.isRestored(reader.Database) })
}

func stillHandling(producers string) advice.Text {
	return advice.Textf("The ordered consumers of %s may still be handling its messages.", producers)
}
