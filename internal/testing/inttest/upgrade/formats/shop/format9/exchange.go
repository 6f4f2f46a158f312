package format9

import (
	"context"
	"reflect"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	// Exchange is the topic exchange of the service from OpenOnExchange, and Inbound is its queue and its consumer.
	Exchange = "events"
	Inbound  = "inbound"
	// Placed is a routing key with a handler of its own. Each job that has it causes the job "after ID".
	Placed = "order.placed"
	// Paid is a routing key that only the handler of a pattern reads.
	Paid = "order.paid"
)

// The IDs that the forms of the web console gave two recorded actions.
const (
	ParkForm  = "form that parked"
	PauseForm = "form that paused"
)

// OpenOnExchange returns a service with one queue for two routes. Its keys are in the bodies.
func OpenOnExchange(t testing.TB, base *shop.Shop) *Service {
	t.Helper()
	s := open(t, base, service.Config{Exchange: Exchange, Queue: Inbound, KeepSent: format2.Century})

	options := service.Options{Key: "json:/id, message-id"}
	service.Handle(s.App, service.Topic[Job]{Name: Placed}, s.place, options)
	if match := reflect.ValueOf(&options).Elem().FieldByName("Match"); match.IsValid() { // the writer's release lacks it
		const matchRest = 2
		match.SetInt(matchRest)
	}
	service.Handle(s.App, service.Topic[Job]{Name: "order.*"}, s.apply, options)

	return s
}

func (s *Service) place(ctx context.Context, job Job) error {
	if err := s.apply(ctx, job); err != nil {
		return err
	}

	return service.Topic[Job]{Name: Paid}.Publish(ctx, s.App, Job{ID: "after " + job.ID})
}

// Route publishes a message to Exchange.
func (s *Service) Route(routingKey string, p amqp.Publishing) {
	s.t.Helper()
	shop.Must(s.t, s.Channel.Publish(Exchange, routingKey, false, false, p))
}

// ExchangeView adds the stored rows, the audit logs, and the letters that the job "cause" has caused.
func (s *Service) ExchangeView() shop.View {
	s.t.Helper()
	ctx := s.t.Context()
	v := s.View()
	format5.AddRows(s.t, v, s.Database, s.App)
	format2.AddActions(s.t, v, s.Shop)

	for relative, err := range private.Of(s.Letters).Related(ctx, "cause") {
		shop.Must(s.t, err)
		v["related to cause: "+relative.Letter.Key] = shop.FieldsOf(relative)
	}

	return v
}
