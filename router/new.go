package router

import (
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/engine"
)

// New returns a router on RabbitMQ. It checks the configuration, and its errors name the fields. It does not connect
// yet.
func New(url string, b *inbox.Inbox, c Config) (*Router, error) {
	e, err := engine.New(url, b, engine.Config(c))
	if err != nil {
		return nil, err
	}

	return facadeOf(e), nil
}

// NewOn is New for any broker. Close the broker after Run has returned. Unless it is a broker.Delayer, retries wait in
// Config.Outbox.
func NewOn(on broker.Broker, b *inbox.Inbox, c Config) (*Router, error) {
	e, err := engine.NewOn(on, b, engine.Config(c))
	if err != nil {
		return nil, err
	}

	return facadeOf(e), nil
}

func facadeOf(e *engine.Engine) *Router { return &Router{engine: e, receiver: newReceiver(e)} }
