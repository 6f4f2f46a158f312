package settle

import (
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// count adds to the history what the inbox leaves to a settler. A wait, a pause and a shutdown are no failures, nor is
// a rollback by the database that is repeated at once.
func (d *Delivery) count(out inbox.Outcome, err error, next decision) {
	switch {
	case out == inbox.Unclaimed:
		d.tally.Count(history.Counts{Processed: 1})
	case out == inbox.Later, next.action == ack, next.action == pause, next.action == requeue:
	case next.action != retry || inbox.ClassOf(err) != driver.Transient:
		first := d.facts.Attempts == 0 && (next.attempt || d.facts.Waits == 0) // some failures cost only a wait
		d.tally.Fail(d.claim.Key, first, inbox.Event{Outcome: out, Err: err}.Cause(), err)
	}
}
