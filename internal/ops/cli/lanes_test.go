package cli

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestOperatorsAreToldWhatARedriveCannotKeepOfALane(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[1])
	s.create("dlq")
	letters, err := dlq.Open(t.Context(), s.db, dlq.Config{
		Inboxes: map[string]*inbox.Inbox{"own": s.box}, AllowLossOnCrash: true, Logger: silent.Logger,
	})
	testkit.Must(t, err)
	c := inbox.Consumer{Name: "bank", Service: "shop", Queue: "/artemis/bank", KeyRule: "header:event_id"}
	testkit.Must(t, s.box.Register(t.Context(), c))
	s.box.Ended(t.Context(), c.Name) // this process is no instance

	for _, metadata := range []message.Metadata{
		{"event_id": "1", wire.JMSGroup: "ada"}, {"event_id": "2"}, {"event_id": "3", wire.HeaderLane: "bob"},
	} {
		msg := message.NewMessage(metadata["event_id"], nil)
		msg.Metadata = metadata
		wire.Facts{Queue: "bank", Consumer: "bank", Key: msg.UUID, Reason: errors.New("broken"), ClaimedAt: time.Now()}.
			Write(msg.Metadata)
		transport.SetDelivery(msg, transport.Delivery{Broker: "artemis", Queue: "bank.dlq", Stopping: t.Context()})
		testkit.Must(t, letters.Collector(dlq.CollectorConfig{})(msg))
	}
	says := func(want bool, text string, args ...string) {
		t.Helper()
		if r := s.call(args...); strings.Contains(r.out+r.errText, text) != want {
			t.Errorf("%v must say %q: %t\n%s%s", args, text, want, r.out, r.errText)
		}
	}

	says(true, `later messages of "ada" may have passed`, "dlq", "show", "1")
	says(false, "may have passed", "dlq", "show", "2")
	says(true, `later messages of "bob" may have passed`, "dlq", "show", "3")
	says(true, "may have passed these", "dlq", "redrive", "3", "--dry-run")
	says(false, "may have passed", "dlq", "redrive", "2", "--dry-run")

	for i, process := range []string{"first", "second"} {
		s.exec("INSERT INTO sekali_processes (consumer, process, stopped, since, seen) " +
			"VALUES ('bank', '" + process + "', '', now(), now() + interval '1 hour')")
		says(i == 1, "instances, so a letter", "dlq", "redrive", "1", "--dry-run")
		says(false, "instances, so a letter", "dlq", "redrive", "2", "--dry-run")
		says(i == 1, "instances, so a letter", "dlq", "redrive", "3", "--dry-run")
	}
}
