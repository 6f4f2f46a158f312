package queues

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// The entries of the audit log for SetHandBack.
const (
	ActionHandBack = "hand-back"
	ActionTakeOver = "take-over"
)

// HandBack is the state of a consumer that gives its topic to a program without claims.
type HandBack struct {
	// Done says that Group has exact offsets, and that nothing is Left.
	Done  bool   `json:"done"`
	Group string `json:"group,omitempty"`
	// Left names the work that the other program would lose or repeat.
	Left []advice.Text `json:"left,omitempty"`
}

// HandBackAdvice says how far the HandBack has come, which must not be nil.
func (q Queue) HandBackAdvice() advice.Text {
	if !q.HandBack.Done {
		return advice.Textf("not handed back yet, so do not start the old consumer. Left: %s", advice.Join(q.HandBack.Left, "; "))
	}

	return advice.Textf("handed back, and nothing is left: the old consumer may run in group %q once all its topics "+
		"are handed back. To read the topic again: %s", q.HandBack.Group, advice.OffsetsTakeOver.In(q.Inbox).With(q.Consumer).Why())
}

// SetHandBack asks the owners of a consumer's partitions to hand them back, or to take them over again. It changes
// nothing if they have been asked already.
func SetHandBack(
	ctx context.Context, d system.Database, all []Partition, consumer string, on bool, n inbox.Note,
) (changed bool, err error) {
	i := slices.IndexFunc(all, func(p Partition) bool { return p.Consumer.Name == consumer })
	if i < 0 {
		return false, advice.Errorf("%s has no position, so it has read nothing from Kafka: see %s", consumer, advice.OffsetsList)
	}
	p := all[i]

	log, err := d.Link.Outbox.Beside(ctx, "sekali_actions")
	if err != nil {
		return false, d.Explained(err)
	}
	action := ActionTakeOver
	if on {
		action = ActionHandBack
	}

	err = d.Link.Outbox.Write(ctx, func(q *sqldb.Tx) error {
		changed = offsets.SetHandBack(q, p.Broker, p.Queue, on)
		if !changed {
			return nil
		}
		q.Action(log.Schema, driver.Action{
			ID: n.ID, Who: n.Who, Why: n.Why,
			Action: action, Consumer: consumer, Detail: "topic " + p.Topic,
		})

		return nil
	})

	return changed, d.Explained(err)
}
