package outbox

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strconv"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// timer is the time and the name of a message that is sent later.
type timer struct {
	at   time.Time
	name string
}

// delayOf returns the timer that the sender set with Watermill's package delay, or nil.
func (p publication) delayOf(cause context.Context, msg *message.Message) (later *timer, err error) {
	declared := letter.Declared(cause, msg.Metadata, delay.DelayedUntilKey)
	text := cmp.Or(declared, msg.Metadata.Get(delay.DelayedUntilKey))
	if text == "" {
		return nil, nil
	}

	copied := declared == "" && text == letter.Incoming(cause, delay.DelayedUntilKey)
	switch at, err := time.Parse(time.RFC3339, text); {
	case err != nil && !copied:
		return nil, inbox.Permanent(fmt.Errorf("publish: %s is %q: set it with delay.Message", delay.DelayedUntilKey, text))
	case !at.After(time.Now()):
	case copied:
		p.warnOfGuess(cause, msg, delay.DelayedUntilKey)
	default:
		later = &timer{at: at}
	}
	return later, nil
}

// expiration is rabbit.MetadataExpiration.
const expiration = "amqp-expiration"

// keepExpiration marks an expiration that the sender chose. One without the mark never applies, so neither a copy of
// an incoming message nor a row of an earlier release expires by accident.
func (p publication) keepExpiration(cause context.Context, msg *message.Message, metadata url.Values) error {
	declared := letter.Declared(cause, msg.Metadata, expiration)
	text := cmp.Or(declared, metadata.Get(expiration))
	if text == "" {
		return nil
	}
	received := !letter.HasIncoming(cause) && msg.Metadata[wire.HeaderSendExpiration] == text // from another broker
	if declared == "" && (inheritsExpiration(cause, metadata) || received) {
		p.warnOfGuess(cause, msg, expiration)
		return nil
	}

	if _, err := strconv.ParseUint(text, 10, 64); err != nil {
		return inbox.Permanent(fmt.Errorf("publish: %s is %q: set it to a number of milliseconds", expiration, text))
	}
	metadata.Set(wire.HeaderSendExpiration, text)
	return nil
}

func inheritsExpiration(cause context.Context, metadata url.Values) bool {
	if !letter.HasIncoming(cause) { // only a received message has these
		return metadata.Has("amqp-delivery-mode") || metadata.Has("amqp-timestamp")
	}

	text := metadata.Get(expiration)
	if d, ok := inbound.AMQPOf(cause); ok && d.Properties.Expiration == text {
		return true
	}
	return text == letter.Incoming(cause, expiration) || text == letter.Incoming(cause, wire.HeaderExpiration)
}
