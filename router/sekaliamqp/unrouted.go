package sekaliamqp

import (
	"errors"
	"log/slog"
	"slices"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// routesByTopic are the exchange types on which all events of a topic reach the same queues.
var routesByTopic = []string{"", client.ExchangeFanout, client.ExchangeDirect, client.ExchangeTopic}

// unrouted handles the events that no queue has taken. With Publish.Mandatory, they keep their errors.
type unrouted struct {
	log       *slog.Logger
	mandatory bool
	byTopic   bool
	warned    once.Set[string] // topics
}

func newUnrouted(c amqp.Config, log *slog.Logger) *unrouted {
	return &unrouted{log: log, mandatory: c.Publish.Mandatory, byTopic: slices.Contains(routesByTopic, c.Exchange.Type)}
}

// isOptional reports whether err is the result of an event that found no queue, and may not need one.
func (u *unrouted) isOptional(err error) bool {
	return !u.mandatory && errors.Is(err, rabbit.ErrUnroutable)
}

// forRelay returns the result of a publish for the relay of a service, which keeps the event.
func (u *unrouted) forRelay(err error) error {
	if u.isOptional(err) {
		return &port.OptionalRouteError{Err: err, ByTopic: u.byTopic}
	}

	return err
}

// drop clears the errors of optional events that the application has published itself, and logs each topic once.
func (u *unrouted) drop(topic string, errs []error) {
	for i, err := range errs {
		if u.isOptional(err) {
			u.warn(topic, err)
			errs[i] = nil
		}
	}
}

func (u *unrouted) warn(topic string, err error) {
	if !u.warned.First(topic) {
		return
	}

	u.log.Warn("no queue takes a topic, so its events are dropped: if it needs a reader, set Publish.Mandatory, "+
		"and publish in a handler or in app.InTx", "topic", topic, "err", err)
}
