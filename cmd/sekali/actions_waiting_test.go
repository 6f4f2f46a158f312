package main

func waitingActions() []operatorAction {
	timer := func(s *shop) { s.storeWaiting("4711") }
	timers := stateOf("SELECT count(*) FROM sekali_outbox_later")

	return []operatorAction{
		{
			name: "timers cancel", command: "timers cancel 1",
			prepare: timer, state: timers, done: "0", says: "is cancelled", audit: "timer cancel", entries: 1,
			meddle: colleagueRuns("timers cancel 1"), meddled: "0", notices: "no longer waits",
		},
		{
			name: "POST timer-cancel", page: "timer?id=1", button: "Cancel permanently",
			prepare: timer, state: timers, done: "0", says: "timer cancel", audit: "timer cancel", entries: 1,
			meddle: colleagueRuns("timers cancel 1"), meddled: "0", notices: "no longer waits",
		},
	}
}
