package letters

import (
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/queues"
)

// MoveAdvice says what letters need that have not followed their consumer to its new queue.
func MoveAdvice(m dlq.Move) advice.Text {
	return advice.Textf("their consumer reads queue %q now, so move them there, and then redrive that queue: %s",
		m.To, queues.EditToMove(m.From, m.To))
}

// moveFrom returns the MoveAdvice for the letters that would be sent to a queue which their consumer has left, or nil.
func (p Preflight) moveFrom(queue string) advice.Text {
	i := slices.IndexFunc(p.Plan.Moves, func(m dlq.Move) bool { return m.From == queue && m.To != queue })
	if i < 0 {
		return nil
	}

	return MoveAdvice(p.Plan.Moves[i])
}

// Moves returns the MoveAdvice for each of Plan.Moves.
func (p Preflight) Moves() (all []advice.Text) {
	for _, m := range p.Plan.Moves {
		all = append(all, MoveAdvice(m))
	}

	return all
}

// NeedsOnlyMoves reports that a redrive could do nothing until the letters have followed their consumer.
func (p Preflight) NeedsOnlyMoves() bool {
	var stayed int64
	for _, m := range p.Plan.Moves {
		stayed += m.Stayed
	}

	return stayed > 0 && stayed == p.Plan.Looked
}
