package cli

import (
	"errors"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestStatusWithoutConsumersSaysThatItHasCheckedNoQueue(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])

	s.call("status").wants(exitDone, "dead letters may wait in the broker unseen", "sekali dlq collect DLQ --until-empty",
		"Status: No consumers yet, so no queue was checked")
	script := s.call("status", "--json").wants(exitDone)
	testkit.Says(t, script.errText, "no queue was checked")
	if strings.Contains(script.out, "unseen") {
		t.Errorf("the JSON has prose: %s", script.out)
	}

	s.register("stock")
	s.call("status", "--json").lacks("no queue was checked")
}

func TestEraseNamesWhatItHasDeleted(t *testing.T) {
	t.Parallel()
	everywhere(t, func(_ *testing.T, s *shop) {
		s.create("outbox")
		for _, key := range []string{"order-1", "order-2"} {
			s.setTimer("review-"+key, message.NewMessage(key, nil))
			s.leaveUnsent(key, "")
		}

		s.call("erase", "order-1", "--why", "x").wants(exitDone, "Erased order-1: 1 timer (order-1), 1 unsent message.",
			"never erases messages in the broker").lacks("Not reached")
		s.call("erase", "order-1", "--why", "x").wants(exitDone, "Nothing was erased for the key order-1.").lacks("Erased")
		s.call("erase", "order-2", "--why", "x", "--json").wants(exitDone, `"unsent":2`)
		s.call("erase", "--help").wants(exitDone, "sekali explain TEXT --full", "There is no dry run")
	})
}

func TestExplainDoesNotCallATextThatIsNoKeyUnprocessed(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("outbox")
	s.register("stock")
	s.process("stock", "evt-a")
	s.leaveUnsent("evt-b", "order 1234")

	const mayBeProcessed = "may still have been processed"
	s.call("explain", "1234").wants(exitFailed, mayBeProcessed, "the search has found this text",
		"The exit status is 1 only because no message has this key").lacks("No claim under")
	s.call("explain", "5678").wants(exitFailed, mayBeProcessed, "the exit status is 1").lacks("No claim under")
	s.call("explain", "evt-a").wants(exitDone, "processed at").lacks("not the key of a claim")
	s.call("explain", "evt-b").wants(exitDone, "No claim under this key: stock").lacks("not the key of a claim")
}

func TestStatusDoesNotOfferRetriesAsTheRemedyForAHeldLane(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{
		Name: "stock", Lane: func(m *message.Message) string { return "order-" + string(m.Payload[:1]) },
	})
	pubSub := newGoChannel()
	events := a.Publisher("events", pubSub)
	a.handle("stock", "orders", pubSub, func(msg *message.Message) error {
		if string(msg.Payload) == "1a" {
			return inbox.Permanent(errors.New("no such postcode"))
		}
		return inbox.RetryAfter(errors.New("on back order"), service.Day)
	})
	a.start()
	a.send(events, "orders", "1a 1b 2a")

	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn, "SEKALI_WHO=ada"}}
	const held = `Lane "order-1": 1 message behind dead letter 1`
	var status result
	testkit.Until(t, "status has the retry and the held lane", func() bool {
		status = c.call("status")
		return strings.Contains(status.out, held) && strings.Contains(status.out, "Waiting for a retry: 1 message")
	})

	before, _, _ := strings.Cut(status.out, held)
	testkit.Says(t, before, "on back order", "retry-now stock")
	status.lacks("Group", "group")
	c.call(status.pasted("sekali retries list")...).wants(exitDone, "Lane: order-2")
}
