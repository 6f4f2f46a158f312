package service_test

import (
	"context"
	"log/slog"
	"os"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// openWatermill opens a converted Watermill application on the demo's database.
func (d *demo) openWatermill(c service.Config) (*service.App, *message.Router) {
	c.Name, c.Migrate, c.Lane = "shop", true, service.NoLane
	c.AllowLoss = service.LossOnRestart // for the GoChannel
	c.Logger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))

	var err error
	d.router = message.NewDefaultRouter(nil)
	d.app, err = middleware.Attach(context.Background(), d.router, sqliteinbox.Database(d.db, sqliteinbox.Config{}), c)
	check(err)

	return d.app, d.router
}

// newGoChannel stands in for the application's Pub/Sub.
func newGoChannel() *gochannel.GoChannel {
	return gochannel.NewGoChannel(gochannel.Config{Persistent: true}, watermill.NopLogger{})
}

// firstOf waits for the first message of a topic, and acknowledges it.
func firstOf(pubSub message.Subscriber, topic string) *message.Message {
	messages, err := pubSub.Subscribe(context.Background(), topic)
	check(err)
	msg := <-messages
	msg.Ack()

	return msg
}
