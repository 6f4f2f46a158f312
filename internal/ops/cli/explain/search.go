package explain

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/trace"
)

// matchOut is a match in JSON.
type matchOut struct {
	trace.Match

	// ID is what the command in Next takes. It is empty for the kinds of messages that no command opens.
	ID string `json:"id,omitempty"`
	// Database is empty for a letter if there is only one table of them.
	Database string      `json:"database,omitempty"`
	Next     advice.Text `json:"next,omitempty"`
}

// explainSearch prints the messages that only contain the key. Accidental matches, such as order 12345 for 1234, are only
// counted if there is a better answer, unless listParts is set.
func (a *app) explainSearch(e *trace.Explanation, listParts bool) (hidesParts bool) {
	text := report.Printable(a.Secrets.Hide(strings.TrimSpace(e.Chain)))
	words := e.WordsBesideHistory()
	if a.Flags.JSON { // scripts read the lines of one kind
		words = e.Search.Words
	}
	if len(words) > 0 {
		a.Out.Linef("\nMessages that contain %s", text)
	}
	for _, m := range words {
		a.explainMatch(m)
	}

	if len(e.Search.Parts) == 0 {
		return false
	}
	if hasBetter := e.Known() || len(e.Search.Words)+len(e.History) > 0; hasBetter && !listParts {
		a.Out.Linef("\nOther messages have %s only inside a longer word or number.", text)
		return true
	}

	a.Out.Linef("\nMessages that have %s only inside a longer word or number", text)
	for _, m := range e.Search.Parts {
		a.explainMatch(m)
	}

	return false
}

func (a *app) explainMatch(m trace.Match) {
	out := a.newMatchOut(m)
	a.Out.Object(Explained{Kind: "match", Match: &out}, func() {
		var facts []string
		for _, fact := range []string{m.Key, m.Place, m.State} {
			if fact != "" {
				facts = append(facts, fact)
			}
		}
		if m.IsDue() && !m.At.IsZero() {
			facts = append(facts, "due "+report.Time(m.At))
		} else if !m.At.IsZero() {
			facts = append(facts, report.Time(m.At))
		}

		title := strings.TrimSpace(m.Kind.Noun() + " " + out.ID)
		a.Out.Linef("%s", report.Printable(fmt.Sprintf("%s: %s", title, strings.Join(facts, ", "))))
		a.Out.Linef("   %s", report.Printable(m.Field+": "+m.Excerpt.String()))
		if out.Next != nil {
			a.Out.Wrap("   Next: ", report.PrintableText(out.Next))
		}
	})
}

func (a *app) newMatchOut(m trace.Match) matchOut {
	out := matchOut{Match: m, Database: m.Row.Database}
	row := m.Row
	if sources, _ := databases.StoreSources(a.App); len(sources) < 2 && m.Kind != trace.MatchLetter {
		row.Database = ""
	}

	show, opens := map[trace.MatchKind]advice.Command{
		trace.MatchLetter: advice.DLQShow, trace.MatchRetry: advice.RetriesShow,
		trace.MatchTimer: advice.TimersShow, trace.MatchAside: advice.OutboxShow,
	}[m.Kind]
	switch {
	case opens:
		out.ID = row.String()
		out.Next = show.ID(out.ID).Advice()
	case m.Kind == trace.MatchUncollected:
		out.Next = advice.CollectAll.With(m.Place).Advice()
	case m.Key != "":
		out.Next = advice.Explain.With(a.Secrets.Hide(m.Key)).Advice()
	}

	return out
}

// explainPartial says what was not searched or shown, and how to get it.
func (a *app) explainPartial(e *trace.Explanation, hidesParts bool) {
	if len(e.Partial)+len(e.Search.Omissions) > 0 {
		a.Out.Linef("")
	}
	say := func(line Explained, why fmt.Stringer) {
		a.Out.Object(line, func() { a.Out.Wrap("Partial answer: ", advice.Prose(report.Printable(why.String())+".")) })
	}
	for _, p := range e.Partial {
		say(Explained{Kind: "partial", Partial: &p}, p)
	}

	key := a.Secrets.Hide(e.Chain)
	for _, o := range e.Search.Omissions {
		say(Explained{Kind: "omitted", Omitted: &o}, o)
		if o.Reason == trace.OmittedLate {
			a.Out.Linef("To search for longer, raise --timeout.")
		}
		if o.Reason == trace.OmittedLarge {
			a.Out.Wrap("To search 4 MiB of each dead letter: ",
				report.PrintableText(advice.DLQList.Flag("--text", key).Flags("--state", "all").Advice()))
		}
	}

	if e.Bounded() || e.Search.CanGoOn || hidesParts {
		a.Out.Wrap("To search all: ", report.PrintableText(advice.Explain.With(key).Flags("--full").Advice()))
	}
}

// notKnown is the verdict on a key that no message has. Its exit status stays 1 if messages contain the key, because a
// script may take 0 as the proof that its message has arrived.
func notKnown(e *trace.Explanation, hasInbox bool) error {
	if len(e.Unknown) > 0 {
		return exit.Failf("the key is not in what was searched, but the search is incomplete, see above")
	}

	why := "no message has this key"
	if e.Lane.Searched {
		why += ", and none has it as its lane"
	}
	if len(e.Search.Words) > 0 {
		return exit.Failf("the search has found this text, see above. The exit status is 1 only because %s", why)
	}
	if !hasInbox {
		return exit.Failf("nothing is known about this key, so the exit status is 1: no dead letter in the database has it, or contains "+
			"it as a whole word. Letters that are still in the broker cannot be searched until %s has moved them", advice.DLQCollect)
	}
	if len(e.MayWaitUnseen()) > 0 {
		return exit.Failf("nothing is known about this key in the databases, so the exit status is 1. %s If nothing is retried, compare "+
			"the key: by default, an event's key is its header event_id, not the UUID that a handler chose for it", inRetryQueues)
	}

	return exit.Failf("nothing is known about this key: the exit status is 1 because %s. If you meant a key, check how it is "+
		"written. By default, an event's key is its header event_id, not the UUID that a handler chose for it. If the key is "+
		"right, its message may still be in a queue, or its claims were purged: see %s", why, advice.Status)
}

// explainHistory prints what has happened to an order and what waits, in the order in which its messages first ran.
func (a *app) explainHistory(e *trace.Explanation) {
	if len(e.History) == 0 {
		return
	}

	a.Out.Linef("\nHistory of %s", report.Printable(a.Secrets.Hide(strings.TrimSpace(e.Chain))))
	sources, _ := databases.StoreSources(a.App)
	table := a.Out.Table("TIME", "WHERE", "TYPE", "KEY", "STATE")
	for _, entry := range e.History {
		at := report.Time(entry.At)
		if entry.Due {
			at = "due " + at
		}
		where := entry.Where
		if len(sources) > 1 && entry.Database != "" {
			where += " (" + entry.Database + ")"
		}
		table.Row(Explained{Kind: "history", History: &entry}, at, where, cmp.Or(entry.Type, "-"), cmp.Or(entry.Key, "-"), entry.Text)

		mayNeedAction := entry.Stuck || entry.Due
		if mayNeedAction && entry.Row.ID != 0 {
			table.Notef("Next: %s", a.showEntry(entry))
		}
	}
	table.End("")
	a.Out.Wrap("", advice.Prose(trace.HistoryNote))
}

// showEntry returns the command that opens the row of an entry.
func (a *app) showEntry(entry trace.Entry) advice.Text {
	if entry.What == "call" {
		return advice.CallsShow.ID(databases.StoreRef(a.App, entry.Row.Database, entry.Row.ID)).Advice()
	}

	return a.newMatchOut(trace.Match{Kind: trace.MatchKind(entry.What), Row: entry.Row}).Next
}
