package console

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// edits are the states in which a letter can be edited.
var edits = []dlq.State{dlq.Waiting, dlq.Parked, dlq.Discarded}

// editForm is what an operator can correct.
type editForm struct {
	Version string // changes with the letter
	IsText  bool   // the body can be edited
	Body    string
	Headers string   // one a line, as name=value
	Queues  []string // that it can go to
}

func (h *Handler) editForm(ctx context.Context, l *dlq.Letter) (*editForm, error) {
	f := &editForm{Version: version(l), Queues: []string{l.Queue}}
	if len(l.Message.Body) <= shownBody {
		f.Body, f.IsText = editable(l.Message.Body)
	}
	headers := lines(l)
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		f.Headers += name + "=" + headers[name] + "\n"
	}
	all, err := h.letters.Queues(ctx, nil)
	for _, s := range all {
		// Without a virtual host, a name is as the consumer registered it.
		if name, ok := strings.CutPrefix(s.Queue, wire.QueueName(l.VirtualHost, "")); name != "" && (ok || l.VirtualHost == "") {
			f.Queues = append(f.Queues, name)
		}
	}
	slices.Sort(f.Queues)
	f.Queues = slices.Compact(f.Queues)
	return f, err
}

func version(l *dlq.Letter) string { return strconv.FormatInt(l.ChangedAt.UnixMicro(), 10) }

// lines returns the headers that can be edited as text, with their masked values.
func lines(l *dlq.Letter) map[string]string {
	all := make(map[string]string)
	for name, v := range l.Message.Headers {
		switch v.(type) {
		case string, bool, int8, int16, int32, int64, uint8, uint16, uint32:
		default:
			continue
		}
		text, _ := letter.Text(v)
		if len(text) > shownText {
			continue
		}
		if line := name + text; wire.Ours(name) || wire.Broker(name) || strings.ContainsAny(line, "\r\n") || strings.Contains(name, "=") || !isText([]byte(line)) {
			continue
		}
		all[name] = secret.Text(name, text) // a line that comes back unchanged changes nothing
	}
	return all
}

// edit corrects one letter.
func (h *Handler) edit(r *http.Request, note dlq.Note) (string, error) {
	all, page, err := h.chosen(r)
	if err != nil {
		return "", err
	}
	h, f := all[0].Handler, all[0].filter
	if len(all) != 1 || len(f.IDs) != 1 {
		return "", errors.New("choose one letter")
	}
	l, err := h.letters.Get(r.Context(), f.IDs[0])
	if err != nil {
		return "", err
	}
	if r.PostFormValue("version") != version(l) {
		return "", dlq.ErrChanged
	}
	e := dlq.Edit{ChangedAt: l.ChangedAt}
	lacksConsumer := l.Consumer == "" && h.mustMove(r.Context(), l) // then naming its own queue again is a change
	if queue := r.PostFormValue("queue"); queue != l.Queue || lacksConsumer {
		e.Queue = queue
	}
	if r.PostForm.Has("body") {
		body := r.PostFormValue("body")
		if !strings.Contains(string(l.Message.Body), "\r\n") { // forms end each line with both
			body = strings.ReplaceAll(body, "\r\n", "\n")
		}
		if shown, _ := editable(l.Message.Body); body != shown {
			e.Body = []byte(body)
		}
		if broken := json.Unmarshal(e.Body, new(json.RawMessage)); e.Body != nil && broken != nil && json.Valid(escaped(l.Message.Body)) {
			return "", fmt.Errorf("nothing was changed: the new body is not valid JSON (%w). Go back to correct it, or use sekali dlq edit", broken)
		}
	}
	if r.PostForm.Has("headers") {
		if e.Headers, e.Remove, err = headerChanges(lines(l), r.PostFormValue("headers")); err != nil {
			return "", err
		}
	}
	if e.String() == "" {
		return "", errors.New("nothing was changed: the form has the same content as the letter")
	}
	_, err = h.letters.Edit(r.Context(), f, e, note)
	return page, err
}

// mustMove reports whether a letter's verdict asks for an edit of its queue.
func (h *Handler) mustMove(ctx context.Context, l *dlq.Letter) bool {
	judged, err := h.letters.Judge(ctx, l)

	return err == nil && judged[0].MoveTo != ""
}

// headerChanges compares the headers that a letter has with the lines of a form.
func headerChanges(before map[string]string, text string) (set map[string]string, remove []string, err error) {
	set = make(map[string]string)
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\r\n", "\n"), "\n") {
		if strings.TrimSpace(line) == "" {
			continue
		}
		name, value, ok := strings.Cut(line, "=")
		if !ok || strings.TrimSpace(name) == "" {
			return nil, nil, fmt.Errorf("header %q: write it as name=value", line)
		}
		if other, ok := set[name]; ok && other != value {
			return nil, nil, fmt.Errorf("header %q has two values: remove one line", name)
		}
		set[name] = value
	}
	for name, value := range before {
		switch now, kept := set[name]; {
		case !kept:
			remove = append(remove, name)
		case now == value:
			delete(set, name)
		}
	}
	slices.Sort(remove)
	return set, remove, nil
}
