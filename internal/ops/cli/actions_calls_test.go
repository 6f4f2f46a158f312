package cli

import "github.com/sekali-mq/sekali/internal/testing/testkit"

// leaveUncertain stores an uncertain call of the consumer "courier", and its dead letter.
func (s *shop) leaveUncertain(key string) {
	past := s.longAgo()
	s.register("courier")
	s.exec(`INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, requests, first_at, searchable, until_at,
		ahead, state) VALUES ('courier', '` + key + `', '1', 'k', 1, ` + past + `, FALSE, ` + past + `, 0, 'uncertain')`)
	s.collects("courier", key)
}

// serveCourierQueue gives the shop a broker with the queue of leaveUncertain.
func (s *shop) serveCourierQueue() {
	url := testkit.NewVirtualHost(s.t)
	s.env = append(s.env, "SEKALI_AMQP_URL="+url)
	testkit.Declare(s.t, testkit.Channel(s.t, url), nil, "courier")
}

func callActions() []operatorAction {
	const (
		calls   = "SELECT state, requests FROM sekali_calls ORDER BY id"
		letters = `SELECT state, (SELECT count(*) FROM sekali_dead_letter_events e WHERE e.letter_id = l.id AND e.state = 'sent')
			FROM sekali_dead_letters l ORDER BY id`
		unfinishedRuns = "SELECT count(*) FROM sekali_runs r WHERE state = 'running' AND id IN (SELECT run_id FROM sekali_run_leases)"
	)

	resolve := operatorAction{
		prepare: func(s *shop) {
			s.serveCourierQueue()
			s.leaveUncertain("a")
			s.leaveUncertain("b")
			s.exec("UPDATE sekali_dead_letters SET state = 'parked' WHERE id = 2")
		},
		state: func(s *shop) string { return s.rows(calls) + "; " + s.rows(letters) },
		done:  "open 1, open 1; sent 1, sent 1", audit: "calls resolve", entries: 2,

		// A colleague has resolved the first call, and its second request has had no answer either.
		meddle:  func(s *shop) { s.exec("UPDATE sekali_calls SET requests = 2, call_key = 'k2' WHERE id = 1") },
		meddled: "uncertain 2, open 1; waiting 0, sent 1", notices: "call 1 has changed since it was shown",

		afterCrash: func(s *shop) { s.exec("DELETE FROM sekali_run_leases") },
	}

	form := resolve.asForm("POST resolve", "calls", "Resolve selected", "pick=*&outcome=not-made")
	form.settle = func(s *shop) {
		testkit.Until(s.t, "the end of the redrive", func() bool { return s.rows(unfinishedRuns) == "0" })
	}

	return []operatorAction{resolve.asCommand("calls resolve", "1 2 --not-made", "Resolved call"), form}
}
