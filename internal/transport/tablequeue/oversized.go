package tablequeue

// A payload of any size can be stored in parts, but the rest of a row must fit into one statement. A message that can become
// neither a retry nor a dead letter would occupy its worker forever. This file keeps that rest small enough.

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// boundLane replaces the very long lane of a message that a transport has just delivered by its hash.
func boundLane(msg *message.Message) {
	arrival := inbound.From(msg.Context()).Arrival
	if arrival == nil || len(arrival.Lane) <= wire.MaxValueBytes {
		return
	}

	if live := (queued.Row{Message: msg, Lane: arrival.Lane}).LiveLane(); live == arrival.Lane {
		arrival.Lane = wire.Bounded(live)
	}
}

// shortened returns a dead letter whose very long headers are replaced by their hashes. Its reason names them, because
// a redrive cannot restore them.
func shortened(dead *message.Message) (short *message.Message, changed bool) {
	short = dead.CopyWithContext()
	var names []string
	for _, name := range slices.Sorted(maps.Keys(dead.Metadata)) {
		short.Metadata[name] = wire.Bounded(dead.Metadata[name])
		if short.Metadata[name] != dead.Metadata[name] {
			names = append(names, name)
		}
	}

	reason := fmt.Errorf("the database refuses the whole message, so this letter has only the hashes of %.100q; "+
		"let the producer move such data into the body: %s", names, dead.Metadata[wire.HeaderReason])
	short.Metadata[wire.HeaderReason] = wire.Reason(reason)

	return short, len(names) > 0
}
