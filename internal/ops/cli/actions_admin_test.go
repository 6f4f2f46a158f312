package cli

import (
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func adminActions() []operatorAction {
	return slices.Concat(
		pauseActions(), consumerActions(), claimActions(), purgeActions(), eraseActions(),
		environmentActions(), migrateActions(), collectActions(), offsetActions(), replayActions(), recoverActions(),
	)
}

// change runs a statement of any dialect. It takes a duration for the time that far from now.
func (s *shop) change(statement string, args ...any) {
	s.t.Helper()
	db, err := sqldb.Open(s.t.Context(), s.db, "sekali_actions")
	testkit.Must(s.t, err)
	testkit.Must(s.t, db.Write(s.t.Context(), func(q *sqldb.Tx) error { q.Exec(statement, args...); return nil }))
}

func hasConsumer(s *shop) { s.register("stock") }

// bobRuns is colleagueRuns under another name than the operator's.
func bobRuns(commands ...string) func(*shop) {
	return func(s *shop) {
		for _, command := range commands {
			colleagueRuns(command + " --who bob")(s)
		}
	}
}

func pauseActions() []operatorAction {
	pausedBy := stateOf("SELECT coalesce(nullif(paused_by, ''), 'no one') FROM sekali_consumers")
	pause := operatorAction{
		name: "pause", command: "pause stock", prepare: hasConsumer,
		state: pausedBy, done: "ada", says: "Paused stock", audit: "pause", entries: 1,
	}
	resume := operatorAction{
		name: "resume", command: "resume stock",
		prepare: func(s *shop) { hasConsumer(s); colleagueRuns("pause stock --who eve")(s) },
		state:   pausedBy, done: "no one", says: "Resumed stock", audit: "resume", entries: 1,
		meddle: bobRuns("resume stock", "pause stock"), meddled: "bob", notices: "by bob (a colleague)",
	}

	pauseForm := pause
	pauseForm.name = "POST consumer:pause"
	pauseForm.page = "./?inbox=stock&queue=stock&consumer=stock"
	pauseForm.button = "Pause"
	pauseForm.says = "<strong>pause</strong> stock"
	pauseForm.meddle = bobRuns("pause stock")
	pauseForm.meddled = "bob"
	pauseForm.notices = "already paused"

	resumeForm := resume
	resumeForm.name = "POST consumer:resume"
	resumeForm.page = "./"
	resumeForm.button = "Resume"
	resumeForm.says = "<strong>resume</strong> stock"

	return []operatorAction{pause, resume, pauseForm, resumeForm}
}

func consumerActions() []operatorAction {
	const changed = "has changed since it was shown"
	queue := stateOf("SELECT queue FROM sekali_consumers")

	return []operatorAction{
		{
			name: "inbox mode", command: "inbox mode stock observe", prepare: hasConsumer,
			state: stateOf("SELECT mode FROM sekali_consumers"), done: "observe", says: "stock observes", audit: "mode", entries: 1,
			meddle: colleagueRuns("inbox accept-key-rule stock json:/id"), meddled: "enforce", notices: changed,
		},
		{
			name: "inbox horizon", command: "inbox horizon stock 2020-01-01T00:00:00Z",
			prepare: func(s *shop) {
				hasConsumer(s)
				s.change("UPDATE sekali_consumers SET horizon = ?", time.Date(2018, 1, 1, 0, 0, 0, 0, time.UTC))
			},
			state: func(s *shop) string {
				row, _, err := s.box.Consumer(s.t.Context(), "stock")
				testkit.Must(s.t, err)
				return fmt.Sprint(row.Horizon.UTC().Year())
			},
			done: "2020", says: "Next: look at the letters", audit: "horizon", entries: 1,
			meddle: colleagueRuns("inbox horizon stock 2021-01-01T00:00:00Z"), meddled: "2021", notices: "only moves forward",
		},
		{
			name: "inbox accept-key-rule", command: "inbox accept-key-rule stock json:/id", prepare: hasConsumer,
			state: stateOf("SELECT key_rule FROM sekali_consumers"), done: "json:/id", says: "Accepted", audit: "key-rule", entries: 1,
			meddle: colleagueRuns("inbox accept-key-rule stock json:/order"), meddled: "json:/order", notices: changed,
		},
		{
			name: "inbox accept-queue", command: "inbox accept-queue stock stock.v2", prepare: hasConsumer,
			state: queue, done: "stock.v2", says: "Accepted", audit: "queue", entries: 1,
			meddle: colleagueRuns("inbox accept-queue stock stock.v3"), meddled: "stock.v3", notices: changed,
		},
		{
			name: "inbox accept-queue:timer", command: "inbox accept-queue stock stock.v2", prepare: hasConsumer,
			state: queue, done: "stock.v2", says: "Accepted", audit: "queue", entries: 1,
			meddle:  func(s *shop) { s.schedule("stock", time.Now().Add(time.Hour)) },
			meddled: "stock", notices: "more could stay behind than was shown",
		},
		{
			name: "inbox retire", command: "inbox retire mail --leave-behind",
			prepare: func(s *shop) { s.removed(inbox.Consumer{Name: "mail", Queue: "mail", KeyRule: "header:event_id"}) },
			state:   stateOf("SELECT count(retired_at) FROM sekali_consumers"), done: "1", says: "Retired mail", audit: "retire", entries: 1,
			meddle:  func(s *shop) { s.collects("mail", "order-1") },
			meddled: "0", notices: "dead letter",
		},
	}
}

var claimsState = stateOf("SELECT consumer_name, message_key FROM processed_messages ORDER BY 1, 2")

func claimActions() []operatorAction {
	hasClaims := func(s *shop) {
		hasConsumer(s)
		s.process("stock", "a", "b")
	}

	return []operatorAction{
		{
			name: "inbox forget", command: "inbox forget stock a", prepare: hasClaims,
			state: claimsState, done: "stock b", says: "Forgotten", audit: "forget", entries: 1,
			meddle:  func(s *shop) { colleagueRuns("inbox forget stock a")(s); s.process("stock", "a") },
			meddled: "stock a, stock b", notices: "the claim has changed since it was shown",
		},
		{
			name: "inbox rename", command: "inbox rename stock store --stopped",
			prepare: func(s *shop) { hasClaims(s); s.box.Ended(s.t.Context(), "stock") },
			state:   claimsState, done: "store a, store b", says: "Renamed stock", audit: "rename", entries: 1,
			meddle:  colleagueRuns("inbox accept-key-rule stock json:/id"),
			meddled: "stock a, stock b", notices: "has changed since it was shown",
		},
		{
			name: "inbox copy-claims", command: "inbox copy-claims stock store",
			prepare: func(s *shop) { hasClaims(s); s.box.Ended(s.t.Context(), "stock"); s.register("store") },
			state:   claimsState, done: "stock a, stock b, store a, store b", says: "Copied 2 claims",
			audit: "copy-claims", entries: 1, rerunIsLogged: true,
			meddle:  colleagueRuns("inbox accept-key-rule store json:/id"),
			meddled: "stock a, stock b", notices: "has changed since it was shown",
		},
	}
}

func endPurgeLease(s *shop) { s.exec("UPDATE sekali_consumers SET purger = NULL, purger_until = NULL") }

// The colleague of a purge lets a row reach the age of --keep while the question waits.
func purgeActions() []operatorAction {
	const keep = 30 * 24 * time.Hour
	const finishCall = "INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, requests, until_at, " +
		"searchable, ahead, state) VALUES ('stock', ?, '', '', 1, ?, FALSE, 0, 'done')"
	ageClaim := func(s *shop, key string, age time.Duration) {
		s.change("UPDATE processed_messages SET processed_at = ? WHERE message_key = ?", -age, key)
	}

	return []operatorAction{
		{
			name: "inbox purge", command: "inbox purge stock --keep 30d --ignore-outages",
			prepare: func(s *shop) {
				hasConsumer(s)
				s.process("stock", "old", "young")
				ageClaim(s, "old", 2*keep)
			},
			state: claimsState, done: "stock young", says: "Deleted 1 claim", audit: "purge", entries: 1, rerunIsLogged: true,
			meddle: func(s *shop) { ageClaim(s, "young", keep) }, meddled: "stock young",
			afterCrash: endPurgeLease,
		},
		{
			name: "calls purge", command: "calls purge --keep 1m",
			prepare: func(s *shop) { s.change(finishCall, "old", -time.Hour) },
			state:   stateOf("SELECT message_key FROM sekali_calls"), says: "Deleted 1 call", audit: "calls purge", entries: 1,
			meddle: func(s *shop) { s.change(finishCall, "young", -time.Minute) }, meddled: "young",
		},
	}
}

func eraseActions() []operatorAction {
	timer := func(s *shop, name string) {
		msg := message.NewMessage(name, nil)
		msg.Metadata = message.Metadata{"event_id": "order-1"}
		s.setTimer(name, msg)
	}

	return []operatorAction{{
		name: "erase", command: "erase order-1",
		prepare: func(s *shop) {
			hasConsumer(s)
			s.collects("stock", "order-1")
			s.collects("stock", "order-2")
			timer(s, "remind")
		},
		state: stateOf("SELECT (SELECT count(*) FROM sekali_dead_letters), (SELECT count(*) FROM sekali_outbox_later)"),
		done:  "1 0", says: "Erased order-1: 1 dead letter, 1 timer", audit: "erase", entries: 2, rerunIsLogged: true,
		meddle: func(s *shop) { timer(s, "expire") }, meddled: "2 2", notices: "2 timers",
	}}
}
