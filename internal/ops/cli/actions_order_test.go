package cli

import (
	"fmt"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// holdInGroups lets groups of a stopped consumer wait for number 1 since long ago. Each holds number 3.
func holdInGroups(groups ...string) func(*shop) {
	return func(s *shop) {
		s.register("ordered")
		held, err := letter.Held{UUID: "3"}.Encode()
		testkit.Must(s.t, err)
		bytes := fmt.Sprintf("X'%x'", held)
		if s.place.name == "PostgreSQL" {
			bytes = fmt.Sprintf(`'\x%x'`, held)
		}

		for _, group := range groups {
			s.exec(fmt.Sprintf(`INSERT INTO sekali_order_held (consumer, group_key, number, digest, message_key, message, held_at)
				VALUES ('ordered', '%s', 3, 'd', '%[1]s/3', %s, %s)`, group, bytes, s.longAgo()))
		}
	}
}

func orderActions() []operatorAction {
	skip := operatorAction{
		prepare: holdInGroups("a", "b"),
		state:   stateOf("SELECT group_key, done + 1 FROM sekali_order_groups WHERE length(group_key) = 1 ORDER BY group_key"),
		done:    "a 2", audit: "order-skip", entries: 1,
		meddle:  colleagueRuns("order skip ordered a 1"),
		meddled: "a 2", notices: "has changed since it was shown: it waits for number 2",
	}

	start := skip
	start.audit = "order-start"
	start.done = "a 3"

	// Another group begins to wait, and the first loses its held message, so that its gap grows.
	release := skip
	release.audit = "order-release"
	release.entries = 2
	release.done = "a 3, b 3"
	release.meddle = func(s *shop) {
		holdInGroups("c")(s)
		s.exec("UPDATE sekali_order_held SET number = 5 WHERE group_key = 'a'")
	}
	release.meddled = "b 3"
	release.notices = `such as "a" at number 1: it has changed since the groups were shown`

	releaseTwo := release
	releaseTwo.meddle = holdInGroups("c", "d", "e")
	releaseTwo.meddled = release.done
	releaseTwo.notices = ""

	advance := operatorAction{
		prepare: func(s *shop) {
			s.register("ordered")
			s.exec("INSERT INTO sekali_order_groups (consumer, group_key, done, sweep_at) VALUES ('ordered', 'a', 5, " + s.longAgo() + ")")
		},
		state: stateOf("SELECT count(*) FROM sekali_outbox_numbers"),
		done:  "1", audit: "order-advance", entries: 1,
	}

	return []operatorAction{
		skip.asCommand("order skip", "ordered a 1", "continues after number 1."),
		start.asCommand("order start", "ordered a 3", "continues at number 3."),
		start.asForm("POST release", "?", "Skip 1 to 2", ""),
		release.asCommand("order release", "ordered", "Released 2 groups"),
		release.asForm("POST release-all:changed", "?", "Release 2 groups", ""),
		releaseTwo.asForm("POST release-all:added", "?", "Release 2 groups", ""),
		advance.asCommand("order advance", "stock --stream orders --consumer ordered", "Raised 1 counter"),
	}
}
