package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/port"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// changes by the last part of the path that a form is sent to. They return the next page.
var changes = map[string]func(*Handler, *http.Request, dlq.Note) (next string, err error){
	"send": (*Handler).send, "resume": (*Handler).resume, "cancel": (*Handler).cancelRun,
	"consumer": (*Handler).changeConsumer, "set": (*Handler).setState, "edit": (*Handler).edit, "collect": (*Handler).collect,
	"refused": (*Handler).changeRefused, "resolve": (*Handler).resolve, "release": (*Handler).releaseGroup,
	"replay":      (*Handler).replay,
	"release-all": (*Handler).releaseGroups,
}

// change makes a change if the request is authorized and says why.
func (h *Handler) change(w http.ResponseWriter, r *http.Request, change func(*Handler, *http.Request, dlq.Note) (string, error)) {
	who, err := h.operator(r)
	if err != nil {
		h.fail(w, r, http.StatusForbidden, fmt.Errorf("nothing was changed: %w", err))
		return
	}
	if err := h.system.Partial(); err != nil && !slices.Contains(withoutVerdicts, path.Base(r.URL.Path)) {
		h.fail(w, r, http.StatusServiceUnavailable, fmt.Errorf("nothing was changed: %w", err))
		return
	}
	r.Body = http.MaxBytesReader(w, r.Body, maxForm)
	if err := parseForm(r); err != nil {
		h.fail(w, r, http.StatusBadRequest, err)
		return
	}
	next, err := change(h, r, dlq.Note{Who: who, Why: strings.TrimSpace(r.PostFormValue("why"))})
	if err != nil {
		h.fail(w, r, http.StatusConflict, err)
		return
	}
	w.Header().Set("Location", next) // http.Redirect would need to know the path of the page
	w.WriteHeader(http.StatusSeeOther)
}

// chosen returns the letters that a form is about: one, the selected ones, or those of a kind or a queue.
func chosen(r *http.Request) (f dlq.Filter, page string, err error) {
	if kind := r.PostFormValue("kind"); kind != "" {
		return dlq.Filter{Kind: kind}, "kind?id=" + url.QueryEscape(kind), nil
	}
	if queue := r.PostFormValue("died-in"); queue != "" {
		return dlq.Filter{Queue: queue}, "queue?name=" + url.QueryEscape(queue), nil
	}
	if !r.PostForm.Has("id") {
		f.IDs, err = selected(r.PostForm)
		return f, "letters?" + url.Values{"pick": r.PostForm["pick"], "state": {"all"}}.Encode(), err
	}

	id, err := strconv.ParseInt(r.PostFormValue("id"), 10, 64)
	return dlq.Filter{IDs: []int64{id}}, "letter?id=" + strconv.FormatInt(id, 10), err
}

// send begins a redrive. Where an inbox can prove the result, it begins with ten letters.
func (h *Handler) send(r *http.Request, note dlq.Note) (string, error) {
	f, _, err := chosen(r)
	if err != nil {
		return "", err
	}
	if note.Why == "" {
		return "", dlq.ErrNoNote
	}
	option := r.PostFormValue("option")
	c := dlq.RedriveConfig{
		Filter: f, Note: note, Ramp: true, DeadLetters: h.config.DeadLetters,
		AsNew: option == "as-new", AcceptUnknown: option == "accept-unknown", TrustKey: option == "trust-key",
	}
	if r.PostFormValue("try") != "" {
		c.Filter.Limit, c.Filter.Verdicts = 10, []dlq.Verdict{dlq.New} // letters that would stay prove nothing
	}
	if len(f.IDs) == 1 {
		l, err := h.letters.Peek(r.Context(), f.IDs[0], 0)
		if err != nil {
			return "", err
		}
		// An exception overrides the verdict, so it holds only for the letter that the operator saw.
		if option != "" && r.PostForm.Has("seen") && r.PostFormValue("seen") != version(l) {
			return "", fmt.Errorf("nothing was sent: letter %d has changed since the page was loaded: load it again", l.ID)
		}

		js, err := h.letters.Judge(r.Context(), l)
		if err != nil {
			return "", err
		}
		c.Ramp = js[0].Inbox != "" && l.Consumer != ""
	}
	checked, err := h.preflight(r.Context(), c)
	if err := cmp.Or(err, checked.Refusal()); err != nil {
		return "", err
	}
	if r.PostForm.Has("pick") && checked.Plan.Looked < int64(len(f.IDs)) {
		return "", fmt.Errorf("nothing was sent: only %d of the %s can be redriven here. Select waiting letters of this "+
			"virtual host, and reopen parked ones first", checked.Plan.Looked, plural(len(f.IDs), "selected letter"))
	}

	return h.redriveWith(r, c)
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
	id := r.PostFormValue("id")
	run, err := h.letters.Run(r.Context(), id)
	if err != nil {
		return "", err
	}
	pub := h.publisherOn(run.Broker)
	return h.begin(r, pub, func(ctx context.Context, progress func(dlq.Run)) (dlq.Run, error) {
		return h.letters.Resume(ctx, pub, id, dlq.ResumeConfig{Note: note, DeadLetters: h.config.DeadLetters, Progress: progress})
	})
}

// begin starts a redrive, which continues after the request. It returns the page of the run.
func (h *Handler) begin(r *http.Request, pub middleware.Confirmed,
	redrive func(ctx context.Context, progress func(dlq.Run)) (dlq.Run, error),
) (string, error) {
	if pub == nil {
		return "", errors.New("this page cannot send: its service has not given it a publisher")
	}
	if service, ok := pub.(port.Service); ok && service.Broker == "" {
		return "", errors.New("this page cannot send to RabbitMQ: start it with --amqp URL")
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
			h.config.Logger.Warn("a redrive that was begun on the operators' page ended", "run", run.ID, "err", err)
		}
	})
	if err != nil {
		return "", err
	}
	select {
	case b := <-first:
		if b.id != "" {
			return "redrive?id=" + url.QueryEscape(b.id), nil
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
		return errors.New("this process is stopping: try again")
	}
	h.runs.Go(f)
	return nil
}

func (h *Handler) cancelRun(r *http.Request, note dlq.Note) (string, error) {
	run, err := h.letters.Cancel(r.Context(), r.PostFormValue("id"), note)
	return "redrive?id=" + url.QueryEscape(run.ID), err
}

// changeConsumer pauses or resumes a consumer.
func (h *Handler) changeConsumer(r *http.Request, note dlq.Note) (string, error) {
	box := h.letters.Inbox(r.PostFormValue("inbox"))
	if box == nil {
		return "", errors.New("there is no such inbox")
	}
	pause := r.PostFormValue("do") == "pause"
	if !pause && r.PostFormValue("do") != "resume" {
		return "", errors.New("a consumer can be paused or resumed")
	}
	_, err := box.Change(r.Context(), r.PostFormValue("consumer"), inbox.Change{Paused: &pause}, note)
	return "./", err
}

// setState parks, discards or reopens letters.
func (h *Handler) setState(r *http.Request, note dlq.Note) (string, error) {
	f, page, err := chosen(r)
	if err != nil {
		return "", err
	}
	change := map[string]func(*dlq.Letters, context.Context, dlq.Filter, dlq.Note) (int64, error){
		"park": (*dlq.Letters).Park, "discard": (*dlq.Letters).Discard, "reopen": (*dlq.Letters).Reopen,
	}[r.PostFormValue("do")]
	if change == nil {
		return "", errors.New("letters can be parked, discarded or reopened")
	}
	if f.Queue != "" {
		return "", errors.New("a whole queue can only be sent: select letters, or choose a kind")
	}
	f.UpTo, _ = strconv.ParseInt(r.PostFormValue("upto"), 10, 64) // the page did not show later ones
	changed, err := change(h.letters, r.Context(), f, note)
	if err == nil && r.PostForm.Has("pick") && changed < int64(len(f.IDs)) {
		err = fmt.Errorf("changed %d of %s: the state of the others does not allow it", changed, plural(len(f.IDs), "letter"))
	}
	return page, err
}
