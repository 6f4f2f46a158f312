package console

import (
	"context"
	"net/http"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
)

// timers answers: which messages are scheduled, and for when?
func (h *Handler) timers(ctx context.Context, r *http.Request) (view, error) {
	form := r.URL.Query()
	query := waiting.TimerQuery{Name: typed(form, "name"), Topic: typed(form, "topic")}
	read := func(q waiting.Query) (waiting.Page[waiting.Timer], error) {
		query.Query = q
		return waiting.ListTimers(ctx, h.system, query)
	}

	v := listWaiting(form, "timers", "Timers", read)
	if foundNothing[waiting.Timer](v) {
		v.warn(names.EmptyTimers(ctx, h.system, query, names.Field)...)
	}

	return v, nil
}

type timerPage struct {
	waiting.Timer
	waitingMessage
}

// timer shows one timer with its message.
func (h *Handler) timer(ctx context.Context, r *http.Request) (view, error) {
	ref, err := parseRef(r.FormValue("id"))
	if err != nil {
		return notOpened(r, err)
	}
	found, err := waiting.OpenTimer(ctx, h.system, ref, h.waitingDetail(r))
	if err != nil {
		return notOpened(r, err)
	}

	p := timerPage{found, newWaitingMessage(found.Message, "", advice.TimersShow)}

	return view{Name: "timer", Title: "Timer " + found.Ref.String(), Data: p}, nil
}

// runTimer makes one timer due.
func (h *Handler) runTimer(r *http.Request, note dlq.Note) (string, error) {
	return "timers", changeWaiting(h, r, note, waiting.RunTimer)
}

// cancelTimer deletes one timer.
func (h *Handler) cancelTimer(r *http.Request, note dlq.Note) (string, error) {
	return "timers", changeWaiting(h, r, note, waiting.CancelTimer)
}
