package procedure

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// ErrUnfinished is in the error of a recovery that needs an operator: a wait has timed out, or problems are left.
var ErrUnfinished = errors.New("the recovery needs an operator")

// Recover takes restored databases, or a broker that has lost its messages, back to ordinary operation. Its state is in
// the restored databases: to resume it, call it again.
//
// A restore is known by its time. An At after the latest recorded restore begins a new recovery, and any other At
// continues the recorded recovery. Without At, a database without a record begins a new recovery, and a recovery of the
// last hour is continued. An older record may have come back with the backup, so then At is required.
func Recover(ctx context.Context, s *system.System, c Config) error {
	if err := c.Check(); err != nil {
		return err
	}

	in := incident{system: new(*s), config: c}
	kafkaOnly, err := findKafkaOnly(ctx, in)
	if err != nil {
		return fmt.Errorf("%s: %w", stepCheck, err)
	}

	out := &output{report: c.Report}
	switch {
	case len(kafkaOnly) > 0:
		in.restored = kafkaOnly
		err = recoverKafkaOnly(ctx, out, in)
	case c.Abandon:
		in.restored, err = abandon(ctx, out.begin(stepResume, in), in)
	case c.LostBroker:
		err = recoverBroker(ctx, out, in)
	default:
		var facts checked
		facts, err = check(ctx, out.begin(stepCheck, in), in)
		in.restored = facts.restored
		if err == nil && !c.DryRun {
			err = recoverDatabases(ctx, out, in, facts)
		}
	}

	if err != nil {
		if ctx.Err() != nil {
			err = fmt.Errorf("interrupted: %w", context.Cause(ctx))
		}
		return explainStop(in, out.lastStep, err)
	}
	if out.problems > 0 {
		return fmt.Errorf("%w: see the %s above", ErrUnfinished, advice.Plural(out.problems, "problem"))
	}

	return nil
}

// recoverDatabases is the procedure for restored databases, after the step check.
func recoverDatabases(ctx context.Context, out *output, in incident, facts checked) error {
	begin := func(name string) step { return out.begin(name, in) }

	// In the phase hold, no handler runs.
	startedEarly, err := hold(ctx, begin(stepHold), in)
	if err != nil {
		return err
	}
	raised, err := drain(ctx, begin(stepDrain), in, facts.readers)
	if err != nil {
		return err
	}
	if err := advanceCounters(ctx, begin(stepCounters), in, startedEarly, raised); err != nil {
		return err
	}

	// In the phase replay, only replayed messages run.
	if err := start(ctx, begin(stepStart), in); err != nil {
		return err
	}
	if err := awaitDecision(ctx, begin(stepDecision), in); err != nil {
		return err
	}
	if err := checkMoves(ctx, begin(stepMoves), in); err != nil {
		return err
	}
	failed, err := replayLacking(ctx, begin(stepReplay), in, startedEarly)
	if err != nil {
		return err
	}
	if err := awaitRetries(ctx, begin(stepRetries), in); err != nil {
		return err
	}
	compare := newComparer(in, startedEarly, failed)
	if err := compare.beforeResume(ctx, begin(stepCompare)); err != nil {
		return err
	}
	if err := resume(ctx, begin(stepResume), in); err != nil {
		return err
	}

	// All messages and timers run again. A service without consumers may have started only now.
	if err := awaitDecision(ctx, begin(stepDecision), in); err != nil {
		return err
	}
	missing, err := catchUp(ctx, begin(stepCatchUp), in, facts.readers)
	if err != nil {
		return err
	}
	if err := searchCalls(ctx, begin(stepCalls), in); err != nil {
		return err
	}
	if err := compare.afterResume(ctx, begin(stepCompare), missing); err != nil {
		return err
	}
	if err := passConflicts(ctx, begin(stepConflicts), in); err != nil {
		return err
	}
	if err := releaseGaps(ctx, begin(stepGaps), in, facts.readers, missing); err != nil {
		return err
	}
	if err := sendCopies(ctx, begin(stepCopies), in); err != nil {
		return err
	}
	result, err := compare.inFull(ctx, begin(stepCompare), missing)
	if err != nil {
		return err
	}

	// The last steps list what is left for the operator.
	lost, err := listLost(ctx, begin(stepLost), in, result)
	if err != nil {
		return err
	}
	unread, err := listUnread(ctx, begin(stepUnread), in)
	if err != nil {
		return err
	}
	overtaken := listOvertaken(begin(stepOvertaken), in, startedEarly, failed.overtakenEvents())
	late, err := listSentLate(ctx, begin(stepOvertaken), in)
	if err != nil {
		return err
	}

	return verify(ctx, begin(stepVerify), in, facts.readers, missing, merge(facts.found, lost, unread, overtaken, late))
}

// recoverBroker is the procedure for a lost broker. It puts no service on hold.
func recoverBroker(ctx context.Context, out *output, in incident) error {
	begin := func(name string) step { return out.begin(name, in) }

	plans, found, err := checkBroker(ctx, begin(stepCheck), in)
	if err != nil || in.config.DryRun {
		return err
	}
	if err := awaitQueues(ctx, begin(stepStart), in, plans); err != nil {
		return err
	}
	if err := awaitDecision(ctx, begin(stepDecision), in); err != nil {
		return err
	}
	if err := refillQueues(ctx, begin(stepReplay), in, plans); err != nil {
		return err
	}
	if err := sendCopies(ctx, begin(stepCopies), in); err != nil {
		return err
	}

	return verify(ctx, begin(stepVerify), in, nil, false, found)
}

// recoverKafkaOnly is the procedure for restored consumers of Kafka without KeepSent. It puts no service on hold.
func recoverKafkaOnly(ctx context.Context, out *output, in incident) error {
	begin := func(name string) step { return out.begin(name, in) }

	found, err := checkKafkaOnly(ctx, begin(stepCheck), in)
	if err != nil || in.config.DryRun {
		return err
	}
	if err := awaitDecision(ctx, begin(stepDecision), in); err != nil {
		return err
	}
	failed, err := replayKafkaOnly(ctx, begin(stepReplay), in)
	if err != nil {
		return err
	}
	// A snapshot shows only when its service has started.
	if err := awaitDecision(ctx, begin(stepDecision), in); err != nil {
		return err
	}
	overtaken := listOvertaken(begin(stepOvertaken), in, nil, failed.overtakenEvents())

	return verifyKafkaOnly(ctx, begin(stepVerify), in, merge(found, overtaken))
}

// explainStop adds the step to its error. If services are on hold, it also says how to continue, and how to give up.
func explainStop(in incident, stepName string, err error) error {
	onHold := in.restored.onHold()
	if len(onHold) == 0 {
		return fmt.Errorf("%s: %w", stepName, err)
	}

	end := "."
	if advice.Of(err).EndsSentence() {
		end = ""
	}
	giveUp := advice.Recover.With(in.config.Restored...).Flags("--abandon").Why()

	return advice.Errorf("%s: %w%s The services of %s stay held. To continue: %s or to give up: %s",
		stepName, err, end, onHold.names(), in.command(), giveUp)
}
