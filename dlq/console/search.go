package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
)

type searchPage struct {
	letters.Page
	listForm

	Queue  string   // of the form, without its broker
	Tables []string // to choose from, if there are several
}

// States are the choices of the form.
func (searchPage) States() []dlq.State { return append(dlq.States(), "all") }

// Unfinished reports that the page is not full, because the time was up or parts of words were left out.
func (p searchPage) Unfinished() bool { return p.Next != "" && len(p.Letters) < pageSize }

// Older returns the link to the next page.
func (p searchPage) Older() string { return p.link(p.Next) }

// search answers: where is the letter of this customer?
func (h *Handler) search(ctx context.Context, r *http.Request) (view, error) {
	p := &searchPage{listForm: listForm{Form: r.URL.Query(), route: "letters"}}
	v := view{Name: "letters", Title: "Dead letters", Data: p}
	q, mistake := readQuery(p.Form)
	if _, refused := h.operator(r); refused != nil && mistake == nil {
		mistake = guessesSecret(q.Filter.Headers)
	}
	if mistake == nil {
		q.Filter, mistake = queues.ResolveNames(ctx, h.system, q.Filter)
		p.Queue = q.Filter.Queue
	}
	if mistake == nil {
		p.Page, mistake = h.find(ctx, q, p.Form)
	}
	for _, t := range h.system.Tables() {
		if h.system.Several() {
			p.Tables = append(p.Tables, t.Name)
		}
	}
	if _, down := errors.AsType[system.Unknown](mistake); down {
		return view{}, mistake
	}
	if mistake != nil {
		p.Mistake, v.Status = mistake.Error(), http.StatusBadRequest
		return v, nil //nolint:nilerr // the page shows it
	}

	if len(p.Letters) == 0 {
		v.warn(h.unknownInLetters(ctx, q.Filter))
	}
	words := trace.WordCheck{Text: q.Text, WholeWord: p.Form.Get("whole-word") != ""}
	words.Sift(ctx, h.system, &p.Page)
	v.warn(words.Warning("tick “Whole words only”, and search again"))
	if len(p.Letters) == 0 && p.Next == "" {
		v.warn(trace.InOtherStates(ctx, h.system, q, words.WholeWord, "choose the state “all”, and search again"))
	}
	for _, u := range letters.AddPreviews(ctx, h.system, p.Letters) {
		p.Unread = system.AppendUnknown(p.Unread, u)
	}

	return h.partly(v, p.Unread)
}

// find searches all tables, the one that the form names, or the letters that were just changed.
func (h *Handler) find(ctx context.Context, q letters.Query, form url.Values) (p letters.Page, err error) {
	if !form.Has("pick") {
		system := h.system
		if table := form.Get("in"); table != "" {
			if system, err = system.In(table); err != nil {
				return p, err
			}
		}
		if p, err = letters.Search(ctx, system, q, form.Get("after")); err != nil {
			err = errors.New(`"after" is not the id of a letter: search again`)
		}
		return p, err
	}

	all, err := h.picked(ctx, form)
	for _, c := range all {
		q.Filter.IDs = c.filter.IDs
		found, _ := letters.Search(ctx, c.system, q, "") // it fails only for a position
		p.Letters, p.Unread = append(p.Letters, found.Letters...), append(p.Unread, found.Unread...)
	}

	return p, err
}

// guessesSecret refuses a search that would tell a viewer whether a guessed credential is right.
func guessesSecret(headers map[string]string) error {
	for name, value := range headers {
		if secret.Text(name, value) != value {
			return fmt.Errorf("header %q holds a secret, for which only operators can search: search for something else", name)
		}
	}

	return nil
}

func readQuery(form url.Values) (q letters.Query, err error) {
	if q.Filter, err = readFilter(form); err != nil {
		return q, err
	}
	q.Text, q.Order = strings.TrimSpace(form.Get("text")), dlq.NewestFirst

	for name, at := range map[string]*time.Time{"since": &q.Since, "until": &q.Until} {
		if text := strings.TrimSpace(form.Get(name)); text != "" {
			if *at, err = input.ParseTime(text, time.Now(), time.UTC); err != nil {
				return q, err
			}
		}
	}
	if !q.Until.IsZero() && !q.Since.Before(q.Until) {
		return q, errors.New("the period is empty: its end must be after its start")
	}

	return q, nil
}

func readFilter(form url.Values) (f dlq.Filter, err error) {
	if err := singleValues(form); err != nil {
		return f, err
	}
	f = dlq.Filter{Queue: strings.TrimSpace(form.Get("queue")), Kind: form.Get("kind"), Limit: pageSize}

	switch state := dlq.State(form.Get("state")); {
	case state == "":
		f.States = open
	case slices.Contains(dlq.States(), state):
		f.States = []dlq.State{state}
	case state != "all":
		return f, fmt.Errorf("state %q: use all, or one of %v", state, dlq.States())
	}

	f.Headers, err = typedHeaders(form.Get("header"))

	return f, err
}

// typedHeaders reads lines of name=value, and ignores the blanks around both.
func typedHeaders(text string) (map[string]string, error) {
	var lines []string
	for line := range strings.Lines(text) {
		if name, value, ok := strings.Cut(line, "="); ok {
			line = strings.TrimSpace(name) + "=" + strings.TrimSpace(value)
		}
		lines = append(lines, line)
	}

	return input.ParseHeaders(strings.Join(lines, "\n"))
}
