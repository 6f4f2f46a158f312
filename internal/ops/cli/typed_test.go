package cli

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// wantRows counts the rows of a table, which can have a condition.
func (s *shop) wantRows(from string, want int) {
	s.t.Helper()
	if n := testkit.Count(s.t, s.db, "SELECT count(*) FROM "+from); n != want {
		s.t.Errorf("%d rows in %s, want %d", n, from, want)
	}
}

// warnsOfEmptyResult wants exit status 0, and words on standard error, also with --json.
func (s *shop) warnsOfEmptyResult(words string, args ...string) {
	s.t.Helper()
	r := s.call(append(args, "--json")...).wants(exitDone)
	if !strings.Contains(r.errText, words) {
		s.t.Errorf("sekali %q does not warn %q:\n%s", args, words, r.both)
	}
}

func TestErasingAKeyWithAStrayCharacterIsNoSuccess(t *testing.T) {
	t.Parallel()
	everywhere(t, func(_ *testing.T, s *shop) {
		s.register("stock")
		s.collects("stock", "order-17")
		for _, key := range []string{"order-17\r", "\ufefforder-17", "order-17\u00a0", "order\u200b-17", " order-17", `"order-17"`} {
			s.call("erase", key, "--why", "x").wants(exitFailed, "nothing was erased", "sekali erase 'order-17'").lacks("Erased")
		}
		for _, key := range []string{"order-17\r\norder-18", "\xff\xfeo"} {
			s.call("erase", key, "--why", "x").wants(exitFailed, "give one key").lacks("Erased")
		}
		s.warnsOfEmptyResult("nothing has exactly this key", "erase", "ORDER-17", "--why", "x")
		s.wantRows("sekali_dead_letters", 1)

		s.collects("stock", "order-17\u200b")
		s.collects("stock", "order-18\u200b")
		s.call("erase", "order-18\u200b", "--why", "x").wants(exitDone, "1 dead letter")
		s.call("erase", "order-17\u200b", "--why", "x").wants(exitLeft, "1 dead letter", "sekali erase 'order-17'")
		s.wantRows("sekali_dead_letters", 1)
		s.call("erase", "order-17", "--why", "x").wants(exitDone).lacks("warning")
		s.wantRows("sekali_dead_letters", 0)
	})
}

func TestAFilterThatCanMatchNothingSaysSo(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("stock")
	s.collects("stock", "order-17")
	s.storeWaiting("4711")

	for line, words := range map[string]string{
		"retries list --lane 4712":                         `Did you mean "4711"?`,
		"retries list --key placed":                        "exactly this key",
		"timers list --name pay-4712":                      `Did you mean "pay-4711"?`,
		"timers list --key 4711\r":                         `\r" has a stray character`,
		"timers list --topic mails":                        `others have: orders.expired`,
		"outbox move mails late --why x":                   "no unsent message has exactly the topic",
		"outbox move order.expired orders.expired --why x": "no unsent message has exactly the topic",
		"outbox list --topic orders.expired":               "no set-aside message",
		"outbox list --topic orders.expired2":              "no set-aside message",
		"outbox list --topic x":                            "no set-aside message",
		"outbox retry --topic x":                           "no set-aside message",
		"dlq list --key order-1":                           "no letter has exactly this key",
		"dlq list --text order-17\r":                       `\r" has a stray character`,
		"dlq count --key order-17 --state parked":          "the table has 1 letter with this key",
	} {
		s.warnsOfEmptyResult(words, strings.Split(line, " ")...)
	}
	for line, words := range map[string]string{
		"dlq discard --key \ufefforder-17 --why x":     `"\ufefforder-17" has a stray character`,
		"dlq redrive --key order-17\u200b --dry-run":   `\u200b" has a stray character`,
		"dlq park --key order-1 --why x":               "no letter has exactly this key",
		"retries list --queue stok":                    `"stok": there is no such name; there are: billing, stock. Did you mean "stock"?`,
		"retries list --queue /nats/billing":           `Did you mean "billing"?`,
		"timers list --topic order.expired":            `Did you mean "orders.expired"?`,
		"outbox list --topic order.expired":            `Did you mean "orders.expired"?`,
		"outbox retry --topic order.expired":           `Did you mean "orders.expired"?`,
		"outbox discard --topic order.expired --why x": `Did you mean "orders.expired"?`,
		"outbox move order.expired late --why x":       `Did you mean "orders.expired"?`,
	} {
		s.call(strings.Fields(line)...).wants(exitFailed, words).lacks("No ")
	}
	for _, line := range []string{"dlq list --key x", "dlq kinds --error x", "dlq list --state parked"} {
		s.call(strings.Fields(line)...).wants(exitDone, "No dead letter matches").lacks("in the table")
	}
	s.call("retries", "list", "--queue", "stock").wants(exitDone, "No stored retry matches").lacks("warning")
	s.call("retries", "list", "--queue", "billing (kafka)", "--text", "x-y").wants(exitDone).lacks("warning")
	s.call("dlq", "list", "--queue", "stock\r").wants(exitFailed, `"stock\r" has a stray character`, `Did you mean "stock"?`)
	s.call("inbox", "stats", "stok").wants(exitFailed, `Did you mean "stock"?`).lacks("No consumer is registered")
	s.call("dlq", "list", "--state", "Waiting\r").wants(exitDone, "order-17")

	v, link := s.console()
	v.open(strings.TrimPrefix(link, v.base))
	v.sees("letters?queue=stok", http.StatusOK, "Did you mean &#34;stock&#34;?")
	v.sees("retries?queue=stok", http.StatusOK, "Did you mean &#34;stock&#34;?")
	v.sees("retries?consumer=%3Cb%3Estok", http.StatusOK, "there is no such name", "!<b>stok")
	v.sees("retries?queue=stock", http.StatusOK, "!there is no such name")
	v.sees("timers?name=pay-4712", http.StatusOK, "Did you mean &#34;pay-4711&#34;?")
	v.sees("key?key=order-17%E2%80%8B", http.StatusOK, `\u200b&#34; has a stray character`)
}

func TestTheNamesOfAWatermillApplicationLeadToItsMessages(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("outbox", "queues")
	c := inbox.Consumer{Name: "reserve", Service: "shop", Queue: "/watermill/reserve", KeyRule: "header:event_id"}
	testkit.Must(t, s.box.Register(t.Context(), c))
	sources := map[string][]sqldb.Source{c.Name: {{Topic: "orders", Queue: "orders_stock"}}}
	testkit.Must(t, inboxlink.Of(s.box).Store.(sqldb.InboxStore).SetSources(t.Context(), sources))

	s.call("retries", "list", "--queue", "orders_stock").wants(exitFailed, `give --queue "reserve"`)
	s.call("dlq", "list", "--queue", "orders_stock").wants(exitFailed, `give --queue "reserve"`)

	letters, err := dlq.Open(t.Context(), s.db, dlq.Config{
		Inboxes: map[string]*inbox.Inbox{"own": s.box}, AllowLossOnCrash: true, Logger: silent.Logger,
	})
	testkit.Must(t, err)
	for _, handler := range []string{"reserve", "notify"} {
		msg := message.NewMessage("of-"+handler, []byte(handler))
		msg.Metadata = message.Metadata{"reason_poisoned": "broken", "topic_poisoned": "orders", "handler_poisoned": handler}
		testkit.Must(t, letters.Collector(dlq.CollectorConfig{})(msg))
	}

	if id := s.call("dlq", "list", "--consumer", "reserve", "--json").wants(exitDone).line()["id"]; itoa(id) != "1" {
		t.Errorf("the consumer has letter %v, want 1", id)
	}

	c.Name = "mail"
	c.Queue = "/watermill/mail"
	testkit.Must(t, s.box.Register(t.Context(), c))
	r := s.call("dlq", "redrive", "--consumer", "mail", "--dry-run").wants(exitDone, `handler "notify"`)
	if id := s.call(append(r.pasted("sekali dlq list --queue"), "--json")...).wants(exitDone).line()["id"]; itoa(id) != "2" {
		t.Errorf("the suggested flags choose letter %v, want 2", id)
	}
}

func TestABareQueueIsInTheConsumersVirtualHost(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	start := func(name, queue string) error {
		return s.box.Register(t.Context(), inbox.Consumer{Name: name, Service: "shop", Queue: queue, KeyRule: "header:event_id"})
	}
	testkit.Must(t, start("stock", "/shop/stock"))

	accept := []string{"inbox", "accept-queue", "stock", "stock.v2", "--why", "x"}
	s.call(accept...).wants(exitDone, "/shop/stock.v2")
	testkit.Must(t, start("stock", "/shop/stock.v2"))
	s.call(accept...).wants(exitFailed, "has this queue already", "/%2F/stock.v2")

	testkit.Says(t, fmt.Sprint(start("stock", "stock.v3")), "/%2F/stock.v3")
	s.call("inbox", "accept-queue", "stock", "/%2F/stock.v3", "--leave-behind", "--why", "x").wants(exitDone)
	testkit.Must(t, start("stock", "stock.v3"))

	testkit.Must(t, start("mail", "/kafka/mail"))
	s.call("inbox", "accept-queue", "mail", "mail.v2", "--leave-behind", "--why", "x").wants(exitDone, "write it as /kafka/mail.v2")
}

func TestChangesTakeListsAndRangesOfIDs(t *testing.T) {
	t.Parallel()
	everywhere(t, func(_ *testing.T, s *shop) {
		s.register("stock")
		for i := range 5 {
			s.collects("stock", fmt.Sprint("order-", i+1))
		}
		s.call("erase", "order-4", "--why", "x").wants(exitDone)

		s.call("dlq", "redrive", "1,4", "--dry-run").wants(exitDone, "no letter has these ids: 4")
		s.call("dlq", "park", "7-9", "--why", "x").wants(exitFailed, "no letter has an id in this range")
		s.call("dlq", "park", "1-999999999999", "--why", "x").wants(exitUsage, "1000 IDs")
		s.call("dlq", "show", "1,2").wants(exitUsage, "shows one letter")
		s.wantRows("sekali_dead_letters WHERE state = 'parked'", 0)

		s.call("dlq", "park", "1,2\r", "--why", "x").wants(exitDone, "2 letters parked").lacks("warning")
		s.call("dlq", "discard", "stock:3-6", "--why", "x").wants(exitDone, "2 letters discarded", "skipped 2 ids")
		s.wantRows("sekali_dead_letters WHERE state = 'parked' AND id IN (1, 2)", 2)
		s.wantRows("sekali_dead_letters WHERE state = 'discarded' AND id IN (3, 5)", 2)

		s.call("dlq", "list", "--since", "yesterday").wants(exitDone, "order-1", "midnight in UTC")
		s.call("dlq", "list", "--since", "1h").wants(exitDone, "order-1")
		s.call("dlq", "list", "--until", "1h").wants(exitDone, "No dead letter matches")
		s.call("inbox", "horizon", "stock", "1h", "--why", "x").wants(exitUsage, `write "1h ago"`)
	})
}

func TestATimersNameStandsForItsID(t *testing.T) {
	t.Parallel()
	everywhere(t, func(_ *testing.T, s *shop) {
		s.storeWaiting("4711")
		for i, name := range []string{"twice", "twice", "order:17", "2-3", "1"} {
			s.setTimer(name, message.NewMessage(fmt.Sprint("timer-", i), nil))
		}

		s.call("timers", "cancel", "twice", "--why", "x").wants(exitUsage, "say which is meant")
		s.call("timers", "cancel", "2-3", "--why", "x").wants(exitUsage, "and the name of timer 5")
		s.call("timers", "cancel", "pay-4712", "--why", "x").wants(exitUsage, `Did you mean "pay-4711"?`)
		s.call("timers", "cancel", "1,9", "--why", "x").wants(exitFailed, "timer 9 no longer waits")
		s.call("timers", "show", "1").wants(exitDone, "pay-4711", "also the name of timer 6")
		s.wantRows("sekali_outbox_later", 6)

		s.call("timers", "cancel", "pay-4711", "order:17", "--why", "x").wants(exitDone, "Timer 1 is cancelled", "Timer 4 is cancelled")
		s.call("timers", "cancel", "1-4", "--why", "x").wants(exitDone, "skipped 2 ids")
		s.wantRows("sekali_outbox_later WHERE id > 4", 2)
		s.wantRows("sekali_outbox_later", 2)

		s.call("retries", "run", "2,1", "--why", "x").wants(exitFailed, "must not pass", "Retry 1 is due now", "1 of 2 were not changed")
	})
}
