package stack

import (
	"errors"
	"maps"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

var errNacked = errors.New("the handler called Nack: return an error instead, so that the cause is recorded")

// nacked settles the handler's copy of a message after its run, and reports whether a Nack came first. Unlike Nacked,
// Ack is safe beside a goroutine that the handler has left.
func nacked(msg *message.Message) bool { return !msg.Ack() }

// withNacks adds the messages that a batch handler has nacked to its result.
func withNacks(err error, msgs []*message.Message) error {
	named, isList := err.(inbox.Failures) //nolint:errorlint // an error around it fails the whole batch
	if err != nil && !isList {
		return err
	}

	var failures inbox.Failures
	for i, msg := range msgs {
		if named[i] != nil || !nacked(msg) {
			continue
		}
		if failures == nil {
			failures = inbox.Failures{}
			maps.Copy(failures, named) // the handler may reuse its map
		}
		failures[i] = errNacked
	}
	if failures == nil {
		return err
	}
	return failures
}
