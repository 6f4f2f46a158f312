package console

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
	"github.com/sekali-mq/sekali/internal/secret"
)

// pageSize is the number of rows of a list.
const pageSize = 50

type searchPage struct {
	Form      url.Values
	Mistake   string // in the form
	Letters   []ops.Judged
	Next      int64
	Truncated int
}

// States are the choices of the form.
func (searchPage) States() []dlq.State { return append(dlq.States(), "all") }

// Unfinished reports that the time was up before the page was full.
func (p searchPage) Unfinished() bool { return p.Next != 0 && len(p.Letters) < pageSize }

// Older returns the link to the next page.
func (p searchPage) Older() string { return p.link(strconv.FormatInt(p.Next, 10)) }

// Newest returns the link to the first page.
func (p searchPage) Newest() string { return p.link("") }

func (p searchPage) link(after string) string {
	form := maps.Clone(p.Form)
	form.Set("after", after)
	maps.DeleteFunc(form, func(_ string, values []string) bool { return values[0] == "" })

	return "letters?" + form.Encode()
}

// search answers: where is the letter of this customer?
func (h *Handler) search(ctx context.Context, r *http.Request) (view, error) {
	p := &searchPage{Form: r.URL.Query()}
	v := view{Name: "letters", Title: "Dead letters", Data: p}
	q, mistake := readQuery(p.Form)
	if _, refused := h.operator(r); refused != nil && mistake == nil {
		mistake = guessesSecret(q.Filter.Headers)
	}
	if mistake != nil {
		p.Mistake, v.Status = mistake.Error(), http.StatusBadRequest
		return v, nil //nolint:nilerr // the form shows it
	}

	found, err := h.letters.Search(ctx, q)
	if err != nil {
		return view{}, err
	}
	p.Next, p.Truncated = found.Next, found.Truncated

	judgements, err := h.letters.Judge(ctx, found.Letters...)
	for i, j := range judgements {
		p.Letters = append(p.Letters, ops.Judged{Letter: found.Letters[i], Judgement: j})
	}

	return v, err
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

func readQuery(form url.Values) (q dlq.Query, err error) {
	if q.Filter, err = readFilter(form); err != nil {
		return q, err
	}
	q.Text, q.Order = strings.TrimSpace(form.Get("text")), dlq.NewestFirst

	for name, at := range map[string]*time.Time{"since": &q.Since, "until": &q.Until} {
		if text := strings.TrimSpace(form.Get(name)); text != "" {
			if *at, err = ops.ParseTime(text, time.Now(), time.UTC); err != nil {
				return q, err
			}
		}
	}
	if !q.Until.IsZero() && !q.Since.Before(q.Until) {
		return q, errors.New("the period is empty: its end must be after its start")
	}

	if after := form.Get("after"); after != "" {
		if q.After, err = strconv.ParseInt(after, 10, 64); err != nil || q.After < 0 {
			return q, errors.New(`"after" is not the id of a letter: search again`)
		}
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

	if f.Headers, err = typedHeaders(form.Get("header")); err == nil && form.Has("pick") {
		f.IDs, err = selected(form)
	}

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
	headers, _, err := headerChanges(nil, strings.Join(lines, "\n"))

	return headers, err
}
