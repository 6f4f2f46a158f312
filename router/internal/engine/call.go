package engine

import (
	"cmp"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// setUpCall gives the consumer of a Call its own inbox, and the subscriber for calls.
func (e *Engine) setUpCall(c *consumer) (err error) {
	c.CallConfig.Logger = cmp.Or(c.CallConfig.Logger, e.config.Logger)
	c.CallConfig.Timeout = cmp.Or(c.CallConfig.Timeout, settle.DefaultCallTimeout)

	if c.CallConfig.Timeout >= e.config.CloseTimeout {
		return fmt.Errorf("the Timeout of a call is %s and CloseTimeout %s, so a shutdown would interrupt calls: "+
			"make the Timeout shorter", c.CallConfig.Timeout, e.config.CloseTimeout)
	}

	if c.inbox, err = e.callInbox(c); err != nil {
		return err
	}

	if e.calls == nil {
		e.calls, err = e.subscriber(e.config.CallConcurrency, 0, e.config.OrderBy)
	}
	c.subscriber = e.calls

	return err
}

// callInbox returns the inbox of a call's handler, which also publishes the answers of searches and operators.
func (e *Engine) callInbox(c *consumer) (*inbox.Inbox, error) {
	outbox := e.Outbox
	if c.PublishAnswer == nil {
		return e.Calls.Inbox(e.Inbox, outbox, c.PublishTo, c.CallConfig)
	}

	own := ownAnswers{Publisher: outbox, Link: outboxlink.To(outboxlink.Of(outbox)), publish: c.PublishAnswer}

	return e.Calls.Inbox(e.Inbox, own, c.Topic, c.CallConfig)
}

// ownAnswers is an outbox for a handler that chooses the topic and the publisher of its answers.
type ownAnswers struct {
	message.Publisher
	outboxlink.Link

	publish func(answer *message.Message) error
}

// Publish implements message.Publisher.
func (o ownAnswers) Publish(_ string, answers ...*message.Message) error {
	for _, answer := range answers {
		if err := o.publish(answer); err != nil {
			return err
		}
	}

	return nil
}
