package service_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// Claims and letters of earlier releases have these names, whatever the configuration says.
func TestInProcessKeepsItsStoredNames(t *testing.T) {
	t.Parallel()
	app := open(t, sqlite(t), service.InProcess, service.Config{Name: "shop", Router: router.Config{
		Topics: rabbit.PubSub("shop"), Stack: middleware.StackConfig{Config: middleware.Config{Consumer: "other"}},
	}})
	service.Handle(app, service.Topic[[]byte]{Name: "orders"}, func(context.Context, []byte) error {
		return inbox.Permanent(context.Canceled)
	}, service.Options{})
	service.HandleCall(app, service.Topic[[]byte]{Name: "slow"}, service.Topic[[]byte]{},
		func(context.Context, []byte) ([]byte, error) { return nil, nil }, calls.Config{Timeout: time.Minute}, service.Options{})
	start(t, app)

	send(t, app, "orders", "x")
	var got *dlq.Letter
	until(t, "there is a dead letter", func() bool {
		for l, err := range app.Letters().Each(t.Context(), dlq.Filter{}, dlq.NewestFirst) {
			testkit.Must(t, err)
			got = l
		}
		return got != nil
	})

	if got.Consumer != "orders" || got.Queue != "orders" || got.Source != "orders.dlq" || got.VirtualHost != "" {
		t.Errorf("letter: %+v", got)
	}
	if c, _, err := app.Inbox().Consumer(t.Context(), "orders"); err != nil || c.Queue != "orders" {
		t.Errorf("consumer: %+v, %v", c, err)
	}
}

func TestOpenOnRefusesSettingsThatItWouldIgnore(t *testing.T) {
	t.Parallel()
	db := sqlite(t)

	for want, c := range map[string]service.Config{
		"NoDeclare": {NoDeclare: true},
		"Topics":    {Router: router.Config{Topics: rabbit.PubSub("shop")}},
	} {
		c.Name, c.Migrate = "shop", true
		if _, err := service.OpenOn(t.Context(), db, inprocess.New(), c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
}

type named struct {
	broker.Broker

	name string
}

func (n named) Name() string { return n.name }

func TestTwoServicesDoNotRelayOneOutboxToTwoBrokers(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	openOn := func(name string) *service.App {
		app, err := service.OpenOn(t.Context(), db, named{inprocess.New(), name}, service.Config{Name: name, Migrate: true})
		testkit.Must(t, err)
		t.Cleanup(func() { testkit.Must(t, app.Close()) })
		return app
	}

	first := openOn("east")
	start(t, first)
	until(t, "the first relay sends", func() bool {
		target, err := first.Outbox().Target(t.Context())
		testkit.Must(t, err)
		return target != ""
	})

	err := openOn("west").Run(t.Context())
	if want := `it sends to broker "east", this one to broker "west"`; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestARefusalOfNoDeclareNamesItsCause(t *testing.T) {
	t.Parallel()
	db, c := sqlite(t), service.Config{Name: "shop", Migrate: true, NoDeclare: true}
	_, err := service.Open(t.Context(), db, "stomp://unused.invalid", c)
	mentions(t, err, "NoDeclare does not apply to ActiveMQ Classic")

	_, err = service.OpenOn(t.Context(), db, renaming{}, c)
	mentions(t, err, "NoDeclare applies only to a URL")
}
