package service_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAServiceWarnsOfOtherTeamsLettersInItsDeadLetterQueue(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, nil, "graveyard", "orders.retry.1h")
	expiring := amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "graveyard"}
	testkit.Declare(t, ch, expiring, "orders", "payroll")
	for i, queue := range []string{"orders", "payroll", "payroll"} {
		testkit.Must(t, ch.Publish("", queue, false, false, amqp.Publishing{MessageId: fmt.Sprint(i), Expiration: "0"}))
	}
	until(t, "they are dead", func() bool { return testkit.Depth(t, ch, "graveyard") == 3 })

	c := service.Config{Name: "stock", NoDeclare: true}
	c.Router.Stack.Delays = []time.Duration{time.Hour}
	c.Router.Stack.DeadLetterTopic = func(string) string { return "graveyard" }
	c.Keep = service.Day
	db := sqlite(t)

	// The first instance collects the letters. The second one finds them in the table.
	for range 2 {
		var log testkit.Log
		c.Logger = log.Logger()
		app := open(t, db, url, c)
		service.Handle(app, service.Topic[[]byte]{Name: "orders"}, func(context.Context, []byte) error { return nil },
			service.Options{})
		start(t, app)

		log.Line(t, "dead letters of another queue", "graveyard", "died_in=payroll")
		until(t, "all are collected", func() bool {
			n, err := app.Letters().Count(t.Context(), dlq.Filter{})
			return err == nil && n == 3
		})
		if log.Count("died_in=orders") > 0 {
			t.Errorf("it warns of its own letter:\n%s", &log)
		}
	}
}
