package service_test

import (
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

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
	for _, queue := range []string{"orders", "payroll", "payroll"} {
		testkit.Must(t, ch.Publish("", queue, false, false, amqp.Publishing{Expiration: "0"}))
	}
	until(t, "they are dead", func() bool { return testkit.Depth(t, ch, "graveyard") == 3 })

	c := service.Config{Name: "stock", NoDeclare: true}
	c.Router.Stack.Delays = []time.Duration{time.Hour}
	c.Router.Stack.DeadLetterTopic = func(string) string { return "graveyard" }
	stock := listen(t, url, c, "orders")
	start(t, stock.App)

	stock.log.Line(t, "dead letters of another queue", "graveyard", "died_in=payroll")
	if n := stock.log.Count("died_in=orders"); n > 0 {
		t.Errorf("it warns of its own letter:\n%s", &stock.log)
	}
}
