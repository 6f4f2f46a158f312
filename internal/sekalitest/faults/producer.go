package faults

import (
	"slices"
	"strings"
)

// retried is the finding for a request or a job that takes effect again when it is retried.
func retried(r *result, changes []change) *finding {
	f := &finding{
		headline: "It takes effect again when it is retried.",
		advice: "After a lost COMMIT or response, the caller cannot know that it succeeded. Put an HTTP handler behind " +
			"app.Idempotent, and send an Idempotency-Key. In a job, write only what can be written twice.",
	}

	table := changes[0].table
	if !slices.ContainsFunc(changes, func(c change) bool { return !strings.HasPrefix(c.table, outboxTable) }) {
		f.headline = "It publishes its event with another ID or content when it is retried."
		f.advice = "Consumers cannot recognise the copy. Set Topic.EventID, and derive the ID and the value from the input, " +
			"not from the time or a random number. Or put an HTTP handler behind app.Idempotent."
	} else if strings.HasPrefix(table, outboxTable) {
		table = changes[len(changes)-1].table
	}

	for _, q := range r.requests {
		if q.site.file != "" && q.writes(table) {
			f.headline, f.statement = q.site.withCaller()+": "+f.headline, q.statement
			break
		}
	}

	return f
}

// withoutCopies removes the events that their consumers would take for duplicates.
func withoutCopies(s state) {
	s[outboxTable+"_numbers"] = &content{} // a copy uses up a number
	for _, name := range []string{outboxTable, timersTable} {
		all := s[name]
		if all == nil {
			continue
		}

		distinct, seen := &content{columns: all.columns}, map[[3]string]bool{}
		for _, row := range all.rows {
			cell := func(column string) string { return row[slices.Index(all.columns, column)] }
			if event := [3]string{cell("topic"), cell("event_id"), cell("payload")}; !seen[event] {
				seen[event], distinct.rows = true, append(distinct.rows, row)
			}
		}
		s[name] = distinct
	}
}
