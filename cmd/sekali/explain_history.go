package main

import (
	"cmp"
	"strings"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/trace"
)

// explainHistory prints what has happened to an order and what waits, in the order in which its messages first ran.
func (a *app) explainHistory(e *trace.Explanation) {
	if len(e.History) == 0 {
		return
	}

	a.out.Linef("\nHistory of %s", report.Printable(a.secrets.Hide(strings.TrimSpace(e.Chain))))
	sources, _ := a.storeSources()
	table := a.out.Table("TIME", "WHERE", "TYPE", "KEY", "STATE")
	for _, entry := range e.History {
		at := report.Time(entry.At)
		if entry.Due {
			at = "due " + at
		}
		where := entry.Where
		if len(sources) > 1 && entry.Database != "" {
			where += " (" + entry.Database + ")"
		}
		table.Row(explained{Kind: "history", History: &entry}, at, where, cmp.Or(entry.Type, "-"), cmp.Or(entry.Key, "-"), entry.Text)

		mayNeedAction := entry.Stuck || entry.Due
		if mayNeedAction && entry.Row.ID != 0 {
			table.Notef("Next: %s", a.showEntry(entry))
		}
	}
	table.End("")
	a.out.Wrap("", advice.Prose(trace.HistoryNote))
}

// showEntry returns the command that opens the row of an entry.
func (a *app) showEntry(entry trace.Entry) advice.Text {
	if entry.What == "call" {
		return advice.CallsShow.ID(a.storeRef(entry.Row.Database, entry.Row.ID)).Advice()
	}

	return a.newMatchOut(trace.Match{Kind: trace.MatchKind(entry.What), Row: entry.Row}).Next
}
