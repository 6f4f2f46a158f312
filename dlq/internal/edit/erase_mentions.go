package edit

// Operators type a key or a customer's name into filters, edits and reasons. These texts outlast the letter: in the audit
// log, in its redrive runs, and in the history of other letters. Package erasure has the rules for them.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/redrive"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/erasure"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// These match in the details of the audit log, see Filter.String and Edit.String.
var (
	idCondition  = regexp.MustCompile(`^id=([\d ]+)`)
	keyCondition = regexp.MustCompile(`(?:^| )key=(.*?)(?:$|[:;] | (?:min-age|max-age|header|verdict|run|limit)=)`)
	// typedPart is the rest of a detail, from the first value that may be personal data.
	typedPart = regexp.MustCompile(`(?s)\b(?:error=|key=|header[= ]).*`)
	// typedText is typedPart without a key in front. Its group is what a redrive has overridden, which must stay on record.
	typedText = regexp.MustCompile(`(?s)\b(?:error=|header[= ]).*?(; overrides (?:deduplication|the c).*)?$`)
	RunOfLine = regexp.MustCompile(`^run ([^\s:]+)`)
)

// mentions is what leads from erased letters to the records about them.
type mentions struct {
	keys  erasure.Keys
	ids   []int64
	notes map[inbox.Note]bool // the Who and Why in their history
	runs  map[string]bool     // that have sent them, or decided about them
}

// mentionsOf must be called before the letters are deleted.
func mentionsOf(q *store.Tx, keys erasure.Keys, ids []int64) mentions {
	m := mentions{keys: keys, ids: ids, notes: make(map[inbox.Note]bool), runs: make(map[string]bool)}
	q.Each(func(scan func(...any)) {
		var n inbox.Note
		var run string
		scan(&n.Who, &n.Why, &run)
		m.notes[n] = true
		m.runs[run] = true
	}, "SELECT who, why, run_id FROM sekali_dead_letter_events WHERE letter_id IN ?", ids)

	return m
}

// eraseMentions must be called after the letters are deleted. A reason that is also in the history of a remaining letter
// stays until that one is erased.
func eraseMentions(q *store.Tx, m mentions) error {
	emptied := make(map[string]bool)
	for _, r := range redrive.ReadRuns(q, "") {
		texts := r.Run.Why + "\n" + r.Run.Reason
		if !m.runs[r.Run.ID] && !m.keys.Has(r.Config.Filter.Key) && m.keys.Hide(texts) == texts {
			continue
		}

		for _, locked := range redrive.ReadRuns(q, " WHERE id = ? FOR UPDATE", r.Run.ID) {
			emptied[r.Run.ID] = isOnlyAbout(q, locked, m)
			if err := eraseInRun(q, locked, m, emptied[r.Run.ID]); err != nil {
				return err
			}
		}
	}

	for _, line := range auditLines(q, "") {
		if erasedLine(q, line, m, emptied) == line {
			continue
		}

		for _, locked := range auditLines(q, " WHERE id = ? FOR UPDATE", line.id) {
			after := erasedLine(q, locked, m, emptied)
			q.Exec("UPDATE sekali_letter_actions SET why = ?, detail = ? WHERE id = ?", after.why, after.detail, line.id)
		}
	}

	return nil
}

// isOnlyAbout reports whether a run has concerned the erased letters, and no letter that remains.
func isOnlyAbout(q *store.Tx, r *redrive.Runner, m mentions) bool {
	if m.keys.Has(r.Config.Filter.Key) {
		return true
	}
	if !m.runs[r.Run.ID] || hasEvent(q, "run_id = ?", r.Run.ID) {
		return false
	}
	if r.Run.State == redrive.Done || r.Run.State == redrive.Cancelled {
		return true
	}

	where, args := query.Where(r.Config.Filter, dead.Waiting, dead.Sending) // it needs its filter for the letters that it has yet to send
	return !q.One([]any{new(int64)}, "SELECT id FROM sekali_dead_letters"+where+" LIMIT 1", args...)
}

func hasEvent(q *store.Tx, condition string, args ...any) bool {
	return q.One([]any{new(int64)}, "SELECT id FROM sekali_dead_letter_events WHERE "+condition+" LIMIT 1", args...)
}

// eraseInRun never widens the run's filter: a condition that is erased matches no letter.
func eraseInRun(q *store.Tx, r *redrive.Runner, m mentions, emptied bool) error {
	if m.runs[r.Run.ID] {
		r.Run.Reason = errortext.RunReason(r.Run.Reason).WithoutQuote()
	}
	r.Run.Reason = m.keys.Hide(r.Run.Reason)
	r.Run.Why = m.keys.Hide(r.Run.Why)
	r.Config.Note.Why = m.keys.Hide(r.Config.Note.Why)

	if emptied {
		r.Run.Why = erasure.Removed
		r.Config.Note.Why = erasure.Removed
		if r.Run.State == redrive.Cancelled {
			r.Run.Reason = erasure.Removed
		}

		f := &r.Config.Filter
		f.Key = m.keys.Hide(f.Key)
		if f.Error != "" {
			f.Error = erasure.Removed
		}
		for name := range f.Headers {
			f.Headers[name] = erasure.Removed
		}
	}

	details, err := r.Encode()
	q.Exec("UPDATE sekali_runs SET details = ? WHERE id = ?", details, r.Run.ID)

	return err
}

// auditLine is a row of sekali_letter_actions.
type auditLine struct {
	id                     int64
	what, who, why, detail string
}

func auditLines(q *store.Tx, where string, args ...any) (all []auditLine) {
	q.Each(func(scan func(...any)) {
		var line auditLine
		scan(&line.id, &line.what, &line.who, &line.why, &line.detail)
		all = append(all, line)
	}, "SELECT id, action, who, why, detail FROM sekali_letter_actions"+where, args...)

	return all
}

// erasedLine returns a line as it may stay. emptied has the runs that were only about erased letters.
func erasedLine(q *store.Tx, line auditLine, m mentions, emptied map[string]bool) auditLine {
	var concerns, only bool
	run := RunOfLine.FindStringSubmatch(line.detail)
	key := keyCondition.FindStringSubmatch(line.detail)
	switch {
	case run != nil && emptied[run[1]]:
		concerns = true
		only = true
	case key != nil:
		concerns = m.keys.Has(key[1])
		only = concerns
	case run == nil && m.notes[inbox.Note{Who: line.who, Why: line.why}] && mayList(line.detail, m.ids):
		concerns = true
		only = !hasEvent(q, "who = ? AND why = ?", line.who, line.why)
	}

	line.why = m.keys.Hide(line.why)
	line.detail = typedPart.ReplaceAllStringFunc(line.detail, m.keys.Hide)
	if concerns && line.what != erasure.Action {
		line.detail = typedText.ReplaceAllString(line.detail, erasure.Removed+"$1")
		if only {
			line.why = erasure.Removed
		}
	}

	return line
}

// mayList is false if a detail lists all of its letters, and none has one of the IDs.
func mayList(detail string, ids []int64) bool {
	list := idCondition.FindStringSubmatch(detail)
	if list == nil || strings.HasPrefix(detail[len(list[0]):], "...") {
		return true
	}

	listed := strings.Fields(list[1])
	return slices.ContainsFunc(ids, func(id int64) bool { return slices.Contains(listed, fmt.Sprint(id)) })
}

// hideInHistory hides a key in the reasons that operators gave for other letters.
func hideInHistory(q *store.Tx, key string) {
	keys := erasure.Of(key)
	hidden := make(map[int64]string)
	q.Each(func(scan func(...any)) {
		var id int64
		var why string
		scan(&id, &why)
		if after := keys.Hide(why); after != why {
			hidden[id] = after
		}
	}, "SELECT id, why FROM sekali_dead_letter_events WHERE instr(why, ?) > 0", dead.Clean(key, dead.MaxText))

	for id, why := range hidden {
		q.Exec("UPDATE sekali_dead_letter_events SET why = ? WHERE id = ?", why, id)
	}
}
