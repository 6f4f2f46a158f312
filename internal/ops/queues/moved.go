package queues

import (
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
)

// EditToMove returns the command that gives the dead letters of a queue to the consumer that has left it.
func EditToMove(from, to string) advice.Command {
	edit := advice.DLQEdit.Flag("--queue", from)
	if from == to { // they were moved too early, and the other letters of this queue need no edit
		edit = edit.Flag("--verdict", string(dlq.Unknown))
	}

	return edit.Flag("--to", to).Why()
}

// Vacated reports that the queue's consumer has moved to another queue, and has left only dead letters. Nothing needs to
// read it then.
func (q Queue) Vacated() bool {
	waiting, _ := q.Waiting()
	hasRetries := q.Broker != nil && q.Broker.Retrying > 0

	return q.MoveTo != "" && q.State == dlq.Absent && waiting == 0 && !hasRetries
}

// MoveAdvice says how the dead letters follow their consumer. It is nil unless the consumer has moved.
func (q Queue) MoveAdvice() advice.Text {
	if q.MoveTo == "" {
		return nil
	}

	steps := "move"
	if q.Uncollected() > 0 {
		steps = "collect and move"
	}

	return advice.Textf("its consumer reads queue %q now, so %s the dead letters there before a redrive: %s",
		q.MoveTo, steps, EditToMove(q.Name, q.MoveTo))
}
