package rabbit

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestOnlyTheRefusedMessageIsBlamed(t *testing.T) {
	for _, c := range []struct {
		reply           amqp.Error
		guilty, another outgoing
	}{
		{
			amqp.Error{Code: amqp.NotFound, Reason: "NOT_FOUND - no exchange 'gone' in vhost 'shop'"},
			outgoing{exchange: "gone"}, outgoing{exchange: "shop"},
		},
		{
			amqp.Error{Code: amqp.AccessRefused, Reason: "ACCESS_REFUSED - write access to exchange 'bank' in vhost '/' refused for user 'shop'"},
			outgoing{exchange: "bank"}, outgoing{exchange: "shop"},
		},
		{
			amqp.Error{Code: amqp.PreconditionFailed, Reason: "PRECONDITION_FAILED - user_id property set to 'ana' but authenticated user was 'shop'"},
			outgoing{Publishing: amqp.Publishing{UserId: "ana"}}, outgoing{Publishing: amqp.Publishing{UserId: "shop"}},
		},
	} {
		p := &pubChannel{reason: &c.reply}
		if !p.blamed(&request{out: &c.guilty}) || p.blamed(&request{out: &c.another}) {
			t.Errorf("the wrong message is blamed for %s", c.reply.Reason)
		}
	}
}

func TestOnlyNoQueueMeansMissing(t *testing.T) {
	for _, reason := range []string{
		"NOT_FOUND - queue 'orders.dlq' in vhost '/' has crashed and failed to restart",
		"NOT_FOUND - home node 'rabbit@b' of durable queue '" + strings.Repeat("q", 200) + "...",
	} {
		if !nodeIsDown(&amqp.Error{Code: amqp.NotFound, Reason: reason}) {
			t.Errorf("taken for a missing queue: %s", reason)
		}
	}
}
