package health

import (
	"context"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Only one instance at a time reads a queue of RabbitMQ that has key lanes. So the broker counts no consumer for a moment
// in each deploy, and for 10 s after a kill, although the service runs.

// noTurnTaken is why a consumer is absent whose standbys have had time to take over.
const noTurnTaken = "its queue has lanes, and no instance has taken over from the last one that read it: " +
	"if one still runs, its log has the cause; otherwise start its service"

// readTurns marks the instances that read the queues with key lanes of an inbox, and those that stand by.
func (h *Health) readTurns(ctx context.Context, d system.Database) {
	takesTurns := func(q queues.Queue) bool { return q.Inbox == d.Name && q.Reading.KeyLanes }
	if d.Link == nil || !slices.ContainsFunc(h.Queues, takesTurns) {
		return
	}

	holders, err := queued.ReadTurnHolders(ctx, d.Link.Outbox)
	if err != nil {
		h.caveatf(d.Name, "which instances read the queues with lanes in %s: %s", system.Named("inbox", d.Name), d.Explained(err))
		return
	}

	for _, q := range h.Queues {
		reads := func(in queues.Instance) bool { return holders.Reads(in.Process, q.Queue) }
		if !takesTurns(q) || !slices.ContainsFunc(q.Instances, reads) {
			continue
		}
		for i, in := range q.Instances {
			q.Instances[i].Reads = reads(in)
			q.Instances[i].StandsBy = !reads(in)
		}
	}
}

// Standby explains why only one of several instances handles the messages of a queue. It is nil for other queues.
func Standby(q queues.Queue) advice.Text {
	if !q.Reading.KeyLanes || q.State != dlq.Runs || len(q.Instances) < 2 {
		return nil
	}

	var readers []string
	for _, in := range q.Instances {
		if in.Reads {
			readers = append(readers, in.Process)
		}
	}

	const remedy = "To go faster, raise Concurrency: more instances add no throughput."
	if len(readers) == 0 { // the turn has just changed hands, or an earlier release has it
		return advice.Textf("It has lanes, so one instance reads it, and the others stand by. %s", remedy)
	}

	return advice.Textf("It has lanes, so only %s reads it, with %s standing by. %s",
		strings.Join(readers, " or "), advice.Plural(len(q.Instances)-len(readers), "other instance"), remedy)
}

// noteHandovers marks the absent consumers that a standby is about to continue, unless another cause is known.
func (h *Health) noteHandovers() {
	for i, q := range h.Queues {
		unread := q.Reading.KeyLanes && q.State == dlq.Absent && q.Broker != nil && !q.Broker.Missing
		if unread && len(q.Instances) > 0 && !h.explainsAbsence(q) {
			h.Queues[i].BetweenTurns = true
			h.Queues[i].Why = noTurnTaken
		}
	}
}

func (h *Health) explainsAbsence(q queues.Queue) bool {
	restarts := slices.ContainsFunc(h.Restarts, func(r Restarts) bool { return r.Database == q.Inbox && r.Service == q.Service })
	stalled := slices.ContainsFunc(h.Instances, func(in queues.Instance) bool {
		return in.Database == q.Inbox && in.Service == q.Service && history.AnyLasting(in.Stalls)
	})

	return restarts || stalled
}

// connectionInTurns says whether a silent instance is the one consumer of a queue with key lanes. The count cannot tell
// it from an instance that runs. But it cannot renew its lease, and the standbys report such a consumer as a stall.
func connectionInTurns(q queues.Queue, s silence) Connection {
	_, stalls := oldestStall(q)
	noConsumer := q.Broker != nil && q.Broker.Consumers == 0
	if noConsumer || stalls == 0 && s.process.Silent > replacedWithin {
		return Disconnected
	}

	return ConnectionUnknown
}
