package cli

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func environmentActions() []operatorAction {
	isCopy := func(s *shop) {
		s.change("INSERT INTO sekali_outbox_relay (id, holder, target, until) VALUES (-1, ?, '', now())", `{"database":"original"}`)
		s.setTimer("pay", message.NewMessage("pay", nil))
	}
	withheld := func(s *shop) string {
		undecided := strings.Contains(s.call("environment").wants(exitDone).out, "Decide:")
		return fmt.Sprintf("undecided %t, timers %s", undecided, s.rows("SELECT count(*) FROM sekali_outbox_later"))
	}

	return []operatorAction{
		{
			name: "environment:name", command: "environment staging", prepare: func(*shop) {},
			state: func(s *shop) string {
				return fmt.Sprint(s.call("environment", "--json").wants(exitDone).lines()[0]["environment"])
			},
			done: "staging", says: "Changed the environment", audit: "environment", entries: 1,
			meddle: colleagueRuns("environment production"), meddled: "production", notices: `has just become "production"`,
		},
		{
			name: "environment:original", command: "environment --original", prepare: isCopy, needsServer: true,
			state: withheld, done: "undecided false, timers 1", says: "Released the withheld work", audit: "environment", entries: 1,
			meddle:  colleagueRuns("environment --discard"),
			meddled: "undecided false, timers 0", notices: "another operator has decided",
		},
		{
			name: "environment:discard", command: "environment --discard", prepare: isCopy, needsServer: true,
			state: withheld, done: "undecided false, timers 0", says: "Deleted the withheld work", audit: "environment", entries: 1,
			meddle:  colleagueRuns("environment --original"),
			meddled: "undecided false, timers 1", notices: "another operator has decided",
		},
	}
}

func migrateActions() []operatorAction {
	// The shop's pool stays on the first database, where the trial finds an audit log.
	isEmpty := func(s *shop) {
		s.dsn = places[slices.IndexFunc(places, func(p place) bool { return p.name == s.place.name })].dsn(s.t)
		s.env = []string{"SEKALI_INBOX=stock=" + s.dsn}
	}

	return []operatorAction{{
		name: "migrate", command: "migrate --apply", prepare: isEmpty, says: "up to date", migrates: true, done: "true",
		state: func(s *shop) string { return fmt.Sprint(s.call("migrate").exit == exitDone) },
	}}
}

// A collector loses and sends nothing, so it also takes the letters that arrive after its page was shown.
func collectActions() []operatorAction {
	deskOf := func(s *shop) *desk {
		url := strings.TrimPrefix(s.env[len(s.env)-1], "SEKALI_AMQP_URL=")
		return &desk{shop: s, url: url, queue: "orders.stock", channel: testkit.Channel(s.t, url)}
	}
	die := func(s *shop, key string) {
		d := deskOf(s)
		before := d.depth("orders.stock.dlq")
		d.publish("orders.stock.dlq", key, "{}")
		d.until("the letter is queued", func() bool { return d.depth("orders.stock.dlq") > before })
	}
	prepare := func(s *shop) {
		s.env = append(s.env, "SEKALI_AMQP_URL="+testkit.NewVirtualHost(s.t))
		stop, err := deskOf(s).start("orders.stock")
		testkit.Must(s.t, err)
		stop()
		die(s, "order-1")
	}
	letters := stateOf("SELECT count(*) FROM sekali_dead_letters")

	return []operatorAction{
		{
			name: "dlq collect", command: "dlq collect orders.stock.dlq --until-empty --timeout 2s", prepare: prepare,
			state: letters, done: "1", says: "Collected 1 letter",
		},
		{
			name: "POST collect", page: "./", button: "Collect", prepare: prepare,
			state: letters, done: "1", says: "orders.stock",
			meddle: func(s *shop) { die(s, "order-2") }, meddled: "2",
		},
	}
}

// keeps stores a message that the shop has sent to its own consumer a while ago.
func (s *shop) keeps(eventID string) {
	s.change("INSERT INTO sekali_sent (event_id, topic, uuid, metadata, payload, broker, sent_at, keep_until) "+
		"VALUES (?, 'orders', ?, ?, ?, '', ?, ?)", eventID, eventID, "event_id="+eventID, []byte("{}"), -10*time.Minute, time.Hour)
}

// lacksMessages makes it a service with KeepSent whose consumer has lost two messages.
func lacksMessages(s *shop) {
	asBackup(s).consumed(time.Hour)
	s.keeps("e1")
	s.keeps("e2")
}

func replayActions() []operatorAction {
	const sent = "SELECT DISTINCT event_id FROM sekali_outbox ORDER BY 1"
	const ends = "SELECT count(*) FROM sekali_actions WHERE action = 'replay-end' AND detail NOT LIKE '%interrupted%'"
	// consume does what the service would do with the replayed messages.
	consume := func(s *shop) {
		s.register("orders.stock")
		for id := range strings.SplitSeq(s.rows(sent), ", ") {
			if id != "" && !s.claimed("orders.stock", id) {
				s.process("orders.stock", id)
			}
		}
	}

	return []operatorAction{
		{
			name: "replay", command: "replay --intact", prepare: lacksMessages,
			state: stateOf(sent), done: "e1, e2", says: "replayed 2 messages", audit: "replay", entries: 1, rerunIsLogged: true,
			meddle: func(s *shop) { s.keeps("e3") }, meddled: "e1, e2",
			afterCrash: consume, settle: consume,
		},
		{
			name: "POST replay", page: "missing", button: "Replay", typed: "intact=yes", prepare: lacksMessages,
			state: func(s *shop) string { return s.rows(sent) + "; " + s.rows(ends) },
			done:  "e1, e2; 1", says: "<strong>replay</strong> orders.stock", audit: "replay", entries: 1,
			meddle: func(s *shop) { s.keeps("e3") }, meddled: "e1, e2; 1",
			settle: func(s *shop) { testkit.Until(s.t, "the replay has ended", func() bool { return s.rows(ends) != "0" }) },
		},
	}
}

func TestTheConsoleReplaysOnlyWhatItsPageHasCompared(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	lacksMessages(s)
	orders := newBackup(t, places[0])
	orders.keeps("e3")
	v := logIn(s.with("SEKALI_INBOX_ORDERS=" + orders.dsn))

	if page := v.sees("missing?began=orders.stock", http.StatusOK); strings.Contains(page, `class="notice`) {
		t.Errorf("the address has made a notice:\n%s", page)
	}
	if form := v.form("missing?since=2h+ago", "Replay", ""); !strings.Contains(form, "&since=20") {
		t.Errorf("the form has a relative time: %s", form)
	}
	v.sees(v.form("missing", "Replay", "last=stock%3D50001"), http.StatusConflict, "also lacks older messages")
	v.sees(v.form("missing", "Replay", "last=stock%3D0"), http.StatusConflict, "lacks none of the messages")
	s.wantRows("sekali_outbox", 0)

	form := v.form("missing", "Replay", "intact=yes")
	orders.keeps("e4")
	v.sees(form, http.StatusOK, resultNotice, "3 messages")
	testkit.Until(t, "the replay has ended", func() bool {
		return s.rows("SELECT detail FROM sekali_actions WHERE action = 'replay-end'") == "3 of 3 sent"
	})
}

func recoverActions() []operatorAction {
	phases := stateOf("SELECT phase FROM sekali_restores")
	isRestored := func(s *shop) { asBackup(s).hasSent(time.Minute, time.Hour) }
	isHeld := func(s *shop) {
		isRestored(s)
		s.change("INSERT INTO sekali_restores (restored_at, phase, changed_at) VALUES (now(), 'hold', now())")
	}

	abandon := operatorAction{
		name: "recover:abandon", command: "recover stock --abandon", prepare: isHeld,
		state: phases, done: "done", says: "stock may work without", audit: "recover-abandon", entries: 1,
		meddle:  func(s *shop) { s.exec("UPDATE sekali_restores SET phase = 'replay'") },
		meddled: "replay", notices: "another operator is recovering it",
	}
	whole := operatorAction{ // each phase waits for seconds, until the services have noticed it
		name: "recover", command: "recover stock", prepare: isRestored,
		state: phases, done: "done", says: "stock is held", audit: "recover-hold", entries: 1,
		meddle: isHeld, meddled: "hold", notices: "another operator is recovering it",
	}

	// Nothing is left to abandon, so the migration is the only change.
	migrate := operatorAction{
		name: "recover:migrate", command: "recover stock --abandon", prepare: func(s *shop) { asBackup(s).predatesSchema() },
		state: func(s *shop) string { return fmt.Sprint(s.call("migrate").exit == exitDone) },
		done:  "true", says: "is migrated", migrates: true,
		meddle: func(s *shop) { s.call("migrate", "--apply").wants(exitDone) }, meddled: "true",
	}

	return testkit.Size([]operatorAction{abandon, migrate}, []operatorAction{abandon, migrate, whole})
}
