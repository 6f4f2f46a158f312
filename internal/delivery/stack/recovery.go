package stack

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// markHeld lets a held message whose turn has come take part in a replay. Nothing sends it again, and replayed ones
// may wait behind it.
func markHeld(gate recovery.Gate, msg *message.Message) {
	if known, _ := gate.Known(); known.Phase == recovery.Replay {
		msg.Metadata.Set(wire.HeaderReplay, "1")
	}
}

// noteReleased leaves a receipt for a held message that goes back to its queue, where it waits behind later ones.
func noteReleased(gate recovery.Gate, consumer string, h letter.Held) {
	if id := h.Header("event_id"); id != "" && gate.On() {
		gate.Note(consumer, inbox.StoredKey(id), recovery.Receipt{RetryAt: time.Now()})
	}
}

var _ settle.Deferrable = (*delivery)(nil)

// Defer implements settle.Deferrable.
func (d *delivery) Defer(ctx context.Context, f wire.Facts) error {
	keepsLanes := d.stack.config.KeepsLanes != nil && d.stack.config.KeepsLanes()
	if keepsLanes && d.in.Arrived().Lane != "" {
		return d.Delay(ctx, f, 0) // in the outbox, its lane would overtake it after the recovery
	}

	return d.handler.gate.Defer(ctx, d.with(ctx, f), d.in.Arrived().Queue != "")
}
