package cli

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// history returns "WHAT KEY" of the history in the JSON of explain.
func (r result) history() (all []string) {
	for _, line := range r.lines() {
		if entry, ok := line["history"].(map[string]any); ok {
			all = append(all, fmt.Sprint(entry["what"], " ", entry["key"]))
		}
	}

	return all
}

// wantsClaims checks that the history of a text consists of the claims of these keys, in any order.
func (s *shop) wantsClaims(args []string, keys ...string) {
	s.t.Helper()
	var want []string
	for _, key := range keys {
		want = append(want, "processed "+key)
	}

	got := s.call(append([]string{"explain", "--json"}, args...)...).history()
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		s.t.Errorf("explain %q has the history %q, want %q", args, got, want)
	}
}

func (s *shop) processByRule(consumer, rule string, keys ...string) {
	s.t.Helper()
	testkit.Must(s.t, s.box.Register(s.t.Context(), inbox.Consumer{Name: consumer, Service: "shop", Queue: consumer, KeyRule: rule}))
	s.process(consumer, keys...)
}

// addClaims inserts claims whose keys have the numbers from 1000 on in place of %d.
func (s *shop) addClaims(consumer, format string, n int) {
	rows := make([]string, n)
	for i := range rows {
		rows[i] = fmt.Sprintf("SELECT '%s' AS k", fmt.Sprintf(format, 1000+i))
	}
	s.exec("INSERT INTO processed_messages (consumer_name, message_key, processed_at) SELECT '" + consumer + "', k, " +
		"(SELECT min(processed_at) FROM processed_messages) FROM (" + strings.Join(rows, " UNION ALL ") + ") AS added")
}

func TestExplainShowsBothHalvesOfAnOrderInAllServices(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	l := newLaneShop(newShop(t, places[1]), testkit.NewVirtualHost(t))
	l.options.Key = "join(json:/order, json:/step)"
	l.failing.Store("1234-packed", errNoAnswer)

	mail := newShop(t, places[0])
	mail.create("outbox", "dlq")
	mail.processByRule("mail", "join(header:amqp-routing-key, json:/order)", "order.placed|1234", "order.placed|12345")
	timer := message.NewMessage("remind-a", nil)
	mail.setTimer("remind", timer)
	mail.exec(fmt.Sprintf("UPDATE sekali_outbox_later SET metadata = '%s=%s'", wire.HeaderCauseKey, wire.HashKey("order.placed|1234")))
	l.env = append(l.env, "SEKALI_INBOX_MAIL="+mail.dsn)

	stop := l.start()
	l.send("1234-placed", "12345-placed", "1234-paid", "1234-packed", "1234-shipped")
	l.awaitRows("processed_messages", 3)
	l.awaitRows("sekali_queued WHERE behind = 1", 1)
	stop()

	got := l.call("explain", "1234", "--json").history()
	timerAt := slices.Index(got, "timer remind-a")
	got = slices.DeleteFunc(got, func(entry string) bool { return entry == "timer remind-a" })
	want := []string{"processed order.placed|1234", "processed 1234|placed", "processed 1234|paid", "retry 1234|packed", "retry 1234|shipped"}
	if !slices.Equal(got, want) || timerAt < 0 {
		t.Errorf("the history is %q with the timer at %d, want %q", got, timerAt, want)
	}

	found := l.call("explain", "1234").wants(exitDone, "History of 1234", "neither as its lane").
		lacks("12345", "nothing is known", "not the key of a claim", "No claim under", "Partial")
	l.call(found.pasted("sekali retries show")...).wants(exitDone, "does not answer")
	l.call(found.pasted("sekali timers show")...).wants(exitDone, "remind-a")
	l.call("explain", "12345").wants(exitDone, "12345|placed", "order.placed|12345").lacks("nothing is known")

	cli, link := l.console()
	cli.sees(strings.TrimPrefix(link, cli.base), http.StatusOK)
	cli.sees("key?key=1234", http.StatusOK, "History of 1234", "order.placed|1234", "1234|paid", "1234|packed", "!12345")
	cli.sees("key?key=12345", http.StatusOK, "12345|placed", "!not known", "!No message")
}

func TestEraseIgnoresTheKeysThatOnlyContainItsKey(t *testing.T) {
	t.Parallel()
	l := newLaneShop(newShop(t, places[0]), testkit.NewVirtualHost(t))
	l.options.Key = "join(json:/order, json:/step)"
	l.options.Lane = ""
	l.failing.Store("1234-paid", errNoItem)
	l.failing.Store("1234-packed", errNoAnswer)
	stop := l.start()
	l.send("1234-placed", "1234-paid", "1234-packed")
	l.awaitRows("sekali_dead_letters", 1)
	l.awaitRows("sekali_queued WHERE topic = 'orders'", 1)
	stop()

	l.call("explain", "1234").wants(exitDone, "does not answer", "sekali dlq show 1").lacks("Messages that contain")
	want := []string{"processed 1234|placed", "letter 1234|paid", "retry 1234|packed"}
	before := l.call("explain", "1234", "--json").history()
	l.call("erase", "1234", "--why", "asked").lacks("1234|")
	after := l.call("explain", "1234", "--json").history()
	if !slices.Equal(before, want) || !slices.Equal(after, want) {
		t.Errorf("the history is %q, and after the erase %q, want %q", before, after, want)
	}
	l.call("dlq", "show", "1").wants(exitDone, `"paid"`)
}

func TestExplainFindsAPartOfAKeyInEachPlace(t *testing.T) {
	t.Parallel()
	for _, p := range places {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, p)
			nested := inbox.FrameKey("paid", inbox.FrameKey("1234", "eu"))
			odd := `Ü|~%_'\`
			oddKeys := []string{inbox.FrameKey(odd, "paid"), inbox.FrameKey("paid", odd), inbox.FrameKey("paid", inbox.FrameKey(odd, "eu"))}
			second := []string{"paid|1234|2", "paid|1234#redrive-7", nested, "sent|1234"}
			s.processByRule("first", "header:event_id, join(json:/order, json:/state)", "1234|paid", "12345|paid", "1234-a", oddKeys[0])
			s.processByRule("typed", `call func:"order by type"`, slices.Concat(second, oddKeys[1:], []string{"paid|12345", "sent|eu|1234"})...)
			s.processByRule("plain", "header:event_id", "1234|other")

			// Each type has more keys than a search reads at once, and they sort before 1234.
			s.addClaims("typed", "paid|0%d", 250)
			s.addClaims("typed", "sent|0%d", 250)
			s.addClaims("typed", "placed|%d", 250)
			s.wantsClaims([]string{"1234"}, slices.Concat(second, []string{"1234|paid", "placed|1234"})...)
			s.wantsClaims([]string{"1234", "--full"}, slices.Concat(second, []string{"1234|paid", "placed|1234", "sent|eu|1234"})...)
			s.wantsClaims([]string{odd}, oddKeys...)
			s.wantsClaims([]string{odd, "--full"}, oddKeys...)
			s.wantsClaims([]string{"123_", "--full"})
			s.call("explain", "1234").lacks("Partial")
			s.call("explain", "placed").wants(exitDone, "only 100 entries")

			s.processByRule("tenants", "join(header:tenant, json:/order)", "z|77")
			s.addClaims("tenants", "%d|1", 199)
			s.call("explain", "77").wants(exitDone, "z|77").lacks("Partial")
			s.process("tenants", "y|1")
			partial := s.call("explain", "77").wants(exitFailed, "tenants have more than 200").lacks("z|77")
			s.call(partial.pasted("sekali explain")...).wants(exitDone, "z|77").lacks("Partial")
			s.call("explain", "1078").wants(exitDone, "1078|1").lacks("Partial") // it is a first part
		})
	}
}

func TestExplainShowsTheUnfinishedCallsOfAnOrder(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("calls")
	s.processByRule("courier", "call join(json:/order, json:/parcel)", "1234|a")
	for _, key := range []string{"12345|a", "1234|b"} {
		s.exec("INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, requests, until_at, searchable, ahead, state) " +
			"VALUES ('courier', '" + key + "', '1', 'k', 1, 1000, FALSE, 0, 'uncertain')")
	}

	s.call("explain", "1234").wants(exitDone, "1234|a", "call 2, uncertain", "sekali calls show 2").lacks("12345")
	s.call("explain", "1234", "--full").wants(exitDone, "call 2, uncertain").lacks("Partial")
}

func TestExplainReadsNoRangesOfKeysThatSortByALanguage(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[1])
	s.processByRule("stock", "join(json:/order, json:/state)", "1234|paid", "12345|paid")
	s.exec(`ALTER TABLE processed_messages ALTER message_key TYPE varchar(200) COLLATE "en-x-icu"`)

	s.call("explain", "1234").wants(exitFailed, "Partial answer", "COLLATE", "sekali explain 1234 --full")
	s.wantsClaims([]string{"1234", "--full"}, "1234|paid")
}

func TestStatusNamesTheInstanceThatReadsAQueueWithLanes(t *testing.T) {
	t.Parallel()
	for _, p := range places {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			l := newLaneShop(newShop(t, p), testkit.NewVirtualHost(t))
			l.start()
			l.send("1-placed")
			l.awaitRows("processed_messages", 1)
			l.call("status").lacks("stand")

			for _, other := range []string{"a-standby/1", "z-standby/2"} {
				l.exec("INSERT INTO sekali_processes (consumer, process, stopped, since, seen) " +
					"SELECT consumer, '" + other + "', stopped, since, seen FROM sekali_processes LIMIT 1")
			}
			want := "only " + history.ProcessName() + " reads it, with 2 other instances standing by"
			status := l.withURL().call("status")
			testkit.Says(t, strings.Join(strings.Fields(status.out), " "), want, "raise Concurrency")
			testkit.Says(t, l.call("status", "--json").out, `"reads":true`, `"stands_by":true`)

			cli, link := l.console()
			cli.sees(strings.TrimPrefix(link, cli.base), http.StatusOK)
			cli.sees("", http.StatusOK, want)
		})
	}
}
