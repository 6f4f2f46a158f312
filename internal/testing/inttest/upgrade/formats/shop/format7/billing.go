package format7

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/router/service"
)

// Billing is a CQRS event group that reads the topic of its name. Its events of one order have the same key and the same
// fingerprint, so only their types tell them apart.
const Billing = "billing"

// Paid is an event of Billing.
type Paid struct {
	Order string `json:"order"`
}

// Refunded is the other event of Billing.
type Refunded Paid

var (
	billingOptions = service.Options{
		Key:         "json:/order",
		Fingerprint: service.Topic[Paid]{Name: Billing}.FingerprintBy(func(e Paid) any { return e.Order }),
	}
	marshaler = cqrs.JSONMarshaler{GenerateName: cqrs.StructName}
)

func (s *Service) addBilling(r *message.Router) {
	processor, err := cqrs.NewEventGroupProcessorWithConfig(r, cqrs.EventGroupProcessorConfig{
		Marshaler: marshaler,
		GenerateSubscribeTopic: func(cqrs.EventGroupProcessorGenerateSubscribeTopicParams) (string, error) {
			return Billing, nil
		},
		SubscriberConstructor: func(cqrs.EventGroupProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return s.incoming, nil
		},
	})
	shop.Must(s.t, err)

	paid := func(ctx context.Context, e *Paid) error { return s.addEffect(ctx, e.Order, "paid") }
	refunded := func(ctx context.Context, e *Refunded) error { return s.addEffect(ctx, e.Order, "refunded") }
	declareTypes(s.App)
	shop.Must(s.t, processor.AddHandlersGroup(Billing, cqrs.NewGroupEventHandler(paid), cqrs.NewGroupEventHandler(refunded)))
}

// Bill returns when Billing has acknowledged the event.
func (s *Service) Bill(event any) {
	s.t.Helper()
	msg, err := marshaler.Marshal(event)
	shop.Must(s.t, err)
	shop.Must(s.t, s.incoming.Publish(Billing, msg))
}
