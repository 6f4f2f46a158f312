package settle

import (
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A transport alters the headers that its client cannot read, so that the other messages can go on. A handler could miss
// such a header and commit a wrong effect, so the message becomes a dead letter. A redrive removes the transport's note.

var errAltered = errors.New("the broker's client cannot read the message as it was sent")

// alteredError returns the reason of an altered message's dead letter, and nil for any other message.
func alteredError(m Message) error {
	value, altered := m.Header(wire.HeaderAltered)
	if !altered {
		return nil
	}

	note, _ := letter.Text(value)
	return inbox.Permanent(fmt.Errorf("%w: %s; correct the producer, and redrive the letter if its handler does not need that header",
		errAltered, note))
}
