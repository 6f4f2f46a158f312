package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/action"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/calls"
)

type callsSection struct {
	Database string
	Count    int64
	Calls    []ledgers.DescribedCall
	Next     int64
	Err      error
	// LettersErr says why the calls have no descriptions.
	LettersErr error
}

// calls answers: which calls may or may not have taken effect?
func (h *Handler) calls(ctx context.Context, r *http.Request) (view, error) {
	databases, after, err := h.paged(r)

	var sections []callsSection
	for _, d := range databases {
		if d.Calls != nil {
			s, err := h.uncertain(ctx, d, after)
			s.Database, s.Err = d.Name, err
			sections = append(sections, s)
		}
	}

	return view{Name: "calls", Title: "Uncertain calls", Data: sections}, err
}

func (h *Handler) uncertain(ctx context.Context, d system.Database, after int64) (s callsSection, err error) {
	if s.Count, err = d.Calls.CountUncertain(ctx); err != nil {
		return s, err
	}
	found, err := d.Calls.List(ctx, calls.Filter{State: "uncertain", After: after, Limit: pageSize + 1})
	if err != nil {
		return s, err
	}

	if len(found) > pageSize {
		found, s.Next = found[:pageSize], found[pageSize-1].ID
	}

	ctx, cancel := context.WithTimeout(ctx, patience/3) // the page is useful without the letters
	defer cancel()
	if s.Calls, s.LettersErr = ledgers.DescribeCalls(ctx, h.system.Of(d.Name), found); s.LettersErr != nil {
		for _, call := range found {
			s.Calls = append(s.Calls, ledgers.DescribedCall{Call: call})
		}
	}

	return s, nil
}

// resolve records whether the selected calls took effect, and redrives their letters. A repeat takes the steps that
// are not done.
func (h *Handler) resolve(r *http.Request, note dlq.Note, done action.Record) (string, error) {
	d, err := h.database(r)
	switch {
	case err != nil:
		return "", err
	case d.Calls == nil:
		return "", errors.New("this database has no table of calls")
	case note.Why == "":
		return "", dlq.ErrNoNote
	}

	sys := h.system.Of(d.Name)
	all, err := readResolutions(r, d.Calls, done)
	if err := cmp.Or(sys.Partial(), system.Incomplete(sys.Unread()), err); err != nil {
		return "", unchanged(err)
	}

	var tables []choice
	for _, part := range sys.Parts() {
		tables = append(tables, choice{Handler: h.in(part)})
	}
	s := &sending{request: r, note: note}
	s.begun, err = begunBy(r.Context(), tables, note.ID)
	if err != nil {
		return "", err
	}

	resolved, failure := ledgers.ResolveCalls(r.Context(), d.Calls, all, note)
	if len(resolved) == 0 || errors.Is(failure, sqldb.ErrUnconfirmed) {
		return "", failure
	}

	next, err := h.sendResolved(s, sys, resolved)
	if err != nil && s.hasFurtherRuns(tables) { // a double click has sent the letters meanwhile
		return "", sqldb.ErrRepeated
	}
	if err := errors.Join(failure, err); err != nil {
		return "", fmt.Errorf("resolved %d of %s, but %w", len(resolved), plural(len(all), "call"), err)
	}

	decidedNow := slices.ContainsFunc(resolved, func(r ledgers.Resolution) bool { return !r.Earlier })
	if next == "" && !decidedNow && len(done) == 0 {
		return "", shown.Changedf("call %d has changed since it was shown: another operator has resolved it in the "+
			"same way", resolved[0].Call.ID)
	}

	return cmp.Or(next, "calls"), nil
}

// sendResolved returns the page of the redrive, or of a discarded letter, or "" if no letter is left.
func (h *Handler) sendResolved(s *sending, sys *system.System, resolved []ledgers.Resolution) (next string, err error) {
	all, letterless, err := ledgers.RedrivesOfCalls(s.request.Context(), sys, resolved, s.note)
	for _, c := range all {
		if err == nil {
			err = s.planOfCalls(h.in(c.System), c)
		}
	}
	if err == nil && len(s.begun)+len(s.planned) > 0 {
		next, err = s.start()
	}
	if err != nil {
		return "", fmt.Errorf("their dead letters still need a redrive: %w. Reload this page to try again", err)
	}

	if len(resolved) == 1 && len(letterless) == 1 && letterless[0].Discarded != 0 {
		page := url.Values{"id": {fmt.Sprint(letterless[0].Discarded)}, "in": {letterless[0].In}}
		return sameRow("letter")(page), nil // it has the button that reopens the letter
	}

	var left []error
	for _, call := range letterless {
		if call.Discarded == 0 {
			left = append(left, fmt.Errorf("call %d had no dead letter in the database: collect the dead letters of %s on "+
				"the overview, and redrive them", call.ID, call.Consumer))
		} else {
			left = append(left, fmt.Errorf("letter %s of call %d is discarded, and was not sent: if its message should "+
				"still be processed, reopen it on its page, and redrive it", system.Ref(call.In, call.Discarded), call.ID))
		}
	}

	return next, errors.Join(left...)
}

// planOfCalls adds the runs that one table still needs for the letters of resolved calls.
func (s *sending) planOfCalls(table *Handler, redrive ledgers.CallsRedrive) error {
	ctx := s.request.Context()
	list := choice{Handler: table, filter: redrive.Config.Filter, picks: map[int64]string{}}
	c, isLeft, err := s.withoutBegun(list)
	if err != nil || !isLeft {
		return err
	}
	if len(s.begun) == 0 { // a letter that is parked after that stays parked
		if err := redrive.Reopen(ctx); err != nil {
			return err
		}
	}

	runs, stay, err := letters.InRuns(ctx, table.system, c.filter, func(f dlq.Filter) (plannedRedrive, error) {
		config := redrive.Config
		config.Filter = f
		checked, err := table.preflight(ctx, config)
		return plannedRedrive{table, config}, cmp.Or(err, checked.Refusal())
	})
	s.planned = append(s.planned, runs...)
	s.stay = append(s.stay, stay...)

	return err
}

func readResolutions(r *http.Request, ledger *calls.Ledger, done action.Record) (all []ledgers.Resolution, err error) {
	ids, err := selected(r.PostForm)
	if err != nil {
		return nil, err
	}
	decision, err := readDecision(r.PostForm)
	if err != nil {
		return nil, err
	}
	if len(ids) > 1 && len(decision.Answer) > 0 {
		return nil, fmt.Errorf("%w: select one call", ledgers.ErrSharedAnswer)
	}

	for _, id := range ids {
		found, err := ledger.List(r.Context(), calls.Filter{ID: id})
		if err != nil || len(found) == 0 {
			return nil, fmt.Errorf("call %d: %w", id, cmp.Or(err, calls.ErrNotUncertain))
		}

		decision.Call = found[0]
		decision.Shown = r.PostFormValue(fmt.Sprint("seen-", id))
		if decision.Shown == "" {
			return nil, fmt.Errorf("the form does not say how call %d was shown: load the page again", id)
		}
		decision.Earlier = slices.ContainsFunc(done, func(entry system.Action) bool {
			return entry.Action.Action == audit.ActionCallResolve && entry.Consumer == found[0].Consumer &&
				entry.Key == found[0].Key
		})
		all = append(all, decision)
	}

	return all, nil
}

func readDecision(form url.Values) (d ledgers.Resolution, err error) {
	outcome, answer := form.Get("outcome"), strings.ReplaceAll(form.Get("answer"), "\r\n", "\n")
	hasAnswer := strings.TrimSpace(answer) != ""
	switch {
	case outcome != "not-made" && outcome != "made" && outcome != "answered":
		return d, errors.New("say whether the other service carried out the calls")
	case outcome == "answered" && !hasAnswer:
		return d, errors.New("type the answer, or choose to publish none")
	case outcome != "answered" && hasAnswer:
		return d, errors.New("the answer would be ignored: remove it, or choose to publish it")
	case hasAnswer:
		if d.Answer, err = input.ParseBody([]byte(answer)); err != nil {
			return d, fmt.Errorf("the answer: %w", err)
		}
	}

	d.Made = outcome != "not-made"
	d.Metadata, err = typedHeaders(form.Get("headers"))

	return d, err
}
