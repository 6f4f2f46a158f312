package cli

import (
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"
)

func waitingActions() []operatorAction {
	return slices.Concat(callActions(), timerActions(), retryActions(), outboxActions(), orderActions())
}

// asCommand completes a row for the CLI.
func (a operatorAction) asCommand(name, operands, says string) operatorAction {
	a.name = name
	path, _, _ := strings.Cut(name, ":")
	a.command = path + " " + operands
	a.says = says

	return a
}

// asForm completes a row for the web console, whose result is the entry of the audit log.
func (a operatorAction) asForm(name, page, button, typed string) operatorAction {
	a.name = name
	a.page = page
	a.button = button
	a.typed = typed
	a.says = a.audit

	return a
}

// isDue is 1 if the time in a column has come, and otherwise 0.
func (s *shop) isDue(column string) string {
	now := map[string]string{
		"PostgreSQL": "now()", "MariaDB": "UTC_TIMESTAMP(6)", "SQLite": "round(unixepoch('subsec') * 1000)",
	}[s.place.name]

	return "CASE WHEN " + column + " <= " + now + " THEN 1 ELSE 0 END"
}

func timerActions() []operatorAction {
	one := operatorAction{
		prepare: func(s *shop) {
			s.setTimer("first", message.NewMessage("1", nil))
			s.setTimer("second", message.NewMessage("2", nil))
		},
		state: func(s *shop) string {
			return s.rows("SELECT name, " + s.isDue("send_at") + " FROM sekali_outbox_later ORDER BY id")
		},
		entries: 1,
		meddle:  colleagueRuns("outbox move orders.expired orders.late"),
		meddled: "first 0, second 0", notices: "timer 1 has changed since it was shown",
	}

	run := one
	run.audit = "timer run"
	run.done = "first 1, second 0"

	cancel := one
	cancel.audit = "timer cancel"
	cancel.done = "second 0"

	gone := cancel
	gone.meddle = colleagueRuns("timers cancel 1")
	gone.meddled = "second 0"
	gone.notices = "no longer waits"

	both := cancel
	both.done = ""
	both.entries = 2

	return []operatorAction{
		run.asCommand("timers run", "1", "is due now"),
		run.asForm("POST timer-run", "timer?id=1", "Run now", ""),
		gone.asCommand("timers cancel:gone", "1", "is cancelled"),
		both.asCommand("timers cancel:ids", "1 2", "is cancelled"),
		both.asCommand("timers cancel:names", "first second", "is cancelled"),
		cancel.asForm("POST timer-cancel", "timer?id=1", "Cancel permanently", ""),
		gone.asForm("POST timer-cancel:gone", "timer?id=1", "Cancel permanently", ""),
	}
}

func retryActions() []operatorAction {
	run := operatorAction{
		prepare: func(s *shop) { s.storeWaiting("4711") },
		state: func(s *shop) string {
			return s.rows("SELECT id, " + s.isDue("due_at") + " FROM sekali_queued WHERE id <> 2 ORDER BY id")
		},
		done: "1 1", audit: "retry run", entries: 1,

		// The consumer has got another queue.
		meddle:  func(s *shop) { s.exec("UPDATE sekali_queued SET topic = 'invoices'") },
		meddled: "1 0", notices: "retry 1 has changed since it was shown",
	}

	// A colleague has run the retry, and it has failed again.
	all := run
	all.audit = "retry-now"
	all.meddle = func(s *shop) {
		s.exec("DELETE FROM sekali_queued")
		s.storeWaiting("4711")
		s.exec("DELETE FROM sekali_queued WHERE id > 3")
	}
	all.meddled = "3 0"
	all.notices = "the retries have changed since they were shown"

	return []operatorAction{
		run.asCommand("retries run", "1", "is due now"),
		run.asForm("POST retry-run", "retry?id=1", "Run now", ""),
		all.asCommand("inbox retry-now", "billing", "Due now"),
	}
}

func outboxActions() []operatorAction {
	// The messages are copies, so that nothing but their IDs tells their entries in the audit log apart.
	refuse := func(s *shop) {
		s.exec("INSERT INTO sekali_outbox_aside (event_id, topic, uuid, metadata, payload, created_at, refused_at, reason) " +
			"VALUES ('e', 'nowhere', 'u', '', 'x', " + s.longAgo() + ", " + s.longAgo() + ", 'no queue')")
	}

	discard := operatorAction{
		prepare: func(s *shop) {
			refuse(s)
			refuse(s)
		},
		state: stateOf("SELECT 'waits for', topic FROM sekali_outbox " +
			"UNION ALL SELECT 'refused by', topic FROM sekali_outbox_aside ORDER BY 1, 2"),
		done: "", audit: "outbox discard", entries: 2,
		meddle:  colleagueRuns("outbox move nowhere orders"),
		meddled: "refused by orders, refused by orders", notices: "message 1 has changed since it was shown",
	}

	retry := discard
	retry.audit = "outbox retry"
	retry.done = "waits for nowhere, waits for nowhere"

	retryAll := retry
	retryAll.meddle = refuse
	retryAll.meddled = "refused by nowhere, " + retry.done
	retryAll.notices = ""

	move := discard
	move.audit = "outbox move"
	move.entries = 1
	move.done = "refused by orders, refused by orders"
	move.meddle = func(s *shop) { s.write("nowhere", "later") }
	move.meddled = move.done + ", waits for nowhere"
	move.notices = `1 message came to topic "nowhere" meanwhile`

	return []operatorAction{
		discard.asCommand("outbox discard", "1 2", "2 messages discarded"),
		discard.asForm("POST refused:discard", "outbox", "Delete permanently", "pick=*"),
		retryAll.asCommand("outbox retry", "--all", "2 messages retried"),
		retry.asForm("POST refused:retry", "outbox", "Retry selected", "pick=*"),
		move.asCommand("outbox move", "nowhere orders", "2 messages moved"),
	}
}
