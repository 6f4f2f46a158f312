// Package format6 is a Watermill application that runs as a service. It stores what only format 6 has: the names of
// publishers, the application's lanes, and the origins, traits and retirements of consumers.
package format6

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	// Idle is a handler that never gets a message.
	Idle = "idle"
	// Mails is the topic of the messages that handlers return.
	Mails = "mails"
)

// Service is one instance.
type Service struct {
	*shop.Shop
	App *service.App
	// Partner gets the mails. It is not the default publisher.
	Partner *gochannel.GoChannel
	// Faults has the errors of handlers, by event ID.
	Faults map[string]error

	t        testing.TB
	incoming *gochannel.GoChannel
}

// Open starts on the tables as they are. idleKey is the key rule of Idle.
func Open(t testing.TB, d shop.Database, idleKey string) *Service {
	t.Helper()
	app, err := service.Open(t.Context(), d.ForService(), service.Watermill, shop.AllowingLoss(service.Config{
		Name:     "shop",
		Lane:     func(msg *message.Message) string { return msg.Metadata["account"] },
		Handlers: map[string]service.HandlerConfig{Idle: {Options: service.Options{Key: idleKey}}},
		Logger:   slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError})),
		Router: shop.WithHolds(router.Config{
			Stack: middleware.StackConfig{InPlace: time.Millisecond}, StartTimeout: shop.StartTimeout,
		}, false),
	}))
	shop.Must(t, err)
	t.Cleanup(func() { app.Close() })

	return &Service{
		Shop: shop.Open(t, d), App: app, t: t,
		Partner:  gochannel.NewGoChannel(gochannel.Config{Persistent: true}, nil),
		incoming: gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil),
	}
}

// Run starts Idle and the named handlers. Each reads the topic of its name.
func (s *Service) Run(handlers ...string) (stop func()) {
	s.t.Helper()
	r, err := s.App.NewRouter(message.RouterConfig{}, nil)
	shop.Must(s.t, err)

	s.App.Publisher("default", s.incoming)
	partner := s.App.Publisher("partner", s.Partner)
	for _, name := range append(handlers, Idle) {
		r.AddHandler(name, name, s.incoming, Mails, partner, s.apply)
	}

	return format3.Run(s.t, s.App)
}

// Deliver returns when a handler has acknowledged each version. The event ID is the account and the version.
func (s *Service) Deliver(handler, account string, versions ...int) {
	s.t.Helper()
	for _, version := range versions {
		msg := message.NewMessage(fmt.Sprint(account, "-", version), []byte("{}"))
		msg.Metadata["event_id"] = msg.UUID
		msg.Metadata["account"] = account
		shop.Must(s.t, s.incoming.Publish(handler, msg))
	}
}

// apply numbers the effects of each account, and stores a derived ID with each.
func (s *Service) apply(msg *message.Message) ([]*message.Message, error) {
	if err := s.Faults[msg.UUID]; err != nil {
		return nil, err
	}

	ctx := msg.Context()
	derived, err := service.NewID(ctx, "parcel")
	if err != nil {
		return nil, err
	}

	var turn int
	account := msg.Metadata["account"]
	err = s.App.DB().QueryRowContext(ctx, "SELECT count(*) FROM applied WHERE account = '"+account+"'").Scan(&turn)
	if err != nil {
		return nil, err
	}
	insert := fmt.Sprintf("INSERT INTO applied VALUES ('%s', '%s', %d, '%s')", account, msg.UUID, turn, derived)
	_, err = s.App.DB().ExecContext(ctx, insert)

	return []*message.Message{message.NewMessage("mail-"+msg.UUID, []byte(msg.UUID))}, err
}

// View adds the stored rows, the audit log, and the traits and retirements of the consumers.
func (s *Service) View() shop.View {
	s.t.Helper()
	ctx := s.t.Context()
	v := s.Shop.View()
	format5.AddRows(s.t, v, s.Database, s.App)

	actions, err := private.Of(s.Inbox).Actions(ctx, 100)
	shop.Must(s.t, err)
	shop.Add(v, "action", actions)

	retired, err := inboxlink.Retired(ctx, s.Inbox)
	shop.Must(s.t, err)
	v["retired"] = shop.FieldsOf(retired)

	topologies, err := private.Of(s.Inbox).Topologies(ctx)
	shop.Must(s.t, err)
	v["traits"] = shop.FieldsOf(traits.Recorded(topologies[Idle]))

	return v
}
