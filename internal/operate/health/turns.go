package health

import (
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/operate/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Only one instance at a time reads a queue of RabbitMQ that has key lanes. So the broker counts no consumer for a moment
// in each deploy, and for 10 s after a kill, although the service runs.

// noTurnTaken is why a consumer is absent whose standbys have had time to take over.
const noTurnTaken = "its queue has lanes, and no instance has taken over from the last one that read it: " +
	"if one still runs, its log has the cause; otherwise start its service"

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
