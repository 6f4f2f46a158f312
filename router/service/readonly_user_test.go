package service_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

var behindTheFailure = []string{"1", "2", "3", "4", "5"}

func TestARetryThatTheUserMayNotPublishHoldsUpNoOtherMessageOfARouter(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	owner := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, owner)
	testkit.Declare(t, ch, nil, "orders", "orders.dlq", "orders.retry.1h")

	var log testkit.Log
	c := router.Config{Logger: log.Logger()}
	c.Stack.Delays = []time.Duration{time.Hour}
	_, box := testinbox.New(t, "sqlite")
	stock, err := router.New(testkit.NewUser(t, owner, "^$", "^$", ".*"), box, c)
	testkit.Must(t, err)

	got := &listener{t: t, bodies: make(chan string, len(behindTheFailure))}
	testkit.Must(t, stock.Handle("orders", func(msg *message.Message) error {
		if string(msg.Payload) == "later" {
			return inbox.RetryAfter(errors.New("not yet"), time.Hour)
		}
		got.bodies <- string(msg.Payload)
		return nil
	}))
	stop := testkit.Run(t, stock.Run, stock.Watermill().Running())

	began := time.Now()
	publishTo(t, ch, "", "orders", "later")
	for _, body := range behindTheFailure {
		publishTo(t, ch, "", "orders", body)
	}
	got.gets(behindTheFailure...)
	t.Logf("done after %s", time.Since(began))

	log.Line(t, "could not be published", "write permission on")
	testkit.Poll(time.Minute, func() bool { return stock.Ready() != nil })
	testkit.Says(t, fmt.Sprint(stock.Ready()), `write permission on "amq.default"`)

	stop()
	until(t, "the failed message is back in its queue", func() bool { return testkit.Depth(t, ch, "orders") == 1 })
}

func TestALetterThatTheUserMayNotPublishDoesNotHoldUpAConsumeLoop(t *testing.T) {
	t.Parallel()
	owner := testkit.NewVirtualHost(t)
	_, box := testinbox.New(t, "sqlite")
	got := &listener{t: t, bodies: make(chan string, len(behindTheFailure))}
	consumeInLoop(t, owner, testkit.NewUser(t, owner, "^$", "^$", ".*"), box, func(_ context.Context, d amqp.Delivery) error {
		if string(d.Body) == "dead" {
			return inbox.Permanent(errors.New("never"))
		}
		got.bodies <- string(d.Body)
		return nil
	})

	ch := testkit.Channel(t, owner)
	publishTo(t, ch, "", "orders", "dead")
	for _, body := range behindTheFailure {
		publishTo(t, ch, "", "orders", body)
	}
	got.gets(behindTheFailure...)
}

func TestADeclarationWithoutPermissionNamesNoDeclare(t *testing.T) {
	t.Parallel()
	for step, c := range map[string]struct{ configure, write string }{
		"declare exchange": {"^$", "^$"},
		"declare queue":    {"^orders$", "^$"},
		"bind queue":       {".*", `^amq\.default$`},
	} {
		t.Run(step, func(t *testing.T) {
			user := testkit.NewUser(t, testkit.NewVirtualHost(t), c.configure, c.write, ".*")
			mentions(t, listen(t, user, service.Config{Name: "stock", PubSub: true}, "orders").refusal(), step, "403", "NoDeclare")
		})
	}
}
