package settle

import (
	"errors"

	"github.com/sekali-mq/sekali/internal/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// failsAlone reports whether a configuration error is this message's own, because others have succeeded since it
// paused the consumer.
func (d *Delivery) failsAlone(err error) bool {
	refusal, refused := errors.AsType[*sqldb.UnwritableError](err)
	if refused && refusal.Certain { // the others do not write to that table
		return false
	}

	successes := d.gate.successes()
	alone := successes > d.others

	// Messages that were running when one of our tables broke can still succeed. So each attempt needs new evidence.
	if e, ok := errors.AsType[*inbox.Error](err); refused || ok && !e.Claimed {
		d.others = successes
	}
	return alone
}
