package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/letters"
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
	Queues  []string // that it can go to, besides its own
}

func (h *Handler) editForm(ctx context.Context, l *dlq.Letter) (*editForm, error) {
	f := &editForm{Version: version(l)}
	f.Headers = letters.HeaderLines(l.Message)
	f.IsText = len(l.Message.Body) <= shownBody && input.FitsField(l.Message.Body)
	if f.IsText {
		f.Body = string(l.Message.Body)
	}

	all, err := private.Of(h.letters).Queues(ctx, nil)
	for _, s := range all {
		name := s.Queue // as the consumer registered it, unless the letter is of the same host
		id := wire.ParseQueueID(s.Queue)
		if id.Host == l.VirtualHost {
			name = id.Name
		}
		returnsUnchanged := !strings.ContainsAny(name, "\r\n") && input.FitsField([]byte(name))
		if name != "" && name != l.Queue && returnsUnchanged && (id.Host == l.VirtualHost || l.VirtualHost == "" || l.VirtualHost == "/") {
			f.Queues = append(f.Queues, name)
		}
	}
	slices.Sort(f.Queues)
	f.Queues = slices.Compact(f.Queues)
	return f, err
}

func version(l *dlq.Letter) string { return strconv.FormatInt(l.ChangedAt.UnixMicro(), 10) }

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
	e, err := h.readEdit(r, l)
	if err != nil {
		return "", fmt.Errorf("nothing was changed: %w", err)
	}

	changed, err := h.letters.Edit(r.Context(), f, e, note)
	if err == nil && changed == 0 {
		err = fmt.Errorf("nothing was changed: letter %d has this content already, or cannot be edited in its state", l.ID)
	}

	return page, err
}

// readEdit returns the difference between a letter and the form that has come back.
func (h *Handler) readEdit(r *http.Request, l *dlq.Letter) (e dlq.Edit, err error) {
	e.ChangedAt = l.ChangedAt

	switch queue := r.PostFormValue("queue"); {
	case queue != "" && !input.Untouched(l.Queue, queue):
		e.Queue = queue
	case l.Consumer == "" && h.mustMove(r.Context(), l): // naming its own queue again gives it a consumer
		e.Queue = l.Queue
	}

	if r.PostForm.Has("body") {
		if e.Body, err = letters.EditedBody(l.Message, r.PostFormValue("body")); err != nil {
			return e, err
		}
	}
	if e.Body != nil {
		if broken := letters.BreaksJSON(l.Message.Body, e.Body); broken != nil {
			return e, fmt.Errorf("the new body is not valid JSON (%w). Correct it, or use sekali dlq edit", broken)
		}
	}

	if r.PostForm.Has("headers") {
		if e.Headers, e.Remove, err = letters.EditedHeaders(l.Message, r.PostFormValue("headers")); err != nil {
			return e, err
		}
	}
	if e.String() == "" {
		return e, errors.New("the form has the same content as the letter")
	}

	return e, nil
}

// mustMove reports whether a letter's verdict asks for an edit of its queue.
func (h *Handler) mustMove(ctx context.Context, l *dlq.Letter) bool {
	judged, err := h.letters.Judge(ctx, l)

	return err == nil && judged[0].MoveTo != ""
}
