package health

import (
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Concerns reports whether a problem keeps a queue or endpoint from being called well. The problem may name it, or
// affect something on which it depends: its service's instances, its database, or its broker.
func (h Health) Concerns(p problem.Problem, q queues.Queue) bool {
	switch {
	case p.Area == problem.Unreachable:
		return slices.ContainsFunc(h.Unknown, func(u system.Unknown) bool { return u.What() == p.Part && dependsOn(q, u) })
	case p.Consumer != "" || p.Queue != "":
		return Names(p, q)
	case p.Database != q.Inbox:
		return false
	case p.Area == problem.InConsumer:
		return p.Service == "" || p.Service == q.Service
	default:
		return p.Kind == problem.KindCopy || p.Kind == problem.KindRecovering // both withhold the database's work
	}
}

// markStalled finds the consumers that send heartbeats but stand still, as they do without their broker.
func (h *Health) markStalled() {
	var problems problem.List
	h.runs(&problems)
	stalls := slices.DeleteFunc(problems, func(p problem.Problem) bool { return p.Kind != problem.KindStalled })

	for i, q := range h.Queues {
		concerns := func(p problem.Problem) bool { return h.Concerns(p, q) }
		h.Queues[i].Stalled = q.State == dlq.Runs && slices.ContainsFunc(stalls, concerns)
	}
}

// Names reports whether a problem is about this very queue or its consumer.
func Names(p problem.Problem, q queues.Queue) bool {
	if p.Consumer != q.Consumer || p.Database != q.Inbox {
		return false
	}

	return p.Queue == q.Label() || p.Queue == "" && p.Consumer != ""
}

func dependsOn(q queues.Queue, u system.Unknown) bool {
	if u.Kind == system.TheBroker {
		return q.Queue != "" // an endpoint has no broker
	}

	return u.Name == "" || u.Name == q.Inbox
}
