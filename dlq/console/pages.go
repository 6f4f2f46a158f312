package console

import (
	"cmp"
	"context"
	"net/http"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// pages by the last part of their path.
var pages = map[string]func(*Handler, context.Context, *http.Request) (view, error){
	"": (*Handler).queues, "kind": (*Handler).kind, "letter": (*Handler).letter, "redrives": (*Handler).redrives, "redrive": (*Handler).redrive,
	"actions": (*Handler).actions, "key": (*Handler).key,
	"letters": (*Handler).search, "queue": (*Handler).queue, "outbox": (*Handler).outbox, "calls": (*Handler).calls,
	"missing": (*Handler).reconcile,
	"retries": (*Handler).retries, "retry": (*Handler).retry, "timers": (*Handler).timers, "timer": (*Handler).timer,
}

const (
	shownKinds   = 50
	shownLetters = 20
	shownRuns    = 30
	shownActions = 100
	// planned is how many letters are judged to say what a redrive would do.
	planned = 500
)

// open are the states of letters that need an operator.
var open = []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}

type kindPage struct {
	dlq.Kind
	letters.Preflight

	Letters []letters.Listed
	Partly  bool // the plan is for the first letters only
	// ShownOpen and ShownSendable bind the forms that change the letters, and that redrive them.
	ShownOpen, ShownSendable string

	table string
}

// Listed is what its curve needs.
func (p kindPage) Listed() system.Kind { return system.Kind{Kind: p.Kind, In: p.table} }

// kind answers: what happens if I send them back?
func (h *Handler) kind(ctx context.Context, r *http.Request) (view, error) {
	p := kindPage{}
	f := dlq.Filter{Kind: cmp.Or(r.FormValue("id"), "?"), States: open}
	h, err := h.holding(ctx, r.FormValue("in"), f)
	if err != nil {
		return view{}, err
	}
	all, err := h.selectShown(ctx, dlq.Filter{Kind: f.Kind}, open...)
	if err != nil {
		return view{}, err
	}
	sendable, err := h.withoutParked(ctx, all)
	if err != nil {
		return view{}, err
	}
	p.ShownOpen = all.Token()
	p.ShownSendable = sendable.Token()

	kinds, err := h.letters.Kinds(ctx, dlq.Filter{Kind: f.Kind, States: open}) // with bounds, it would read every row
	if err != nil {
		return view{}, err
	}
	if len(kinds) == 0 || all.Found == 0 {
		return view{Name: "error", Title: "Nothing is left", Data: "All dead letters with this error were redriven, resolved or discarded."}, nil
	}
	p.Kind, p.table = kinds[0], h.table
	p.Count = all.Found
	f = all.Within(open...)
	f.Limit = shownLetters
	latest, err := letters.List(ctx, h.system, f)
	if err != nil {
		return view{}, err
	}
	if p.Letters, err = h.withPreviews(ctx, latest...); err != nil {
		return view{}, err
	}
	p.Partly = p.Count > planned
	p.Preflight, err = h.offeredPlan(ctx, sendable.Filter)
	return view{Name: "kind", In: h.table, Title: "Dead letters of " + p.Queue, Data: p}, err
}

// withoutParked returns the letters of a kind that a redrive takes. It reads them again only if some are parked.
func (h *Handler) withoutParked(ctx context.Context, all letters.Choice) (letters.Choice, error) {
	parked, err := h.letters.Count(ctx, dlq.Filter{Kind: all.Filter.Kind, States: []dlq.State{dlq.Parked}})
	if err != nil || parked == 0 {
		return all, err
	}

	return h.selectShown(ctx, all.Filter, letters.Sendable...)
}

// withPreviews adds the previews to letters of the handler's table.
func (h *Handler) withPreviews(ctx context.Context, all ...letters.Judged) (list []letters.Listed, err error) {
	for _, l := range all {
		list = append(list, letters.Listed{Judged: l, In: h.table})
	}
	unread := letters.AddPreviews(ctx, h.system, list)

	return list, system.Incomplete(unread)
}

type queuePage struct {
	letters.Preflight

	Queue  string
	Count  int64
	Shown  string // binds the form
	Partly bool   // the plan is for the first letters only
}

// queue answers: what happens if I send all dead letters of a queue back?
func (h *Handler) queue(ctx context.Context, r *http.Request) (_ view, err error) {
	p := queuePage{Queue: r.FormValue("name")}
	if p.Queue == "" {
		return view{Name: "error", Status: http.StatusBadRequest, Title: "Which queue?", Data: "This link names no queue. Choose one on the overview."}, nil
	}

	f := dlq.Filter{Queue: p.Queue, States: []dlq.State{dlq.Waiting, dlq.Sending}}
	if h, err = h.holding(ctx, r.FormValue("in"), f); err != nil {
		return view{}, err
	}
	all, err := h.selectShown(ctx, f)
	if err != nil {
		return view{}, err
	}
	p.Count = all.Found
	p.Shown = all.Token()
	p.Partly = p.Count > planned
	p.Preflight, err = h.offeredPlan(ctx, all.Filter)

	return view{Name: "queue", In: h.table, Title: "Dead letters of " + p.Queue, Data: p}, err
}

// stopped returns the state of a consumer that does not run, and nil if it runs.
func (h *Handler) stopped(ctx context.Context, consumer string) (*dlq.Status, error) {
	all, err := private.Of(h.letters).Queues(ctx, nil)
	for _, s := range all {
		if s.Consumer == consumer && s.State != dlq.Runs {
			return &s, err
		}
	}
	return nil, err
}

func (h *Handler) redrives(ctx context.Context, r *http.Request) (view, error) {
	page, err := h.system.RunsAfter(ctx, r.FormValue("after"), shownRuns)
	if err != nil {
		return noSuchPage, nil //nolint:nilerr // the page says it
	}

	return h.partly(view{Name: "redrives", Title: "Redrives", Data: page}, page.Unread)
}

// noSuchPage answers a link whose position in a list is damaged.
var noSuchPage = view{
	Name: "error", Status: http.StatusBadRequest, Title: "Which page?",
	Data: "This link names no position in the list. Open the list again, and follow its links.",
}

func (h *Handler) redrive(ctx context.Context, r *http.Request) (view, error) {
	h, err := h.ofRun(ctx, r)
	if err != nil {
		return view{}, err
	}
	p, err := h.progress(ctx, r.FormValue("id"))
	if err != nil {
		return view{}, err
	}
	refresh := p.State == dlq.Running && !p.Abandoned() && r.FormValue("refresh") != "off"

	return view{Name: "redrive", In: h.table, Title: "Redrive", Data: p, Refresh: refresh}, nil
}

func (h *Handler) actions(ctx context.Context, r *http.Request) (view, error) {
	page, err := h.system.ActionsAfter(ctx, r.FormValue("after"), shownActions)
	if err != nil {
		return noSuchPage, nil //nolint:nilerr // the page says it
	}

	return h.partly(view{Name: "actions", Title: "Audit log", Data: page}, page.Unread)
}
