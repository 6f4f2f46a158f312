package redrive

import (
	"context"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/shown"
)

// The names of the lines in the audit log with which an operator sets a run going. Their detail begins with "run ID".
const (
	ActionRedrive = "redrive"
	actionResume  = "resume redrive"
)

// auditEntry returns the line in the audit log that begins a run.
func (c Config) auditEntry(run string) *store.Action {
	subject := c.Filter.String()
	facts := slices.DeleteFunc([]string{subject, c.overrideText(), c.Remark}, func(s string) bool { return s == "" })
	if len(c.Filter.IDs) > 0 { // a repeat may name the same letters without their queue
		subject = shown.Version(c.Filter.IDs)
	}

	return &store.Action{What: ActionRedrive, Note: c.Note, Detail: "run " + run + ": " + strings.Join(facts, "; "), Subject: subject}
}

// underWay is the Version of a run that continues without an operator.
const underWay = "under-way"

// Version identifies the pause or the interruption of a run. With it as Note.Version, Resume and Cancel refuse a run
// that someone else has continued since, also if it has paused again.
func (r Run) Version() string {
	if r.State == Running && (!r.Stale || r.Delegated) {
		return underWay
	}

	return shown.Version(r.ChangedAt)
}

// checkVersion refuses a run that is not as it was shown. An empty version accepts any.
func (r Run) checkVersion(version string) error {
	if version == "" || version == r.Version() {
		return nil
	}

	state := string(r.State)
	if r.State == Paused && version != underWay {
		state = "paused again"
	}
	if r.Reason != "" {
		state += " (" + r.Reason + ")"
	}

	return shown.Changedf("run %s has changed since it was shown: it is %s", r.ID, state)
}

// NoteResult is what was done to letters with one Note.ID.
type NoteResult struct {
	// Letters that were parked, discarded, reopened, edited or purged.
	Letters int64
	// Runs that were begun or resumed, the oldest first, without their Fates.
	Runs []Run
}

// ResultOf returns what was done with a Note.ID, so that the repeat of an interrupted action can take the other steps.
func (l *Sender) ResultOf(ctx context.Context, id string) (result NoteResult, err error) {
	defer store.Explainf(&err, "read the audit log")
	err = l.Read(ctx, func(q *store.Tx) { result = resultOf(q, id) })

	return result, err
}

func resultOf(q *store.Tx, id string) (result NoteResult) {
	var runs []string
	q.Each(func(scan func(...any)) {
		var what, detail string
		var letters int64
		scan(&what, &letters, &detail)
		result.Letters += letters
		if what == ActionRedrive || what == actionResume {
			run, _, _ := strings.Cut(strings.TrimPrefix(detail, "run "), ":")
			runs = append(runs, run)
		}
	}, "SELECT action, letters, detail FROM sekali_letter_actions WHERE action_id = ?", id)

	if len(runs) > 0 {
		for _, r := range ReadRuns(q, " WHERE id IN ? ORDER BY begun_at, id", runs) {
			r.Run.Fates = Fates{}
			result.Runs = append(result.Runs, r.Run)
		}
	}

	return result
}

// hasStarted reports whether the action with a Note.ID has begun or resumed a run.
func hasStarted(q *store.Tx, id, run string) bool {
	if id == "" {
		return false
	}

	for _, r := range resultOf(q, id).Runs {
		if r.ID == run {
			return true
		}
	}

	return false
}
