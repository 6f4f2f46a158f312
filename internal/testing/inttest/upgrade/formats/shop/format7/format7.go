// Package format7 is a Watermill application with held lanes and an Environment. It stores what only format 7 has: holds,
// the context values of lanes, the environment, the topics and purges of consumers, and the claims of a CQRS processor.
package format7

import (
	"context"
	"fmt"
	"log/slog"
	"reflect"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	// Environment is the mark of the database.
	Environment = "eu/production"
	// Keep is so long that no purge deletes a recorded claim.
	Keep = 20 * 365 * service.Day

	// Stock is the consumer that holds its lanes. It reads the topic Orders.
	Stock  = "stock"
	Orders = "orders"
	// Reminders is the topic of the timers.
	Reminders = "reminders"
)

// Service is one instance.
type Service struct {
	*shop.Shop
	App *service.App
	// Partner gets the timers. The application sends to it through Outgoing.
	Partner  *gochannel.GoChannel
	Outgoing message.Publisher
	// Faults has the errors of Stock, by event ID.
	Faults map[string]error

	t        testing.TB
	incoming *gochannel.GoChannel
}

// Open starts on the tables as they are.
func Open(t testing.TB, d shop.Database) *Service {
	t.Helper()
	app, err := service.Open(t.Context(), d.ForService(), service.Watermill, shop.AllowingLoss(service.Config{
		Name: "shop", Environment: Environment, Keep: Keep, Lane: laneOf,
		Handlers: map[string]service.HandlerConfig{
			Stock:   {Options: shop.WithHolds(service.Options{}, true)},
			Billing: {Options: shop.WithHolds(billingOptions, false)},
		},
		Logger: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError})),
		Router: router.Config{Stack: middleware.StackConfig{InPlace: time.Millisecond}, StartTimeout: shop.StartTimeout},
	}))
	shop.Must(t, err)
	t.Cleanup(func() { app.Close() })

	s := &Service{
		Shop: shop.Open(t, d), App: app, t: t,
		Partner:  gochannel.NewGoChannel(gochannel.Config{Persistent: true}, nil),
		incoming: gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil),
	}
	s.Outgoing = app.Publisher("partner", s.Partner)

	return s
}

// Run starts Stock and Billing.
func (s *Service) Run() (stop func()) {
	s.t.Helper()
	r, err := s.App.NewRouter(message.RouterConfig{}, nil)
	shop.Must(s.t, err)

	subscriber, err := message.MessageTransformSubscriberDecorator(addRecordValues)(s.incoming)
	shop.Must(s.t, err)
	r.AddConsumerHandler(Stock, Orders, subscriber, s.apply)
	s.addBilling(r)

	return format3.Run(s.t, s.App)
}

// recordKey is the context key of an element of recordValues. The name of this type is stored.
type recordKey int

// recordValues stand for what a Pub/Sub puts into a message's context, such as Kafka's record key. They have each type
// that a stored message can keep.
var recordValues = []any{
	"kopi &=: ☕", []byte{0, 0xff}, []byte(nil), true, -1, int32(-2), int64(-3), uint64(4),
	time.Date(2001, 2, 3, 4, 5, 6, 7, time.UTC),
}

func addRecordValues(msg *message.Message) {
	for i, value := range recordValues {
		msg.SetContext(context.WithValue(msg.Context(), recordKey(i), value))
	}
}

// laneOf reads all recordValues, because only the values that Config.Lane has read are stored.
func laneOf(msg *message.Message) string {
	for i := range recordValues {
		msg.Context().Value(recordKey(i))
	}

	return msg.Metadata["account"]
}

// Deliver returns when Stock has acknowledged each version. The event ID is the account and the version.
func (s *Service) Deliver(account string, versions ...int) {
	s.t.Helper()
	for _, version := range versions {
		msg := message.NewMessage(fmt.Sprint(account, "-", version), []byte("{}"))
		msg.Metadata["event_id"] = msg.UUID
		msg.Metadata["account"] = account
		shop.Must(s.t, s.incoming.Publish(Orders, msg))
	}
}

// apply fails the test if the message has lost a context value on its way through the tables.
func (s *Service) apply(msg *message.Message) error {
	id := msg.Metadata["event_id"]
	for i, want := range recordValues {
		if got := msg.Context().Value(recordKey(i)); !reflect.DeepEqual(got, want) {
			s.t.Errorf("%s has the context value %#v; want %#v", id, got, want)
		}
	}
	if err := s.Faults[id]; err != nil {
		return err
	}

	return s.addEffect(msg.Context(), msg.Metadata["account"], id)
}

// addEffect numbers the effects of each account.
func (s *Service) addEffect(ctx context.Context, account, id string) error {
	var turn int
	err := s.App.DB().QueryRowContext(ctx, "SELECT count(*) FROM applied WHERE account = '"+account+"'").Scan(&turn)
	if err != nil {
		return err
	}
	_, err = s.App.DB().ExecContext(ctx, fmt.Sprintf("INSERT INTO applied VALUES ('%s', '%s', %d)", account, id, turn))

	return err
}

// RedriveKey sends the dead letter with this idempotency key to its queue in the table.
func (s *Service) RedriveKey(key string) {
	s.t.Helper()
	queues := private.Of(s.App).Broker.ToQueues()
	_, err := s.Letters.Redrive(s.t.Context(), queues, dlq.RedriveConfig{Filter: dlq.Filter{Key: key}, Note: shop.Note})
	shop.Must(s.t, err)
}
