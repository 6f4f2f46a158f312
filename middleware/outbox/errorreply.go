package outbox

import (
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"
)

// The metadata of a reply of Watermill's package requestreply. Importing that would link package cqrs into every program.
const (
	replyHasError = "_watermill_requestreply_has_error"
	replyError    = "_watermill_requestreply_error"
)

// noteErrorReply lets the inbox count a command as failed whose handler has returned an error. With AckCommandErrors,
// requestreply turns that error into a reply, and the run commits. The caller holds the lock of Published.
func (p publication) noteErrorReply(msgs []*message.Message) {
	for _, msg := range msgs {
		if msg.Metadata.Get(replyHasError) == "1" {
			p.tx.Published.ErrorReply = fmt.Errorf("replied with an error: %s", msg.Metadata.Get(replyError))
		}
	}
}
