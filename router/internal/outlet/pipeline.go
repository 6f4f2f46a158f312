package outlet

import (
	"context"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// resultsWait is how long a pipeline may take to return its results after its context has ended.
const resultsWait = time.Second

// pipelines has one function for each registered type. It returns nil for a publisher of another type.
var pipelines []func(message.Publisher) broker.TopicsPublisher

// RegisterPipeline declares that publishers of exactly the type P can send many messages before the first confirm. An
// interface would also match a decorator that embeds P, and bypass the decorator's Publish. Call it in init.
func RegisterPipeline[P message.Publisher](open func(P) broker.TopicsPublisher) {
	pipelines = append(pipelines, func(p message.Publisher) broker.TopicsPublisher {
		if exact, ok := p.(P); ok {
			return open(exact)
		}
		return nil
	})
}

func pipelineOf(p message.Publisher) broker.TopicsPublisher {
	for _, open := range pipelines {
		if pipeline := open(p); pipeline != nil {
			return pipeline
		}
	}

	return nil
}

// Pipelines reports whether SendAll may be called.
func (o *Outlet) Pipelines() bool { return o.pipeline != nil }

// BindingLocker returns the lock of the publisher's broker, if it has one.
func (o *Outlet) BindingLocker() (port.BindingLocker, bool) {
	locker, ok := o.pipeline.(port.BindingLocker)
	return locker, ok
}

// SendAll sends messages in order through the publisher's pipeline, and returns one result for each.
func (o *Outlet) SendAll(ctx context.Context, topics []string, msgs []*message.Message) []error {
	waiting, cancel := linger.Context(ctx, resultsWait)
	defer cancel()

	results := make(chan []error, 1)
	err := o.Send(waiting, func(message.Publisher) error {
		results <- o.pipeline.PublishTopics(ctx, topics, msgs)
		return nil
	})
	if err != nil {
		return slices.Repeat([]error{err}, len(msgs))
	}

	return <-results
}
