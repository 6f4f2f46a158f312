package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/letters"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware"
)

// send begins the runs of a selection, if each of its tables has one that passes its checks.
func (h *Handler) send(r *http.Request, note dlq.Note) (string, error) {
	all, _, err := h.chosen(r)
	switch {
	case err != nil:
		return "", err
	case note.Why == "":
		return "", dlq.ErrNoNote
	case len(all) > 1 && r.PostFormValue("option") != "": // two tables can have copies of one message
		return "", errors.New("nothing was sent: to override a verdict, select the letters of one database at a time")
	}

	var runs []plannedRedrive
	var stay []advice.Text
	for _, c := range all {
		some, others, err := letters.InRuns(r.Context(), c.system, c.filter, func(f dlq.Filter) (plannedRedrive, error) {
			config, err := c.plan(r, f, note)
			return plannedRedrive{c.Handler, config}, err
		})
		if err != nil {
			return "", fmt.Errorf("%s%w", c.system.Prefix(), err)
		}
		runs = append(runs, some...)
		stay = append(stay, others...)
	}

	next, err := beginAll(r, runs)
	if err == nil && len(stay) > 0 {
		return "", fmt.Errorf("%s began, see the page Redrives, but %s", plural(len(runs), "redrive"), advice.Join(stay, "; "))
	}

	return next, err
}

// plannedRedrive has passed its checks.
type plannedRedrive struct {
	*Handler

	redrive dlq.RedriveConfig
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
		l, err := h.letters.Peek(r.Context(), f.IDs[0], 0)
		if err != nil {
			return c, err
		}
		// An exception overrides the verdict, so it holds only for the letter that the operator saw.
		if option != "" && r.PostForm.Has("seen") && r.PostFormValue("seen") != version(l) {
			return c, fmt.Errorf("nothing was sent: letter %d has changed since the page was loaded: load it again", l.ID)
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
	}
	checked, err := h.preflight(r.Context(), c)
	if err := cmp.Or(err, checked.Refusal()); err != nil {
		return c, err
	}
	if checked.Repeats != "" && r.PostFormValue("anyway") == "" {
		return c, fmt.Errorf("nothing was sent: %s. Load the letter again, or go back and confirm that it may be processed a second time", checked.Repeats)
	}
	if r.PostForm.Has("pick") && checked.Plan.Looked < int64(len(f.IDs)) {
		return c, fmt.Errorf("nothing was sent: only %d of the %s can be redriven here. Select waiting letters of this "+
			"virtual host, and reopen parked ones first", checked.Plan.Looked, plural(len(f.IDs), "selected letter"))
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
			"processed. Go back, and confirm that you have checked that")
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

func (h *Handler) resume(r *http.Request, note dlq.Note) (string, error) {
	if note.Why == "" {
		return "", dlq.ErrNoNote
	}
	h, err := h.ofRun(r.Context(), r)
	if err == nil {
		err = h.system.Partial()
	}
	if err != nil {
		return "", fmt.Errorf("%w, and redrive %s was not resumed", unchanged(err), r.PostFormValue("id"))
	}

	id := r.PostFormValue("id")
	run, err := h.letters.Run(r.Context(), id)
	if err != nil {
		return "", err
	}
	pub, err := h.publisherOfRun(r.Context(), run)
	if err != nil {
		return "", err
	}
	return h.begin(r, pub, func(ctx context.Context, progress func(dlq.Run)) (dlq.Run, error) {
		return h.letters.Resume(ctx, pub, id, dlq.ResumeConfig{Note: note, DeadLetters: h.config.DeadLetters, Progress: progress})
	})
}

// begin starts a redrive, which continues after the request. It returns the page of the run.
func (h *Handler) begin(r *http.Request, pub middleware.Confirmed,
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
		if err != nil && !errors.Is(err, dlq.ErrPaused) && !errors.Is(err, dlq.ErrBusy) {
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
	run, err := h.letters.Cancel(r.Context(), r.PostFormValue("id"), note)
	return h.link("redrive", "id", run.ID), err
}
