package cli

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// leaveUnsent commits an event while no relay runs.
func (s *shop) leaveUnsent(eventID, body string) {
	box, err := outbox.Open(s.t.Context(), s.db, outbox.Config{AllowLossOnCrash: true, Logger: silent.Logger})
	testkit.Must(s.t, err)
	testkit.Must(s.t, box.In(s.db).Publish("orders.invoiced", message.NewMessage(eventID, []byte(body))))
}

// matches returns "KIND KEY" of the whole words in the JSON of explain.
func (r result) matches() (all []string) {
	for _, line := range r.lines() {
		if m, ok := line["match"].(map[string]any); ok && m["whole"] == true {
			all = append(all, fmt.Sprint(m["of"], " ", m["key"]))
		}
	}

	return all
}

func TestAnOrderNumberFindsItsMessagesAlthoughItIsNotTheirKey(t *testing.T) {
	t.Parallel()
	for _, p := range places { // no package below has these statements on all databases
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			l := newLaneShop(newShop(t, p), testkit.NewVirtualHost(t))
			l.options.Lane = ""
			l.failing.Store("1234-placed", errNoAnswer)
			l.failing.Store("1234-paid", errNoItem)
			l.failing.Store("12345-paid", errNoItem)
			stop := l.start()
			for id, body := range map[string]string{
				"evt-a": `{"order":"1234","step":"placed","by":"Ada\u0040Example.com"}`,
				"evt-b": `{"order":"1234","step":"paid"}`,
				"evt-c": `{"order":"12345","step":"paid"}`,
			} {
				sent := amqp.Publishing{MessageId: id, Body: []byte(body), Headers: amqp.Table{"authorization": "Bearer opensesame"}}
				testkit.Must(t, l.raw.Publish("", orderSteps.Name, false, false, sent))
			}
			l.awaitRows("sekali_dead_letters", 2)
			l.awaitRows("sekali_queued WHERE topic = 'orders'", 1)
			stop()

			l.create("replay")
			l.setTimer("remind", message.NewMessage("evt-d", []byte(`{"order":1234}`)))
			l.leaveUnsent("evt-e", `{"order":1234}`)
			(&desk{shop: l.shop}).keep("evt-f", "order=1234")

			want := []string{"letter evt-b", "retry evt-a", "timer evt-d", "unsent evt-e", "sent evt-f"}
			if got := l.call("explain", "1234", "--json").wants(exitFailed).matches(); !slices.Equal(got, want) {
				t.Errorf("found %q, want %q", got, want)
			}
			found := l.call("explain", "1234").wants(exitFailed, "no message has this key", "only inside a longer word").lacks("evt-c")
			l.call(found.pasted("sekali dlq show")...).wants(exitDone, "evt-b", "no such item")
			l.call(found.pasted("sekali retries show")...).wants(exitDone, "evt-a", "does not answer")
			l.call(found.pasted("sekali timers show")...).wants(exitDone, "evt-d")
			l.call(found.pasted("sekali explain")...).wants(exitDone, "evt-e", "waits for the relay").lacks("that contain")
			l.call("explain", "1234", "--full").wants(exitFailed, "evt-c")
			l.call("explain", "ada@example.COM").wants(exitFailed, "evt-a", "Ada@Example.com")
			l.call("explain", "opensesa").wants(exitFailed, "nothing is known").lacks("evt-")

			// Another message has the number as its key.
			l.register("audit")
			l.process("audit", "1234")
			if got := l.call("explain", "1234", "--json").wants(exitDone, `"kind":"claim"`).matches(); !slices.Equal(got, want) {
				t.Errorf("beside a claim, it found %q, want %q", got, want)
			}

			cli, link := l.console()
			cli.sees(strings.TrimPrefix(link, cli.base), http.StatusOK)
			cli.sees("key?key=1234", http.StatusOK, "evt-a", "evt-b", "evt-d", "evt-e", "evt-f", "<dd>processed")
			cli.sees("key?key=evt-b", http.StatusOK, "not processed yet", "!not known")
		})
	}
}

func TestASearchForATextSaysWhatItHasLeftOut(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("outbox")
	s.register("stock")
	s.process("stock", "4711")
	s.leaveUnsent("oldest", "orders 1234 and 4711")
	s.leaveUnsent("other", "")
	double := func(times int) {
		const columns = "event_id, topic, uuid, metadata, payload"
		for range times {
			s.exec("INSERT INTO sekali_outbox (" + columns + ") SELECT " + columns + " FROM sekali_outbox WHERE event_id = 'other'")
		}
	}

	double(10)
	s.call("explain", "1234").wants(exitFailed, "unsent message: oldest").lacks("Partial")
	s.call("explain", "4711").wants(exitDone, "Partial answer", "newest 500 of", "sekali explain 4711 --full").lacks("oldest")
	s.call("explain", "4711", "--json").wants(exitDone, `"reason":"older"`).lacks("oldest", `"kind":"partial"`)

	double(3)
	s.leaveUnsent("sealed", "\x08\xd2\x09")
	partial := s.call("explain", "1234").wants(exitFailed, "newest 5000 of", "1 body is binary").lacks("oldest")
	s.call(partial.pasted("sekali explain")...).wants(exitFailed, "unsent message: oldest").lacks("newest")
}

func TestExplainShowsACancelledTimerUnderItsCauseAndItsName(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("outbox")
	s.register("stock")
	s.process("stock", "placed-a")
	timer := message.NewMessage("expired-b", nil)
	s.setTimer("pay-4711", timer)
	s.exec(fmt.Sprintf("UPDATE sekali_outbox_later SET metadata = '%s=stock&%s=placed-a'", wire.HeaderCauseConsumer, wire.HeaderCauseKey))

	s.call("explain", "placed-a").wants(exitDone, "sekali timers show 1")
	s.call("timers", "cancel", "1", "--why", "paid by hand").wants(exitDone)
	s.call("explain", "placed-a").wants(exitDone, "timer cancel by ada: paid by hand", "sekali explain expired-b")
	s.call("explain", "4711").wants(exitFailed, "timer cancel by ada: paid by hand")
}

func TestAStoredMessageWithoutAKeyIsNotCalledUnsent(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("outbox", "queues")
	db, err := queued.Open(t.Context(), s.db)
	testkit.Must(t, err)
	stored := message.NewMessage("1", nil)
	stored.Metadata.Set(wire.HeaderCorrelation, "cart-7")
	testkit.Must(t, queued.NewQueue(db, "kafka", "billing").Put(t.Context(), 0, queued.Row{Message: stored}))

	s.call("explain", "cart-7").wants(exitDone, "is due to run at").lacks("will be sent", "scheduled")
}

func TestExplainNeedsNoInbox(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	c := caller{t: t, env: []string{"SEKALI_DB=" + places[0].dsn(t), "SEKALI_AMQP_URL=" + url}}
	c.call("migrate", "--apply").wants(exitDone)

	channel := testkit.Channel(t, url)
	testkit.Declare(t, channel, nil, "orders.dlq")
	testkit.Must(t, channel.Confirm(false))
	death := amqp.Table{"x-death": []any{amqp.Table{"queue": "orders", "reason": "rejected", "count": int64(1)}}}
	dead := amqp.Publishing{MessageId: "evt-a", Body: []byte(`{"order":1234}`), Headers: death}
	confirm, err := channel.PublishWithDeferredConfirm("", "orders.dlq", false, false, dead)
	testkit.Must(t, err)
	confirm.Wait()
	c.call("dlq", "collect", "orders.dlq", "--until-empty").wants(exitDone)

	found := c.call("explain", "1234").wants(exitDone, "dead letter 1: evt-a", `{"order":1234}`).lacks("inbox", "claim", "event_id")
	c.call(found.pasted("sekali dlq show")...).wants(exitDone, "1234")
	c.call("explain", "evt-a").wants(exitDone, "message ID: evt-a", "sekali dlq show 1")
	c.call("explain", "4321").wants(exitFailed, "nothing is known", "sekali dlq collect").lacks("inbox", "claim", "event_id")
}
