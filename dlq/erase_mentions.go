package dlq

// Operators type a key or a customer's name into filters, edits and reasons. These texts outlast the letter: in the audit
// log, in its redrive runs, and in the history of other letters. Package erasure has the rules for them.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/erasure"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// These match in the details of the audit log, see Filter.String and Edit.String.
var (
	idCondition  = regexp.MustCompile(`^id=([\d ]+)`)
	keyCondition = regexp.MustCompile(`(?:^| )key=(.*?)(?:$|[:;] | (?:min-age|max-age|header|verdict|run|limit)=)`)
	// typedPart is the rest of a detail, from the first value that may be personal data.
	typedPart = regexp.MustCompile(`(?s)\b(?:error=|key=|header[= ]).*`)
	// typedText is typedPart without a key in front. Its group is what a redrive has overridden, which must stay on record.
	typedText = regexp.MustCompile(`(?s)\b(?:error=|header[= ]).*?(; overrides (?:deduplication|the c).*)?$`)
	runOfLine = regexp.MustCompile(`^run ([^\s:]+)`)
)

// mentions is what leads from erased letters to the records about them.
type mentions struct {
	keys  erasure.Keys
	ids   []int64
	notes map[Note]bool   // the Who and Why in their history
	runs  map[string]bool // that have sent them, or decided about them
}

// mentionsOf must be called before the letters are deleted.
func (q *tx) mentionsOf(keys erasure.Keys, ids []int64) mentions {
	m := mentions{keys: keys, ids: ids, notes: make(map[Note]bool), runs: make(map[string]bool)}
	q.Each(func(scan func(...any)) {
		var n Note
		var run string
		scan(&n.Who, &n.Why, &run)
		m.notes[n] = true
		m.runs[run] = true
	}, "SELECT who, why, run_id FROM sekali_dead_letter_events WHERE letter_id IN ?", ids)

	return m
}

// eraseMentions must be called after the letters are deleted. A reason that is also in the history of a remaining letter
// stays until that one is erased.
func (q *tx) eraseMentions(m mentions) error {
	emptied := make(map[string]bool)
	for _, r := range q.runs("") {
		texts := r.run.Why + "\n" + r.run.Reason
		if !m.runs[r.run.ID] && !m.keys.Has(r.config.Filter.Key) && m.keys.Hide(texts) == texts {
			continue
		}

		for _, locked := range q.runs(" WHERE id = ? FOR UPDATE", r.run.ID) {
			emptied[r.run.ID] = q.isOnlyAbout(locked, m)
			if err := q.eraseInRun(locked, m, emptied[r.run.ID]); err != nil {
				return err
			}
		}
	}

	for _, line := range q.auditLines("") {
		if q.erasedLine(line, m, emptied) == line {
			continue
		}

		for _, locked := range q.auditLines(" WHERE id = ? FOR UPDATE", line.id) {
			after := q.erasedLine(locked, m, emptied)
			q.Exec("UPDATE sekali_letter_actions SET why = ?, detail = ? WHERE id = ?", after.why, after.detail, line.id)
		}
	}

	return nil
}

// isOnlyAbout reports whether a run has concerned the erased letters, and no letter that remains.
func (q *tx) isOnlyAbout(r *runner, m mentions) bool {
	if m.keys.Has(r.config.Filter.Key) {
		return true
	}
	if !m.runs[r.run.ID] || q.hasEvent("run_id = ?", r.run.ID) {
		return false
	}
	if r.run.State == Done || r.run.State == Cancelled {
		return true
	}

	where, args := r.config.Filter.where(Waiting, Sending) // it needs its filter for the letters that it has yet to send
	return !q.One([]any{new(int64)}, "SELECT id FROM sekali_dead_letters"+where+" LIMIT 1", args...)
}

func (q *tx) hasEvent(condition string, args ...any) bool {
	return q.One([]any{new(int64)}, "SELECT id FROM sekali_dead_letter_events WHERE "+condition+" LIMIT 1", args...)
}

// eraseInRun never widens the run's filter: a condition that is erased matches no letter.
func (q *tx) eraseInRun(r *runner, m mentions, emptied bool) error {
	if m.runs[r.run.ID] {
		r.run.Reason = errortext.RunReason(r.run.Reason).WithoutQuote()
	}
	r.run.Reason = m.keys.Hide(r.run.Reason)
	r.run.Why = m.keys.Hide(r.run.Why)
	r.config.Note.Why = m.keys.Hide(r.config.Note.Why)

	if emptied {
		r.run.Why = erasure.Removed
		r.config.Note.Why = erasure.Removed
		if r.run.State == Cancelled {
			r.run.Reason = erasure.Removed
		}

		f := &r.config.Filter
		f.Key = m.keys.Hide(f.Key)
		if f.Error != "" {
			f.Error = erasure.Removed
		}
		for name := range f.Headers {
			f.Headers[name] = erasure.Removed
		}
	}

	details, err := r.encode()
	q.Exec("UPDATE sekali_runs SET details = ? WHERE id = ?", details, r.run.ID)

	return err
}

// auditLine is a row of sekali_letter_actions.
type auditLine struct {
	id                     int64
	what, who, why, detail string
}

func (q *tx) auditLines(where string, args ...any) (all []auditLine) {
	q.Each(func(scan func(...any)) {
		var line auditLine
		scan(&line.id, &line.what, &line.who, &line.why, &line.detail)
		all = append(all, line)
	}, "SELECT id, action, who, why, detail FROM sekali_letter_actions"+where, args...)

	return all
}

// erasedLine returns a line as it may stay. emptied has the runs that were only about erased letters.
func (q *tx) erasedLine(line auditLine, m mentions, emptied map[string]bool) auditLine {
	var concerns, only bool
	run := runOfLine.FindStringSubmatch(line.detail)
	key := keyCondition.FindStringSubmatch(line.detail)
	switch {
	case run != nil && emptied[run[1]]:
		concerns = true
		only = true
	case key != nil:
		concerns = m.keys.Has(key[1])
		only = concerns
	case run == nil && m.notes[Note{Who: line.who, Why: line.why}] && mayList(line.detail, m.ids):
		concerns = true
		only = !q.hasEvent("who = ? AND why = ?", line.who, line.why)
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
func (q *tx) hideInHistory(key string) {
	keys := erasure.Of(key)
	hidden := make(map[int64]string)
	q.Each(func(scan func(...any)) {
		var id int64
		var why string
		scan(&id, &why)
		if after := keys.Hide(why); after != why {
			hidden[id] = after
		}
	}, "SELECT id, why FROM sekali_dead_letter_events WHERE instr(why, ?) > 0", clean(key, maxText))

	for id, why := range hidden {
		q.Exec("UPDATE sekali_dead_letter_events SET why = ? WHERE id = ?", why, id)
	}
}
