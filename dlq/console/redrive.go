package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/action"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// plan checks the redrive of a form. Where an inbox can prove the result, it begins with ten letters.
func (h *Handler) plan(r *http.Request, f dlq.Filter, note dlq.Note) (dlq.RedriveConfig, error) {
	option := r.PostFormValue("option")
	c := dlq.RedriveConfig{
		Filter: f, Note: note, Ramp: true, DeadLetters: h.config.DeadLetters,
		AsNew: option == "as-new", AcceptUnknown: option == "accept-unknown", TrustKey: option == "trust-key",
	}
	if len(f.IDs) != 1 || r.PostForm.Has("pick") {
		offered, err := h.offeredPlan(r.Context(), f)
		if err == nil && offered.WithoutSekali() {
			c.Ramp = false
			err = checkWithoutSekali(r, offered)
		}
		if err != nil {
			return c, err
		}
	}
	if r.PostFormValue("try") != "" {
		c.Filter.Limit = 10
		if c.Ramp {
			c.Filter.Verdicts = []dlq.Verdict{dlq.New} // letters that would stay prove nothing
		}
	}
	if len(f.IDs) == 1 {
		l, err := private.Of(h.letters).Peek(r.Context(), f.IDs[0], 0)
		if err != nil {
			return c, err
		}
		js, err := h.letters.Judge(r.Context(), l)
		if err != nil {
			return c, err
		}
		c.Ramp = js[0].Inbox != "" && l.Consumer != ""
	}
	if c.AsNew {
		if err := (letters.Choice{System: h.system, Filter: f}).CheckAsNew(r.Context()); err != nil {
			return c, err
		}
		if r.PostFormValue("anyway") == "" {
			return c, errors.New("nothing was sent: as a new message, this event may be processed a second time. " +
				"To allow that, tick the box")
		}
		c.Filter.Verdicts = []dlq.Verdict{dlq.Conflict} // no page offers it for another verdict
	}
	checked, err := h.preflight(r.Context(), c)
	if err := cmp.Or(err, checked.Refusal()); err != nil {
		return c, err
	}
	if checked.Repeats != "" && r.PostFormValue("anyway") == "" {
		return c, fmt.Errorf("nothing was sent: %s. To send it anyway, confirm that it may be processed a second time", checked.Repeats)
	}
	if r.PostForm.Has("pick") && checked.Plan.Looked < int64(len(f.IDs)) {
		return c, fmt.Errorf("nothing was sent: only %d of the %s can be redriven here. Select waiting letters of this "+
			"virtual host, and reopen parked ones first", checked.Plan.Looked, plural(len(f.IDs), "selected letter"))
	}

	if c.Filter.Limit == 0 {
		c.Planned = checked.Plan.Looked
	}
	if checked.Plan.Looked < planned { // otherwise the plan is only for the first letters
		return letters.AsPlanned(c, checked.Plan)
	}

	return c, nil
}

// offeredPlan checks the redrive that a page offers for many letters. That is a ramp, except for a consumer without
// Sekali, whose results no claim shows.
func (h *Handler) offeredPlan(ctx context.Context, f dlq.Filter) (letters.Preflight, error) {
	ramp, err := h.preflight(ctx, dlq.RedriveConfig{Filter: f, Ramp: true})
	if err != nil || ramp.Plan.Sent > 0 || ramp.Plan.Stayed[dlq.Unknown] == 0 || len(ramp.Plan.Moves) > 0 {
		return ramp, err
	}

	unproven, err := h.preflight(ctx, dlq.RedriveConfig{Filter: f, AcceptUnknown: true})
	if err != nil || unproven.WithoutSekali() {
		return unproven, err
	}

	return ramp, nil
}

// checkWithoutSekali refuses a redrive to a consumer without Sekali whose risks the operator has not seen.
func checkWithoutSekali(r *http.Request, offered letters.Preflight) error {
	if r.PostFormValue("option") != "accept-unknown" {
		return errors.New("nothing was sent: no consumer of this queue is registered, so these letters may have been " +
			"processed. Confirm that you have checked that")
	}
	if r.PostForm.Has("pick") && len(offered.KeyChanges) > 0 { // the list shows no plan
		return fmt.Errorf("nothing was sent: %s. To send them anyway, open each letter, or redrive their whole queue",
			offered.KeyChanges[0])
	}

	return nil
}

func (h *Handler) redriveWith(r *http.Request, c dlq.RedriveConfig) (string, error) {
	pub, err := h.publisher(r.Context(), c.Filter)
	if err != nil {
		return "", err
	}
	return h.begin(r, pub, func(ctx context.Context, progress func(dlq.Run)) (dlq.Run, error) {
		c.Progress = progress
		return h.letters.Redrive(ctx, pub, c)
	})
}

// resume continues a run from the pause that the page has shown.
func (h *Handler) resume(r *http.Request, note dlq.Note, _ action.Record) (string, error) {
	if note.Why == "" {
		return "", dlq.ErrNoNote
	}
	note.Version = r.PostFormValue("shown")
	h, err := h.ofRun(r.Context(), r)
	if err == nil {
		err = h.system.Partial()
	}
	if err != nil {
		return "", fmt.Errorf("%w, and redrive %s was not resumed", unchanged(err), r.PostFormValue("id"))
	}

	run, err := h.letters.Run(r.Context(), r.PostFormValue("id"))
	if err != nil {
		return "", err
	}

	return h.resumeOnce(r, run, note)
}

// resumeOnce resumes a run. If the action has begun or resumed it before, that happens only if its process has died.
func (h *Handler) resumeOnce(r *http.Request, run dlq.Run, note dlq.Note) (string, error) {
	pub, err := h.publisherOfRun(r.Context(), run)
	if err != nil {
		return "", err
	}
	page, err := h.begin(r, pub, func(ctx context.Context, progress func(dlq.Run)) (dlq.Run, error) {
		c := dlq.ResumeConfig{Note: note, DeadLetters: h.config.DeadLetters, Progress: progress}
		return h.letters.Resume(ctx, pub, run.ID, c)
	})

	if errors.Is(err, sqldb.ErrRepeated) || errors.Is(err, dlq.ErrBusy) {
		own, _ := private.Of(h.letters).ResultOf(r.Context(), note.ID) // without it, the refusal stands
		if slices.ContainsFunc(own.Runs, func(o dlq.Run) bool { return o.ID == run.ID }) {
			return h.link("redrive", "id", run.ID), nil
		}
	}

	return page, err
}

// begin starts a redrive, which continues after the request. It returns the page of the run.
func (h *Handler) begin(r *http.Request, pub broker.Publisher,
	redrive func(ctx context.Context, progress func(dlq.Run)) (dlq.Run, error),
) (string, error) {
	if pub == nil {
		return "", errors.New("this console cannot redrive, because its service has not given it a publisher: use sekali dlq redrive")
	}
	if service, ok := pub.(port.Service); ok && !letters.ServiceSends(service.Broker) {
		return "", errors.New("this console cannot send to RabbitMQ: start sekali console with --amqp URL")
	}
	type begun struct {
		id  string
		err error
	}
	first := make(chan begun, 1)
	say := func(b begun) {
		select {
		case first <- b:
		default: // the request has its answer
		}
	}
	err := h.start(func() {
		run, err := redrive(h.ctx, func(run dlq.Run) { say(begun{id: run.ID}) })
		say(begun{run.ID, err})
		if err != nil && run.ID != "" && !errors.Is(err, dlq.ErrPaused) { // without a run, the page shows the error
			h.config.Logger.Warn("a redrive of the web console has ended with an error", "run", run.ID, "err", err)
		}
	})
	if err != nil {
		return "", err
	}
	select {
	case b := <-first:
		if b.id != "" {
			return h.link("redrive", "id", b.id), nil
		}
		return "", b.err
	case <-r.Context().Done():
		return "", r.Context().Err()
	}
}

// start runs f, for which Close waits.
func (h *Handler) start(f func()) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.ctx.Err() != nil {
		return errors.New("this console is shutting down: try again after its restart")
	}
	h.runs.Go(f)
	return nil
}

func (h *Handler) cancelRun(r *http.Request, note dlq.Note) (string, error) {
	h, err := h.ofRun(r.Context(), r)
	if err != nil {
		return "", fmt.Errorf("%w, and redrive %s was not cancelled", unchanged(err), r.PostFormValue("id"))
	}
	note.Version = r.PostFormValue("shown")
	id := r.PostFormValue("id")
	_, err = h.letters.Cancel(r.Context(), id, note)

	return h.link("redrive", "id", id), err
}
