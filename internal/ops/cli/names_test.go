package cli

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestCommandsTakeTheNameThatAnAlertPrints(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock"})
	pubSub := newGoChannel()
	events := a.Publisher("events", pubSub)
	fail := func(msg *message.Message) error {
		if string(msg.Payload) == "later" {
			return service.RetryAfter(errors.New("busy"), time.Hour)
		}
		return inbox.Permanent(errors.New("no such item"))
	}
	a.handle("IssueReceipt", "orders", pubSub, fail)
	a.handle("Refund (old)", "refunds", pubSub, fail)
	a.start()
	a.send(events, "orders", "a1 later")
	a.send(events, "refunds", "b1")
	a.awaitRows("sekali_dead_letters", 2)

	const label = "IssueReceipt (watermill)"
	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn, "SEKALI_WHO=ada"}}
	testkit.Says(t, scrape(t, c.pages()), `queue="`+label+`"`)
	for printed, key := range map[string]string{
		label: "a1", "/watermill/IssueReceipt": "a1", "Refund (old)": "b1", "Refund (old) (watermill)": "b1",
	} {
		for _, flag := range []string{"--queue", "--consumer"} {
			if got := c.call("dlq", "list", flag, printed, "--json").wants(exitDone).line()["key"]; got != key {
				t.Errorf("%s %q lists the letter with key %v", flag, printed, got)
			}
		}
	}
	for _, flag := range []string{"--queue", "--consumer"} {
		testkit.Until(t, flag+" finds the retry", func() bool {
			return strings.Contains(c.call("retries", "list", flag, label).out, "busy")
		})
	}
	c.call("dlq", "redrive", "--queue", label, "--dry-run").wants(exitDone, "IssueReceipt")
	c.call("dlq", "discard", "--queue", "IssueReceipt (kafka)", "--why", "test")
	c.call("dlq", "park", "--queue", label, "--why", "test").wants(exitDone, "1 letter")
	c.call("dlq", "edit", "--queue", "Refund (old)", "--to", label, "--why", "test").wants(exitDone)
	a.awaitRows("sekali_dead_letters WHERE queue = 'IssueReceipt'", 2)
	c.call("pause", label, "--why", "test").wants(exitDone, "Paused IssueReceipt.")
}

func TestEachTransportNamesTheUnknownParametersOfItsURL(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock"})
	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn}}
	for _, scheme := range []string{"kafka", "stomp", "artemis"} {
		c.call("status", "--broker", scheme+"://127.0.0.1:1?acks=1&retries=2").wants(exitUsage, `"acks"`, `"retries"`)
	}
}

func TestTheLettersOfAPoisonQueueArePointedToTheQueuesOfTheirHandlers(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	channel := testkit.Channel(t, url)
	handlers := []string{"mail", "reserve"}
	testkit.Declare(t, channel, nil, "poison", "orders_mail", "orders_reserve")
	for _, handler := range handlers {
		testkit.Must(t, channel.Publish("", "poison", false, false, amqp.Publishing{
			Headers: amqp.Table{"topic_poisoned": "orders", "handler_poisoned": handler, "reason_poisoned": "no such item"},
			Body:    []byte("a1"),
		}))
	}
	testkit.Until(t, "both are poisoned", func() bool { return testkit.Depth(t, channel, "poison") == 2 })
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock"})
	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn, "SEKALI_AMQP_URL=" + url, "SEKALI_WHO=ada"}}
	c.call("dlq", "collect", "poison", "--until-empty").wants(exitDone)

	redrive := []string{"dlq", "redrive", "1", "2", "--accept-unknown", "--why", "test"}
	c.call(redrive...).wants(exitFailed, "names only the topic",
		"dlq edit --queue orders --header 'handler_poisoned=mail' --to QUEUE",
		"dlq edit --queue orders --header 'handler_poisoned=reserve' --to QUEUE")
	c.call("dlq", "edit", "--queue", "orders", "--to", "orders_mail", "--why", "test").wants(exitFailed, `["mail" "reserve"]`)

	for _, handler := range handlers {
		c.call("dlq", "edit", "--queue", "orders", "--header", "handler_poisoned="+handler, "--to", "orders_"+handler,
			"--why", "test").wants(exitDone, "1 letter edited")
	}
	c.call(redrive...)
	for _, handler := range handlers {
		testkit.Until(t, handler+" has its letter", func() bool { return testkit.Depth(t, channel, "orders_"+handler) == 1 })
	}
}
