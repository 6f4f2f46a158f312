package router

import (
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/startup"
)

// callInbox returns the inbox of a call's handler, which also publishes the answers of searches and operators.
func (r *Router) callInbox(topic, publishTo string, c calls.Config) (*inbox.Inbox, error) {
	publish := startup.PlanOf(r).PublishAnswer[topic]
	if publish == nil {
		return r.config.Calls.Inbox(r.inbox, r.config.Outbox, publishTo, c)
	}

	own := ownAnswers{Publisher: r.config.Outbox, Link: outboxlink.To(outboxlink.Of(r.config.Outbox)), publish: publish}

	return r.config.Calls.Inbox(r.inbox, own, topic, c)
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
