package console

// A redrive form begins one run for each table, or for each queue if one process cannot send to all. Each run commits with
// an entry in the audit log under the form's action ID. A repeat of the form reads these entries: it continues a run
// whose process has died, and begins runs only for the queues that have none.

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/action"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// sending is one submission of a redrive form.
type sending struct {
	request *http.Request
	note    dlq.Note

	begun   []begunRedrive   // by earlier submissions
	planned []plannedRedrive // for this one
	stay    []advice.Text    // why shown letters are in no run
}

type begunRedrive struct {
	*Handler

	run dlq.Run
}

// plannedRedrive has passed its checks.
type plannedRedrive struct {
	*Handler

	redrive dlq.RedriveConfig
}

// send redrives the letters that are still as they were shown. It begins nothing unless each table passes its checks.
func (h *Handler) send(r *http.Request, note dlq.Note, _ action.Record) (string, error) {
	all, _, err := h.chosen(r)
	switch {
	case err != nil:
		return "", err
	case note.Why == "":
		return "", dlq.ErrNoNote
	case len(all) > 1 && r.PostFormValue("option") != "": // two tables can have copies of one message
		return "", errors.New("nothing was sent: to override a verdict, select the letters of one database at a time")
	}

	s := &sending{request: r, note: note}
	if s.begun, err = begunBy(r.Context(), all, note.ID); err != nil {
		return "", err
	}
	for _, c := range all {
		if err = s.plan(c); err != nil {
			err = fmt.Errorf("%s%w", c.system.Prefix(), err)
			break
		}
	}
	if s.hasFurtherRuns(all) { // they have changed the letters, so the plans are void
		return "", sqldb.ErrRepeated
	}
	if err != nil {
		return "", err
	}

	page, err := s.start()
	if errors.Is(err, dlq.ErrBusy) && s.hasFurtherRuns(all) { // one of them may hold the queue
		return "", sqldb.ErrRepeated
	}

	return page, err
}

// begunBy returns the runs that an action has begun in the tables of its choices.
func begunBy(ctx context.Context, all []choice, actionID string) (begun []begunRedrive, err error) {
	for _, c := range all {
		result, err := private.Of(c.letters).ResultOf(ctx, actionID)
		if err != nil {
			return nil, err
		}
		for _, run := range result.Runs {
			begun = append(begun, begunRedrive{c.Handler, run})
		}
	}

	return begun, nil
}

// hasFurtherRuns reports whether the action has begun runs since this submission has looked, as after a double click.
func (s *sending) hasFurtherRuns(all []choice) bool {
	begun, _ := begunBy(s.request.Context(), all, s.note.ID) // the audit log's index refuses an equal run, too

	return len(begun) > len(s.begun)
}

// plan adds the runs that one table still needs.
func (s *sending) plan(c choice) error {
	r := s.request
	c, isLeft, err := s.withoutBegun(c)
	if err != nil || !isLeft {
		return err
	}

	still, err := c.stillShown(r, letters.Sendable...)
	if err != nil {
		return err
	}
	leftOut := still.LeftOut(still.Found - still.Unchanged)
	if leftOut != "" {
		s.stay = append(s.stay, advice.Prose(leftOut))
	}
	if still.Unchanged == 0 {
		return nil
	}

	runs, stay, err := letters.InRuns(r.Context(), c.system, still.Filter, func(f dlq.Filter) (plannedRedrive, error) {
		config, err := c.plan(r, f, s.note)
		config.Remark = leftOut
		return plannedRedrive{c.Handler, config}, err
	})
	if refused, ok := errors.AsType[letters.NotSentError](err); ok && len(s.begun) > 0 { // something was sent
		s.stay = append(s.stay, advice.Of(refused.Why))
		return nil
	}
	s.planned = append(s.planned, runs...)
	s.stay = append(s.stay, stay...)

	return err
}

// withoutBegun removes the letters from a choice whose queue has a run of this action already.
func (s *sending) withoutBegun(c choice) (_ choice, isLeft bool, err error) {
	var queues []string
	hasRun := false
	for _, b := range s.begun {
		if b.table == c.table {
			hasRun = true
			queues = append(queues, b.run.Queues...)
		}
	}
	if !hasRun || c.picks == nil { // only a list has letters of several queues
		return c, !hasRun, nil
	}

	picked := c.filter
	c.filter.IDs = nil
	for l, err := range c.letters.Each(s.request.Context(), picked, dlq.OldestFirst) {
		if err != nil {
			return c, false, err
		}
		if !slices.Contains(queues, l.Queue) {
			c.filter.IDs = append(c.filter.IDs, l.ID)
		}
	}

	return c, len(c.filter.IDs) > 0, nil
}

// start sets the runs going. It returns the page of the run, or the list if there are several.
func (s *sending) start() (page string, err error) {
	for _, b := range s.begun {
		page = b.link("redrive", "id", b.run.ID)
		if b.run.Stale && !b.run.Delegated {
			if _, err := b.resumeOnce(s.request, b.run, s.note); err != nil {
				return "", err
			}
		}
	}

	if len(s.planned) > 0 {
		if page, err = beginAll(s.request, s.planned); err != nil {
			return "", err
		}
	}

	runs := len(s.begun) + len(s.planned)
	switch {
	case runs == 0 && len(s.stay) == 0:
		return "", errors.New("nothing was sent: no chosen letter waits")
	case runs == 0:
		return "", shown.Changedf("nothing was sent: %s", advice.Join(s.stay, "; "))
	case len(s.stay) > 0:
		return "", advice.Errorf("%s began, see the page Redrives, but %s", plural(runs, "redrive"), advice.Join(s.stay, "; "))
	case runs > 1:
		return "redrives", nil
	}

	return page, nil
}

// beginAll returns the page of the run, or the list if there are several.
func beginAll(r *http.Request, all []plannedRedrive) (next string, err error) {
	for i, p := range all {
		switch next, err = p.redriveWith(r, p.redrive); {
		case err != nil && i > 0:
			return "", fmt.Errorf("%s began, see the page Redrives, but %s%w", plural(i, "redrive"), p.system.Prefix(), err)
		case err != nil:
			return "", err
		case i > 0:
			next = "redrives"
		}
	}

	return next, nil
}
