package letters

// A letter must return to the queue whose consumer has failed. These checks refuse a redrive whose letters do not show
// which queue that is.

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// withoutQueue is the refusal of letters that name no queue. f has chosen them.
func withoutQueue(s *system.System, f dlq.Filter, n int64) advice.Text {
	edit := advice.DLQEdit.With("ID")
	if len(f.IDs) == 1 {
		edit = advice.DLQEdit.ID(s.Ref("", f.IDs[0]))
	}

	return advice.Textf("%s cannot be sent, because it is not known in which queue they died: name the missing queue "+
		"with %s", advice.Plural(n, "letter"), edit.Flag("--to", "QUEUE").Why())
}

// checkWaitQueues refuses letters whose only trace is that they expired in a queue without a consumer. An application that
// publishes its retries to a wait queue leaves such letters. The TTL would pass them on, perhaps to several queues.
func (p *Preflight) checkWaitQueues(routes []letter.Route) {
	for _, t := range p.Targets {
		isUnread := t.Depth != nil && !t.Depth.Missing && t.Depth.Consumers == 0
		hasExpired := slices.ContainsFunc(routes, func(r letter.Route) bool { return r.Queue == t.Queue && r.ExpiredThere })
		if isUnread && hasExpired {
			p.Faults = append(p.Faults, advice.Textf("letters expired in queue %q, which has no consumer: start its "+
				"consumer first, or if it only delays retries, name the missing queue that failed with %s", t.Queue, t.edits()))
		}
	}
}

// checkSharedTopics refuses the letters of several handlers whose topic is also the name of a queue. Each handler usually
// has its own queue, so all but one would get the letters of another.
func (p *Preflight) checkSharedTopics(ctx context.Context, s *system.System, f dlq.Filter) error {
	for _, t := range p.Targets {
		exists := t.Depth != nil && !t.Depth.Missing
		if !exists || !t.direct || t.isRegistered() || len(t.handlers) < 2 {
			continue
		}

		f.Queue = t.Queue
		chosen, err := private.Of(s.Letters).Handlers(ctx, Choice{Filter: f}.Within(Sendable...))
		if err != nil {
			return err
		}
		if len(chosen) > 1 {
			p.Faults = append(p.Faults, advice.Textf("the letters of several handlers name only their topic %q. If a "+
				"handler reads that queue, choose its letters by the header %s, and otherwise name its missing queue: %s",
				t.Queue, wire.PoisonHandler, t.edits()))
		}
	}

	return nil
}
