//go:build long

package habits

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// withPoisonTopic is a copy of the recipe in the Example App_NewRouter_poisonTopic of package service.
func withPoisonTopic(events message.Publisher, topic string, handle message.NoPublishHandlerFunc) message.NoPublishHandlerFunc {
	return func(msg *message.Message) error {
		ctx := msg.Context()
		err := inbox.Savepoint(ctx, func(ctx context.Context) error {
			msg.SetContext(ctx)
			return handle(msg)
		})
		if err == nil || inbox.Attempt(ctx) < 3 {
			return err
		}

		failed := msg.Copy()
		failed.Metadata.Set(middleware.ReasonForPoisonedKey, err.Error())
		failed.SetContext(ctx)
		return events.Publish(topic, failed)
	}
}
