package trace

import (
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/portable"
)

// DeadLetter describes a row of a dead letter queue in the database, which no relay sends. It is nil for other rows.
func (u Unsent) DeadLetter() advice.Text {
	collect := advice.CollectAll.With(u.Topic)
	switch {
	case u.SendAt.IsZero(): // it is in the outbox
	case strings.HasSuffix(u.Topic, wire.Unstorable):
		return advice.Textf("a dead letter that the database refused: fix the error in the collector's log, then %s", collect)
	case strings.HasSuffix(u.Topic, portable.DeadLetters):
		return advice.Textf("a dead letter that is still in its dead letter queue; to inspect or redrive it, first "+
			"run %s", collect)
	}

	return nil
}

// IsTimer reports whether a service has scheduled the message.
func (u Unsent) IsTimer() bool { return letter.WaitingRowOf(u.Unsent).Timer }

// IsReceived reports whether the message was sent long ago, and waits in its consumer's database for a run.
func (u Unsent) IsReceived() bool {
	isStored := letter.WaitingRowOf(u.Unsent).ID != 0 && !u.IsTimer()
	return (isStored || u.Key != "") && !u.SendAt.IsZero()
}

// Ref names a timer or a stored retry. Its ID is 0 for other messages.
func (u Unsent) Ref() waiting.Ref {
	row := letter.WaitingRowOf(u.Unsent)
	return waiting.Ref{Database: u.Database, InOutbox: row.OutboxRetry, ID: row.ID}
}
