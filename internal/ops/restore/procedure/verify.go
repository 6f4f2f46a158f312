package procedure

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

const (
	// maxExamples limits the keys and the samples in one line.
	maxExamples = 3
	// sampleBytes limits the body of a sample.
	sampleBytes = 200
)

// verify is the step verify. It reconciles the whole system, prints all that is left for the operator as problems, and
// ends with the summary. It writes nothing. readers and missing come from the steps check and catch-up.
//
// A part that the reconciliation cannot read is a problem. If one of the five further checks fails, the others still
// run. verify then returns their errors, and prints no summary.
func verify(ctx context.Context, s step, in incident, readers []groups.Reader, missing bool, earlier findings) error {
	result, err := reconcile.Run(ctx, in.system, reconcile.Selection{PeriodsReported: true}, nil)
	if err != nil {
		return err
	}
	s.report(decideReconciled(in, result, missing, time.Now()))

	_, movesErr := reportMoves(ctx, s, in)
	rulesErr := verifyKeyRules(ctx, s, in)
	partitionsErr := verifyPartitions(ctx, s, in)
	calls, callsErr := verifyCalls(ctx, s, in)
	lettersErr := verifyLetters(ctx, s, in, readers)
	if err := errors.Join(movesErr, rulesErr, partitionsErr, callsErr, lettersErr); err != nil {
		return err
	}

	s.report(summarise(in, result, merge(earlier, calls), s.out.problems))

	return nil
}

// decideReconciled turns the final reconciliation into problems and warnings.
func decideReconciled(in incident, result reconcile.Reconciliation, missing bool, now time.Time) findings {
	var found findings
	for _, p := range result.Problems() {
		found.addf(Problem, "%s", p.Text)
	}
	for _, unknown := range result.Unknown {
		found.addf(Problem, "%s", unknown)
	}

	for _, c := range result.Consumers {
		d := in.restored.named(c.Database)
		restoredFromKept := d != nil && !d.rereads(c.Consumer)

		// The consumer has registered anew, and only an operator knows since when it had been running.
		if restoredFromKept && c.Earlier > 0 && c.Registered.After(d.restore.At.Add(-time.Second)) {
			found.addf(Problem, "%s is newer than the backup, so what it had handled was not replayed. Give the time of its "+
				"first deployment: %s", c.Consumer, advice.Replay.With(c.Consumer).Flag("--since", "TIME").Why())
		}
		if restoredFromKept || in.config.LostBroker {
			for _, note := range c.Notes {
				found.addf(Warning, "%s: %s", c.Consumer, note)
			}
		}
	}

	if missing {
		found.addf(Problem, "Messages are missing, so no group was released. If the broker has lost them: %s If a "+
			"database was restored again: %s",
			advice.Recover.Flags("--lost-broker").Why(), in.config.commandAt(times.RoundUp(now)))
	}

	return found
}

// verifyKeyRules reports the messages that were replayed under a former key rule, although they were still queued.
func verifyKeyRules(ctx context.Context, s step, in incident) error {
	if in.config.LostBroker {
		return nil
	}
	consumers, err := in.restoredConsumers(ctx)
	if err != nil {
		return err
	}

	for _, c := range consumers {
		for _, rule := range c.FormerRules {
			keys, err := c.ClaimedTwice(ctx, rule)
			if err != nil {
				return c.Site.Unreachable(system.PartDatabase, err)
			}
			if len(keys) > 0 {
				examples := strings.Join(keys[:min(len(keys), maxExamples)], ", ")
				s.printf(Problem, "%s: %s ran under both key rules, because %s is too late for the change, such as %s. "+
					"Repair what was doubled.", c.Consumer, advice.Plural(len(keys), "message"), times.Stamp(rule.Until), examples)
			}
		}
	}

	return nil
}

// verifyPartitions reports Kafka's stopped partitions, and the replayed records that have not taken effect yet.
func verifyPartitions(ctx context.Context, s step, in incident) error {
	affected := slices.Clone(in.restored)
	if in.config.LostBroker { // no database was restored, and each can have lost its topics
		for _, d := range in.system.Databases {
			affected = append(affected, &database{Database: d})
		}
	}

	for _, d := range affected {
		positions, err := d.readPositions(ctx)
		if err != nil {
			return d.failed(err)
		}
		for _, stop := range queues.StopsOf(positions) {
			text := stop.Advice()
			if stop[0].Stopped == offsets.GroupAhead && !in.config.LostBroker {
				again := in.config.commandAt(times.RoundUp(time.Now()))
				text = advice.Textf("%s. If it was restored again: %s", stop.Cause(), again)
			}
			s.printf(Problem, "%s: %s", stop[0].Consumer.Name, text)
		}

		for _, p := range d.kafkaConsumers {
			n, err := queueOf(d, p).CountReread(ctx)
			if err != nil {
				return d.failed(err)
			}
			if n > 0 {
				s.printf(Problem, "%s has yet to finish %s of the lost period. Their keys keep their order. See why: %s",
					p.Consumer.Name, advice.Plural(n, "record"), advice.Status)
			}
		}
	}

	return nil
}

// verifyCalls reports the uncertain calls of all databases. For the calls of repeated work, it also prints samples of the
// messages, which show the operator whether --stable-reference applies.
func verifyCalls(ctx context.Context, s step, in incident) (findings, error) {
	for _, d := range in.system.Databases {
		uncertain, err := ledgers.Uncertain(ctx, d)
		if err != nil {
			return findings{}, d.Unreachable(system.PartCalls, err)
		}
		for _, u := range uncertain {
			s.printf(Problem, "%s has %s: %s", u.Consumer, advice.Plural(u.Count, "uncertain call"), advice.CallsList.In(u.Database))
		}
	}

	callers, err := restoredCallers(ctx, in)
	if err != nil {
		return findings{}, err
	}

	var found findings
	for _, c := range callers {
		var samples []string
		err := eachUncertainRepeat(ctx, c, func(page []*reconcile.Kept) error {
			for _, m := range page[:min(len(page), maxExamples-len(samples))] {
				body := m.Message.Payload
				samples = append(samples, strings.ToValidUTF8(string(body[:min(len(body), sampleBytes)]), "?"))
			}
			return nil
		})
		if err != nil {
			return findings{}, err
		}

		if len(samples) > 0 && !slices.Contains(in.config.StableReferences, c.Consumer) {
			found.first = "decide the uncertain calls, with --stable-reference if it applies"
			s.printf(Warning, "Handlers that ran again have published the messages of %s, such as: %s. A search by a "+
				"random ID or a sequence would repeat the calls. Only if its FindBy uses a value that is the same in every "+
				"run: %s", c.Consumer, strings.Join(samples, ", "), in.command("--stable-reference", shell.Word(c.Consumer)))
		}
	}

	return found, nil
}

// verifyLetters reports all dead letters of the affected services and of a shared table. Of the other services, it
// reports only the letters that have died since the restore.
func verifyLetters(ctx context.Context, s step, in incident, readers []groups.Reader) error {
	for _, t := range in.system.Tables() {
		part := system.Unknown{Kind: system.LettersTable}
		var maxAge time.Duration // 0 is no limit

		if _, inDatabase := in.given(t.Name); inDatabase {
			part = system.Unknown{Name: t.Name}

			hasReader := slices.ContainsFunc(readers, func(r groups.Reader) bool { return r.Database == t.Name })
			affected := in.config.LostBroker || in.config.isRestored(t.Name) || hasReader
			if !affected {
				maxAge = max(0, time.Since(in.restored.firstRestore())+time.Second)
			}
		}

		if err := reportLetters(ctx, s, in.config, t.Letters, part, maxAge); err != nil {
			part.Err = err
			return part
		}
	}

	return nil
}

// reportLetters counts one table of dead letters, which part names. The shared table has no Name.
func reportLetters(ctx context.Context, s step, c Config, letters *dlq.Letters, part system.Unknown, maxAge time.Duration) error {
	inTable := func(command advice.Command) advice.Command {
		if part.Name == "" {
			return command
		}
		return command.In(part.Name)
	}

	open, err := letters.Count(ctx, dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending}, MaxAge: maxAge})
	unclaimed, unclaimedErr := letters.Count(ctx, dlq.Filter{
		States: []dlq.State{dlq.Sent}, Verdicts: []dlq.Verdict{dlq.New}, MaxAge: maxAge,
	})
	if err := errors.Join(err, unclaimedErr); err != nil {
		return err
	}

	if open > 0 {
		doubt := ". A conflict may be a repeated event, and a letter of the backup may have been redriven or discarded since"
		if c.LostBroker {
			doubt = ""
		}
		s.printf(Problem, "%s has %s, which no replay sends%s: %s",
			part.What(), advice.Plural(open, "dead letter"), doubt, inTable(advice.DLQKinds))
	}

	conflicts, err := letters.Count(ctx, repeatedConflicts)
	if conflicts > 0 {
		discard := inTable(advice.DLQDiscard).Flag("--verdict", "conflict").Flag("--header", wire.HeaderRepeated+"=1")
		s.printf(Warning, "Among them: %s with other content, such as a new time or generated ID. The first version has "+
			"taken effect, but the restored rows have the new values. Unless a sequence has given their keys to other "+
			"events, discard them: %s", advice.Plural(conflicts, "repeated event"), discard.Why())
	}
	if err != nil {
		return err
	}

	if unclaimed > 0 {
		reopen := inTable(advice.DLQReopen).Flag("--state", "sent").Flag("--verdict", "new")
		s.printf(Problem, "%s has %s without a claim. Unless they are on their way, redrive them after: %s",
			part.What(), advice.Plural(unclaimed, "redriven letter"), reopen.Why())
	}

	return nil
}
