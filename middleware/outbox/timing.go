package outbox

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// timer is the time and the name of a message that is sent later.
type timer struct {
	at   time.Time
	name string
}

// delayOf returns the timer that the sender set with Watermill's package delay, or nil.
func delayOf(cause context.Context, msg *message.Message) (later *timer, err error) {
	text := msg.Metadata.Get(delay.DelayedUntilKey)
	if text != "" && text != letter.Incoming(cause, delay.DelayedUntilKey) {
		at, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return nil, inbox.Permanent(fmt.Errorf("publish: %s is %q: set it with delay.Message", delay.DelayedUntilKey, text))
		}
		if at.After(time.Now()) {
			later = &timer{at: at}
		}
	}
	return later, nil
}

// expiration is rabbit.MetadataExpiration.
const expiration = "amqp-expiration"

// keepExpiration marks an expiration that the sender chose. One without the mark never applies, so neither a copy of
// an incoming message nor a row of an earlier release expires by accident.
func keepExpiration(cause context.Context, metadata url.Values) error {
	text := metadata.Get(expiration)
	if text == "" || inheritsExpiration(cause, metadata) {
		return nil
	}

	if _, err := strconv.ParseUint(text, 10, 64); err != nil {
		return inbox.Permanent(fmt.Errorf("publish: %s is %q: set it to a number of milliseconds", expiration, text))
	}
	metadata.Set(letter.HeaderSendExpiration, text)
	return nil
}

func inheritsExpiration(cause context.Context, metadata url.Values) bool {
	if !letter.HasIncoming(cause) { // only a received message has these
		return metadata.Has("amqp-delivery-mode") || metadata.Has("amqp-timestamp")
	}

	text := metadata.Get(expiration)
	if d, ok := letter.FromContext(cause); ok && d.Properties.Expiration == text {
		return true
	}
	return text == letter.Incoming(cause, expiration) || text == letter.Incoming(cause, letter.HeaderExpiration)
}
