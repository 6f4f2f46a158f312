package mill

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/hosted"
)

// A delivery that the application's marshaler cannot read has no key, no lane and no message for a handler. A stand-in
// with a random key takes its place, and carries the raw delivery through retries, a dead letter and redrives. To handle
// the stand-in means to ask the marshaler again. If that succeeds, the raw delivery is published to its queue, and then
// arrives as any other message does: through the application's decorators, and under its real key.

// standIn returns the item for a message of hosted.Settings.Unreadable.
func standIn(consumer string, h *Handler, received *message.Message) pump.Item {
	behind := inbound.Hosted(received.Context())
	withoutBody := *behind.AMQP
	withoutBody.Body = nil
	encoded, _ := letter.Held{Delivery: &withoutBody}.Encode() // it knows all types of AMQP, and requeue refuses a part

	msg := received.Copy()
	maps.DeleteFunc(msg.Metadata, func(name, _ string) bool { return wire.Ours(name) })
	msg.Metadata[wire.HeaderUnreadable] = base64.StdEncoding.EncodeToString(encoded)
	msg.Metadata[wire.HeaderKey] = wire.GivenKey(consumer, "unreadable-"+watermill.NewUUID())

	from := &arrival{handler: h, values: context.Background()}
	d := broker.Delivery{Broker: Name, Queue: consumer, Route: h.Topic}

	return pump.Item{Message: msg, Delivery: d, Origin: behind.AMQP, Settlement: behind.Settlement, AddValues: from.addTo}
}

var errNoRequeue = inbox.Permanent(errors.New("no marshaler has read this message yet, and only sekaliamqp's subscriber " +
	"can put it back into its queue: use that subscriber for the handler, and redrive"))

// requeue handles a stand-in. Its payload counts, because an operator may have corrected it.
func (h *Handler) requeue(ctx context.Context, msg *message.Message) error {
	if len(h.queues) == 0 {
		return errNoRequeue
	}

	encoded, _ := base64.StdEncoding.DecodeString(msg.Metadata[wire.HeaderUnreadable]) // DecodeHeld refuses a part
	held, err := letter.DecodeHeld(encoded)
	if err != nil || held.Delivery == nil {
		return inbox.Permanent(fmt.Errorf("header %s is damaged: send the message again from its producer", wire.HeaderUnreadable))
	}
	d := held.Delivery
	d.Body = msg.Payload

	own := slices.IndexFunc(h.queues, func(q hosted.Queue) bool { return strings.HasSuffix(q.ID, " "+d.Queue) })

	return h.queues[max(own, 0)].Requeue(ctx, d) // without a match, the handler has moved to another queue
}
