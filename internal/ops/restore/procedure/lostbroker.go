package procedure

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// These are the steps of --lost-broker. All databases are intact, so the claims stop every duplicate, and no work is
// repeated. After an error, the operator simply runs the command again.

// checkBroker is the step check. It writes nothing, asks the operator, and returns a plan for each consumer.
func checkBroker(ctx context.Context, s step, in incident) ([]*replay.Plan, findings, error) {
	if err := checkIntactDatabases(ctx, s, in); err != nil {
		return nil, findings{}, err
	}
	result, err := tryReplay(ctx, s, in, reconcile.Selection{}, replay.Config{Intact: true, Only: wasInBroker})
	if err != nil {
		return nil, findings{}, err
	}

	var loss reconcile.LossTimes // the broker was intact when it confirmed the last of the missing messages
	for _, c := range result.Consumers {
		loss.Intact = times.Later(loss.Intact, c.LastMissing)
	}
	found, err := checkUnkept(ctx, s, in, reconcile.Selection{}, loss)
	if err != nil {
		return nil, findings{}, err
	}

	planned, _ := result.Total()
	messages := advice.Plural(planned, "message")
	s.printf(Result, "The consumers lack %s, of which some may be on their way.", messages)
	s.printf(Warning, "Only messages that the given databases keep can be replayed. Those of other producers are lost, "+
		"with their retries and uncollected dead letters: have them sent again, with the same IDs.")

	question := "Replay " + messages + " to consumers whose databases were not restored, " +
		"and all that are lost until their queues exist again"

	return result.Plans, found, in.config.confirm(question)
}

// wasInBroker is false for a retry in the consumer's database, and for the messages behind it. A copy would run before the
// retry is due, and have attempts of its own.
//
// That leaves out the lanes of a transport, such as Kafka's record keys. Their replay has lanes of its own, so it needs the
// stored messages, or a lost one would overtake them.
func wasInBroker(plan *replay.Plan, m *reconcile.Kept) bool {
	replayKeepsOrder := plan.Traits.VirtualHosts || plan.HasKeyLanes()
	return !replayKeepsOrder || !plan.IsStored(m)
}

// awaitQueues is the step start. It waits until the consumers have declared their queues again, because until then new
// messages are lost, too. It does not wait for a consumer that is paused, or cannot be compared.
func awaitQueues(ctx context.Context, s step, in incident, plans []*replay.Plan) error {
	const risk = "what is sent until their queues exist needs another replay"
	began := time.Now()

	err := s.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		var down []string
		for _, plan := range plans {
			if plan.NotCompared != nil || plan.Registration.Paused() {
				continue
			}

			up, err := readsItsQueue(ctx, in.system, plan.Comparison, began)
			if err != nil {
				return nil, err
			}
			if !up {
				down = append(down, plan.Consumer)
			}
		}
		if len(down) == 0 {
			return nil, nil
		}
		return advice.Textf("Start the services of %s now, or restart them: they declare their queues.",
			strings.Join(down, ", ")), nil
	})
	if err != nil {
		return err
	}
	s.reachedf("The consumers run.")

	return nil
}

// readsItsQueue asks the broker whether a consumer is connected. If that fails, a heartbeat since a time is enough.
func readsItsQueue(ctx context.Context, sys *system.System, c *reconcile.Comparison, since time.Time) (bool, error) {
	if b := sys.TimedBroker(); b != nil && b.VirtualHost() == c.Broker {
		if n, err := port.Count(ctx, b, c.Queue); err == nil {
			if n.Missing || n.Consumers > 0 {
				return !n.Missing, nil
			}
			return runsPaused(ctx, c, since)
		}
	}

	why, err := whyNotRunning(ctx, c.Site.Database, c.Consumer, since)
	if err != nil {
		return false, err
	}

	return why == nil, nil
}

// refillQueues is the step replay. It compares all consumers anew, and sends them what they lack. It then waits until
// each message is handled or has failed, except at paused consumers.
func refillQueues(ctx context.Context, s step, in incident, plans []*replay.Plan) error {
	var topics []string
	for _, plan := range plans {
		topics = append(topics, plan.Topics...)
	}
	for _, d := range in.system.Databases {
		if err := awaitRelay(ctx, s, d, topics, "those that the lost broker had confirmed stay lost"); err != nil {
			return err
		}
	}

	config := replayConfig(s, in)
	config.Only = wasInBroker
	result, err := runReplay(ctx, in, reconcile.Selection{}, config)
	if err != nil {
		return err
	}

	var running []*replay.Plan
	for _, plan := range result.Plans {
		if !plan.Registration.Paused() {
			running = append(running, plan)
		} else if plan.Replayed() > 0 {
			s.printf(Warning, "%s is paused, and gets %s after: %s",
				plan.Consumer, advice.Plural(plan.Replayed(), "message"), advice.Resume.With(plan.Consumer).Why())
		}
	}
	if err := awaitHandled(ctx, s, running, (*replay.Plan).Taken, "they may not have arrived"); err != nil {
		return err
	}

	_, sent := result.Total()
	s.printf(Result, "%s replayed.", advice.Plural(sent, "message"))
	if sent > 0 {
		s.printf(Warning, "Consumers without ordering got them after newer ones, and timers did not wait for them.")
	}

	return nil
}

// runsPaused reports whether a paused consumer has sent a heartbeat since a time. It binds its queue, but does not consume.
func runsPaused(ctx context.Context, c *reconcile.Comparison, since time.Time) (bool, error) {
	box := c.Site.Inbox
	if box == nil {
		return false, nil
	}
	row, _, err := box.Consumer(ctx, c.Consumer)
	if err != nil || !row.Paused() {
		return false, err
	}

	processes, err := box.Processes(ctx)
	return slices.ContainsFunc(processes, func(p inbox.Process) bool {
		return p.Consumer == c.Consumer && history.Running(p) && !p.Seen.Before(since)
	}), err
}
