package assembly

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/internal/startup"
)

// Route is the consumer of one topic. Exactly one of Single, Batch and Call is set. That func runs inside the claim, and
// passes each message through the user's middleware to one of the Handlers.
type Route struct {
	Topic    string
	Config   router.HandlerConfig
	Handlers []*Handler
	// Lane is the rule of service.Options.Lane, or nil.
	Lane inbox.Key

	Single message.NoPublishHandlerFunc
	Batch  middleware.BatchHandler
	Call   message.HandlerFunc

	CallConfig calls.Config
	// PublishAnswer takes the place of Answers for a Call that publishes its own answers. It may be nil.
	PublishAnswer func(answer *message.Message) error
	// Answers is the topic for the results of Call, or "".
	Answers string
}

// Handler is a user's func without its type parameters.
type Handler struct {
	// Type is the declared type of its messages, or "".
	Type string
	// Run decodes and handles. Only a batch has several messages.
	Run func(ctx context.Context, msgs []*message.Message) error
}

// AddTo makes the route a handler of a router.
func (r *Route) AddTo(to *router.Router) (err error) {
	switch {
	case r.Batch != nil:
		err = to.HandleBatch(r.Topic, r.Batch)
	case r.Call != nil:
		plan := startup.PlanOf(to)
		if plan.PublishAnswer == nil {
			plan.PublishAnswer = make(map[string]func(*message.Message) error)
		}
		plan.PublishAnswer[r.Topic] = r.PublishAnswer
		err = to.HandleCall(r.Topic, r.Answers, r.CallConfig, r.Call)
	default:
		err = to.Handle(r.Topic, r.Single)
	}
	if err != nil {
		return err
	}

	return to.Configure(r.Topic, r.Config)
}
