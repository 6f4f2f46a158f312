package wrappers

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func registerWith(t *testing.T, box *inbox.Inbox, consumer, name string, set traits.Set) {
	q := inboxlink.QueueInfo{DeadLetterQueue: "dead", Broker: name, Traits: set.Encode()}
	testkit.Must(t, private.Of(box).RegisterQueue(t.Context(), inbox.Consumer{Name: consumer, Queue: consumer}, q))
}

func wantTraits(t *testing.T, box *inbox.Inbox, consumer string, want traits.Set) {
	t.Helper()
	all, err := private.Of(box).Topologies(t.Context())
	if got := traits.Recorded(all[consumer]); err != nil || got != want {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}

func TestRecordedTraitsLastUntilAnOlderInstanceRewritesTheRow(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		db, box := testinbox.New(t, database)
		registerWith(t, box, "a", "kafka", traits.Set{})
		wantTraits(t, box, "a", traits.Set{})

		_, err := box.Rename(t.Context(), "a", "b", inbox.Note{Who: "ada", Why: "test", Stopped: true})
		testkit.Must(t, err)
		wantTraits(t, box, "b", traits.Set{})

		testkit.Exec(t, db, `UPDATE sekali_consumers SET queue_topology = '{"broker":"artemis:eu"}'`)
		wantTraits(t, box, "b", traits.Set{DatabaseQueues: true, Addresses: true, Scheme: "artemis"})

		registerWith(t, box, "c", "activemq", traits.Presume("activemq"))
		testkit.Exec(t, db, "UPDATE sekali_consumers SET broker_traits = NULL")
		wantTraits(t, box, "c", traits.Set{OpaqueMessages: true, Scheme: "stomp"})
	})
}

func TestTheStoredFormOfTraits(t *testing.T) {
	const want = `44136fa355b3678a {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,` +
		`"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}`
	if got := registryrow.BindTraits("{}", traits.Presume("kafka:eu").Encode()); got != want {
		t.Errorf("got %s", got)
	}
}
