package queues

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// RetireAdvice names the step for a consumer whose handler was removed. It is empty unless MayRetire is set.
func (q Queue) RetireAdvice() advice.Text {
	if !q.MayRetire {
		return nil
	}

	retire := advice.InboxRetire.With(q.Consumer).Why()
	if q.MayBeRenamed {
		return advice.Textf(`If its handler was renamed, see "%s". If it is not needed any more: %s`,
			advice.InboxCopyClaims.Flags("--help"), retire)
	}

	return advice.Textf("If it is not needed any more: %s", retire)
}

// UnsentTo describes the timers and other messages that the outboxes have for the topics of a consumer, and what could
// not be checked.
func UnsentTo(ctx context.Context, s *system.System, database string, c inbox.Consumer) []advice.Text {
	var left Leftovers
	own, _ := readers(ctx, s, database, c, &left)

	for _, d := range s.Databases {
		if d.Outbox == nil {
			continue
		}
		pending, err := PendingIn(ctx, d.Link)
		if err != nil {
			left.unchecked(d.Unreachable(system.PartOutbox, err))
		}

		for _, topic := range slices.Sorted(maps.Keys(pending)) {
			if own.has(topic) {
				left.Stranded = append(left.Stranded, advice.Textf("outbox %s has %s to its topic %q: see %s",
					d.Name, pending[topic], topic, advice.OutboxList))
			}
		}
	}

	return append(left.Stranded, left.Warnings...)
}
