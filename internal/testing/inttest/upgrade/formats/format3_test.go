package formats

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestServiceOfFormat3Continues(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	onMigrated(t, service3, continueService)
}

func TestServiceOfFormat4Continues(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	onMigrated(t, service4, continueService)
}

func continueService(t *testing.T, r recording, d shop.Database) {
	base := shop.Open(t, d)
	base.Connect(shop.VirtualHost)
	s := format3.Open(t, base)
	r.compareView(t, s.View())

	// The deadlines and leases have passed, even if this clock is behind that of the recording.
	for _, column := range []string{"sekali_calls SET until_at", "sekali_order_groups SET sweep_at", "sekali_queued SET due_at"} {
		_, err := s.DB.Exec("UPDATE " + column + " = (SELECT min(send_at) FROM sekali_outbox_later)")
		shop.Must(t, err)
	}

	s.Declare()
	r.loadServiceQueues(t, base)

	s.Repaired = true
	s.AddHandlers()
	stop := s.Run()
	checkPrintsAndAliases(t, s)
	if r.format() < 9 {
		checkClaimedAlias(t, s)
	}
	continueGroups(t, s)
	continueCalls(t, s)
	s.CountInStream(2)
	s.AwaitRows(0, "SELECT id FROM sekali_outbox WHERE sekali_owner = 'shop'")
	s.AwaitRows(3, "SELECT id FROM sekali_outbox_later")
	for _, queue := range format3.Consumed {
		shop.Await(t, "the end of "+queue, func() bool { return s.Depth(shop.RetryQueue(queue))+s.Depth(queue) == 0 })
	}
	stop()

	checkApplied(t, s)
	checkRequests(t, s)
	checkEvents(t, s)
	checkOwners(t, s)
}

func checkPrintsAndAliases(t *testing.T, s *format3.Service) {
	otherType := format3.Plain("printed")
	otherType.Type = "cancelled"

	for _, c := range []struct {
		what, key string
		msg       amqp.Publishing
		outcome   inbox.Outcome
	}{
		{"the same JSON in another encoding", "printed", format3.Reencoded("printed"), inbox.Duplicate},
		{"the same body with another type", "printed", otherType, inbox.Conflict},
		{"a copy with an alias", "aliased", format3.Aliased(), inbox.Duplicate},
		{"a copy of a CloudEvent", inbox.FrameKey("/north", "17"), format3.CloudEvent("/north"), inbox.Duplicate},
		{"its ID from another source", inbox.FrameKey("/south", "17"), format3.CloudEvent("/south"), inbox.Processed},
	} {
		want(t, c.what, s.Deliver(format3.Checkouts.Name, c.key, c.msg), c.outcome)
	}
}

// checkClaimedAlias is for the releases that claimed both keys of a message. Since format 9, an alias is only looked up.
func checkClaimedAlias(t *testing.T, s *format3.Service) {
	byAlias := amqp.Publishing{MessageId: "former key", Body: format3.Aliased().Body}
	want(t, "a copy that has only the alias", s.Deliver(format3.Checkouts.Name, "former key", byAlias), inbox.Duplicate)
}

// continueGroups sends what each group waits for, copies of held and of processed messages, and a number that is done.
func continueGroups(t *testing.T, s *format3.Service) {
	s.SendNumbered("gap", 1, 3, 5, 2)
	s.SendNumbered(format3.OddGroup, 2)
	s.SendNumbered("typed", 1)
	s.SendNumbered("skipped", 1)
	s.SendNumbered("joined late", 8)
	s.SendImports(1, 2)
	s.Count(5)
	for _, key := range []string{"broken/1", "cart"} {
		for relative, err := range private.Of(s.Letters).Related(t.Context(), key) {
			shop.Must(t, err)
			s.Redrive(dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{relative.Letter.ID}}})
		}
	}

	for name, versions := range applied {
		shop.Await(t, fmt.Sprintf("the versions %s of %q", versions, name), func() bool {
			return len(s.Applied(name)) >= len(versions)
		})
	}
	s.AwaitRows(0, "SELECT id FROM sekali_order_held")
	const dead = "SELECT message_key FROM sekali_dead_letters WHERE state = 'waiting' AND consumer_name = 'changes'"
	s.AwaitRows(2, dead)
	want(t, "new dead letters", sorted(s.Column(t, dead)), []string{"skipped/1", "typed/2"})

	// The handler refuses this held message, so its letter shows all that was stored of it.
	for l, err := range s.Letters.Each(t.Context(), dlq.Filter{Key: "typed/2"}, dlq.OldestFirst) {
		shop.Must(t, err)
		l, err = s.Letters.Get(t.Context(), l.ID)
		shop.Must(t, err)
		checkHeldMessage(t, l)
	}
}

func checkHeldMessage(t *testing.T, l *dlq.Letter) {
	sent := format3.Numbered("typed", 2)
	want(t, "body of the held message", l.Message.Body, sent.Body)

	headers := maps.Clone(l.Message.Headers)
	maps.DeleteFunc(headers, func(name string, _ any) bool { return strings.HasPrefix(name, "sekali-") })
	want(t, "headers of the held message", shop.FieldsOf(headers), shop.FieldsOf(sent.Headers))

	got := l.Message.Properties
	want(t, "properties of the held message",
		fmt.Sprint(got.ContentType, got.Priority, got.CorrelationID, got.ReplyTo, got.MessageID, got.Timestamp.Unix(), got.Type),
		fmt.Sprint(sent.ContentType, sent.Priority, sent.CorrelationId, sent.ReplyTo, sent.MessageId, sent.Timestamp.Unix(), sent.Type))
}

// applied are the versions of each name that must have taken effect in the end, in this order.
var applied = map[string]string{
	"printed": "0", "aliased": "0", "cloud": "0 0", "cart": "0",
	"gap": "1 2 3 4 5", format3.OddGroup: "1 2 3", "typed": "1", "skipped": "2", "joined late": "8", "retried": "1 2",
	"broken": "1 2", "broken by cart": "1", "imported": "1 2 3", "counted": "1 2 3 4 5",
}

func checkApplied(t *testing.T, s *format3.Service) {
	for name, versions := range applied {
		want(t, "versions of "+name, s.Applied(name), versions)
	}
	want(t, "names with an effect", len(s.Column(t, "SELECT DISTINCT name FROM applied")), len(applied))
}

// continueCalls waits for the retries of the open calls, and redrives the mail that an operator has resolved.
func continueCalls(t *testing.T, s *format3.Service) {
	want(t, "a finished call in another encoding", s.Deliver(format3.Charges.Name, "done", format3.Reencoded("done")), inbox.Duplicate)
	s.Redrive(dlq.RedriveConfig{Filter: dlq.Filter{Key: "mail"}})

	shop.Await(t, "the open calls", func() bool {
		refused := s.Column(t, "SELECT message_key FROM sekali_dead_letters WHERE consumer_name = 'charges'")
		if len(refused) > 0 {
			t.Fatalf("the open calls %q were not repeated", refused)
		}
		return len(s.Column(t, "SELECT id FROM sekali_calls WHERE state <> 'done'")) == 0
	})
}

// checkRequests wants each request of an open call to be repeated once, with the key that the release sent.
func checkRequests(t *testing.T, s *format3.Service) {
	bodies := s.Column(t, "SELECT DISTINCT body FROM requests")
	want(t, "different requests", len(bodies), 9)
	want(t, "different keys", len(s.Column(t, "SELECT DISTINCT sent_key FROM requests")), len(bodies))

	for _, body := range bodies {
		keys := s.Column(t, "SELECT sent_key FROM requests WHERE body = '"+body+"'")
		if strings.HasPrefix(body, "done") {
			want(t, "requests of the finished call", len(keys), 1)
		} else {
			want(t, "keys of "+body, keys, []string{keys[0], keys[0]})
		}
	}
}

// checkEvents wants one answer for each call, the stream's next number, and of the timers only the service's due one.
func checkEvents(t *testing.T, s *format3.Service) {
	var got []string
	for _, p := range s.Take(format3.Events.Name) {
		var e format3.Event
		if json.Unmarshal(p.Body, &e) != nil {
			e.Name = fmt.Sprint(p.Headers["name"])
		}

		switch e.Name {
		case "streamed":
			e.Name = fmt.Sprint("version ", e.Version, " has number ", p.Headers["sekali_number"])
		case "mail":
			want(t, "metadata of the operator's answer", p.Headers["receipt"], any("100% ☕"))
		}
		got = append(got, e.Name)
	}

	want(t, "events", sorted(got), sorted(format3.OpenCalls,
		[]string{"done", "mail", "shop due", "version 1 has number 1", "version 2 has number 2"}))
}

// checkOwners wants each owner to cancel only its own timer of a shared name, and the other one to send its rows.
func checkOwners(t *testing.T, s *format3.Service) {
	for _, box := range []*outbox.Outbox{s.App.Outbox(), s.Billing} {
		format2.Write(t, s.Shop, box, func(tx *outbox.Tx) error {
			n, err := tx.Cancel("later ☕")
			want(t, "cancelled timers", n, 1)
			return err
		})
	}

	format2.Relay(t, s.Shop, s.Billing, func() bool {
		return len(s.Column(t, "SELECT id FROM sekali_outbox UNION ALL SELECT id FROM sekali_outbox_later")) == 0
	})
	var got []string
	for _, p := range s.Take(format3.Events.Name) {
		got = append(got, fmt.Sprint(p.Headers["name"]))
	}
	want(t, "events of the other owner", sorted(got), []string{"billing due", "billing now"})
}
