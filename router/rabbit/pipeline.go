package rabbit

import (
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/internal/outlet"
)

func init() { outlet.RegisterPipeline((*Publisher).pipeline) }

// pipeline returns the publisher for the relay of a Watermill application.
func (p *Publisher) pipeline() broker.TopicsPublisher {
	relayed := p.unclosable()
	relayed.awaitsMarshaler = true

	return relayed
}

// isTransient reports whether a message has failed, and the relay will try it again.
func isTransient(err error) bool {
	return err != nil && broker.ResultOf(err) != broker.Refused && inbox.ClassOf(err) != driver.Permanent
}
