package amqpdial_test

import (
	"net/url"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/amqpdial"
)

func TestAVisitNeedsOnlyTheReadPermissionAndTakesNoMessage(t *testing.T) {
	t.Parallel()
	owner := testkit.NewVirtualHost(t)
	if version, _ := testkit.Dial(t, owner).Properties["version"].(string); version < "4" {
		t.Skip("RabbitMQ 3 needs a plugin for AMQP 1.0")
	}
	const queue = "orders/new + 100% é"
	ch := testkit.Channel(t, owner)
	testkit.Declare(t, ch, amqp.Table{"x-queue-type": "quorum"}, queue, "private")
	testkit.Must(t, ch.Confirm(false))
	confirm, err := ch.PublishWithDeferredConfirm("", queue, true, false, amqp.Publishing{})
	testkit.Must(t, err)
	confirm.Wait()

	address := testkit.BehindTLS(t, testkit.NewUser(t, owner, "", "", "^orders"))
	dialer := amqpdial.Dialer{
		URLs:    []string{address},
		Timeout: testkit.Patience,
		Config:  func() amqp.Config { return amqp.Config{} },
	}
	visitor, err := dialer.DialVisitor(t.Context(), nil)
	testkit.Must(t, err)
	defer visitor.Close()
	for range 3 {
		testkit.Must(t, visitor.Visit(t.Context(), queue))
	}

	d, found, err := ch.Get(queue, true)
	if !found || d.Redelivered || err != nil {
		t.Errorf("the message is there: %t, and was delivered before: %t; %v", found, d.Redelivered, err)
	}
	if err := visitor.Visit(t.Context(), "private"); err == nil {
		t.Error("a visit without the permission succeeds")
	} else {
		testkit.Says(t, err.Error(), "read access to queue 'private'")
	}

	dialer.URLs = []string{owner}
	if _, err := dialer.DialVisitor(t.Context(), url.UserPassword("nobody", "wrong")); err == nil {
		t.Error("a wrong password is accepted")
	}
}
