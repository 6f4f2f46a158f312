package cli

import (
	"fmt"
	"slices"
)

// shownField finds what the first form of a page about letters has shown.
const shownField = `name="shown" value="([\w-]+)"`

func letterActions() []operatorAction {
	return slices.Concat(stateActions(), editActions(), redriveActions(), dividedActions(), runActions())
}

// threeLetters stores letters of one kind, and lets a colleague run commands on them.
func threeLetters(commands ...string) func(*shop) {
	return func(s *shop) {
		s.register("orders")
		for i := range 3 {
			s.collects("orders", fmt.Sprint("order-", i+1))
		}
		colleagueRuns(commands...)(s)
	}
}

// oneMoreDies lets a fourth letter die, and a colleague run commands.
func oneMoreDies(commands ...string) func(*shop) {
	return func(s *shop) {
		s.collects("orders", "order-4")
		colleagueRuns(commands...)(s)
	}
}

var letterStates = stateOf("SELECT id, state FROM sekali_dead_letters ORDER BY id")

func stateActions() []operatorAction {
	return []operatorAction{
		{
			name: "dlq park", command: "dlq park --all",
			prepare: threeLetters("dlq discard 1"), state: letterStates, done: "1 discarded, 2 parked, 3 parked",
			says: "2 letters parked", audit: "parked", entries: 1,
			meddle:  oneMoreDies("dlq reopen 1", "dlq edit 2 --set-header a=b"),
			meddled: "1 waiting, 2 waiting, 3 parked, 4 waiting", notices: "letter 2 has changed",
		},
		{
			name: "dlq discard", command: "dlq discard --all",
			prepare: threeLetters(), state: letterStates, done: "1 discarded, 2 discarded, 3 discarded",
			says: "3 letters discarded", audit: "discarded", entries: 1,
			meddle:  oneMoreDies("dlq park 2"),
			meddled: "1 discarded, 2 parked, 3 discarded, 4 waiting", notices: "letter 2 has changed and is parked",
		},
		{
			name: "dlq reopen", command: "dlq reopen --all",
			prepare: threeLetters("dlq park 2 3"), state: letterStates, done: "1 waiting, 2 waiting, 3 waiting",
			says: "2 letters reopened", audit: "reopened", entries: 1,
			meddle:  colleagueRuns("dlq discard 1 2"),
			meddled: "1 discarded, 2 discarded, 3 waiting", notices: "letter 2 has changed and is discarded",
		},
		{
			name: "dlq purge", command: "dlq purge --keep 30d",
			prepare: func(s *shop) {
				threeLetters("dlq discard 1 2")(s)
				s.exec("UPDATE sekali_dead_letters SET changed_at = " + s.longAgo())
			},
			state: letterStates, done: "3 waiting", says: "Deleted 2 letters", audit: "purge letters", entries: 1,
			meddle:  colleagueRuns("dlq reopen 2", "dlq discard 3"),
			meddled: "2 waiting, 3 discarded", notices: "left out 1 of the 2 letters shown",
		},
		{
			name: "POST set: letter", page: "letter?id=2", button: "Discard",
			prepare: threeLetters(), state: letterStates, done: "1 waiting, 2 discarded, 3 waiting",
			says: "discarded", audit: "discarded", entries: 1,
			meddle:  colleagueRuns("dlq park 2"),
			meddled: "1 waiting, 2 parked, 3 waiting", notices: "letter 2 has changed and is parked",
		},
		{
			name: "POST set: list", page: "letters", button: "Discard", typed: "pick=*",
			prepare: threeLetters(), state: letterStates, done: "1 discarded, 2 discarded, 3 discarded",
			says: "3 letters", audit: "discarded", entries: 1,
			meddle:  oneMoreDies("dlq park 2"),
			meddled: "1 discarded, 2 parked, 3 discarded, 4 waiting", notices: "letter 2 has changed and is parked",
		},
		{
			name: "POST set: kind", page: "kind?id=orders", button: "Park",
			prepare: func(s *shop) {
				threeLetters("dlq discard 1")(s)
				s.exec("UPDATE sekali_dead_letters SET kind = 'orders'")
			},
			state: letterStates, done: "1 discarded, 2 parked, 3 parked", says: "2 letters", audit: "parked", entries: 1,
			meddle: colleagueRuns("dlq reopen 1"), meddled: "1 waiting, 2 parked, 3 parked",
		},
	}
}

// longAgo returns a time in 2020 for a column of the letters.
func (s *shop) longAgo() string {
	if s.place.name == "SQLite" {
		return "1600000000000"
	}

	return "'2020-09-13 12:00:00'"
}

func editActions() []operatorAction {
	edits := stateOf("SELECT l.id, count(o.letter_id) FROM sekali_dead_letters l " +
		"LEFT JOIN sekali_letter_originals o ON o.letter_id = l.id GROUP BY l.id ORDER BY l.id")

	return []operatorAction{
		{
			name: "dlq edit", command: "dlq edit --all --set-header a=b",
			prepare: threeLetters("dlq park 1"), state: edits, done: "1 0, 2 1, 3 1",
			says: "2 letters edited", audit: "edit", entries: 1, rerunIsLogged: true,
			meddle:  oneMoreDies("dlq reopen 1", "dlq edit 2 --set-header a=c"),
			meddled: "1 0, 2 1, 3 1, 4 0", notices: "letter 2 has changed",
		},
		{
			name: "POST edit", page: "letter?id=2", button: "Save", typed: "body=corrected",
			prepare: threeLetters(), state: edits, done: "1 0, 2 1, 3 0", says: "body of 9 bytes", audit: "edit", entries: 1,
			meddle: colleagueRuns("dlq park 2"), meddled: "1 0, 2 0, 3 0", notices: "has changed since you looked",
		},
	}
}
