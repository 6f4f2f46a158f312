package console

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// waitingList is a page of the retries or the timers.
type waitingList[T any] struct {
	waiting.Page[T]
	listForm

	// Unlisted are the consumers whose retries wait in RabbitMQ, where the search cannot find them.
	Unlisted []string
}

// Later returns the link to the next page.
func (p *waitingList[T]) Later() string { return p.link(p.Next) }

// Filtered reports whether the list has a condition.
func (p *waitingList[T]) Filtered() bool { return p.First() != p.route+"?" }

// listWaiting shows the page that read finds for a search form.
func listWaiting[T any](
	form url.Values, name, title string, read func(waiting.Query) (waiting.Page[T], error), unlisted ...string,
) view {
	p := &waitingList[T]{Unlisted: unlisted}
	p.listForm = listForm{Form: form, route: name}

	mistake := singleValues(form)
	if mistake == nil {
		q := waiting.Query{Key: typed(form, "key"), Text: typed(form, "text"), After: form.Get("after"), Limit: pageSize}
		p.Page, mistake = read(q)
	}

	v := view{Name: name, Title: title, Data: p, Unreachable: p.Unread}
	if mistake != nil {
		p.Mistake = mistake.Error() + ": search again"
		v.Status = http.StatusBadRequest
	}

	return v
}

func typed(form url.Values, field string) string { return strings.TrimSpace(form.Get(field)) }

// waitingMessage is what the pages of a retry and of a timer share.
type waitingMessage struct {
	// Headers lack Sekali's own, whose facts the page shows.
	Headers map[string]string
	// Masked reports that a header or the error has a mask in place of a secret.
	Masked bool
	// BodyCommand prints the whole body.
	BodyCommand string
}

func newWaitingMessage(m waiting.Message, errorText string, show advice.Command) waitingMessage {
	w := waitingMessage{Headers: maps.Clone(m.Metadata), Masked: strings.Contains(errorText, secret.Masked)}
	w.BodyCommand = show.ID(m.Ref.String()).Flags("--body").String()
	maps.DeleteFunc(w.Headers, func(name, _ string) bool { return wire.Ours(name) })
	for _, value := range w.Headers {
		w.Masked = w.Masked || strings.Contains(value, secret.Masked)
	}

	return w
}

// waitingDetail says how much of a message this request may see.
func (h *Handler) waitingDetail(r *http.Request) waiting.Detail {
	return waiting.Detail{BodyBytes: shownBody + 1, ShowSecrets: h.showsSecrets(r)}
}

var errNoRef = system.Refusef(`field "id" is not the ID of a retry or timer: open the message from its list`)

func parseRef(text string) (waiting.Ref, error) {
	ref, ok := waiting.ParseRef(text)
	if !ok {
		return ref, errNoRef
	}

	return ref, nil
}

// gonePage says why a retry or a timer cannot be opened or changed.
type gonePage struct {
	Why string
	// List is the route of its list. Key is the key of its message, if the request has it.
	List, Key string
}

// notOpened returns the page for a link that names nothing, or else the error of the database.
func notOpened(r *http.Request, err error) (view, error) {
	if !isRefusal(err) {
		return view{}, err
	}

	return gone(r, err), nil
}

// gone returns the page for a link or a button whose retry or timer was not found.
func gone(r *http.Request, err error) view {
	p := gonePage{Why: err.Error(), List: "timers", Key: r.FormValue("key")}
	if strings.HasPrefix(route(r), "retry") {
		p.List = "retries"
	}

	title := failureTitles[http.StatusNotFound]
	if errors.Is(err, waiting.ErrGone) {
		title = "This message no longer waits"
	}

	return view{Name: "gone", Status: http.StatusNotFound, Title: title, Data: p}
}

func isRefusal(err error) bool {
	_, refused := errors.AsType[system.RefusalError](err)
	return refused
}

// changeWaiting applies a rule to the retry or timer of a form.
func changeWaiting[T any](
	h *Handler, r *http.Request, note dlq.Note,
	rule func(context.Context, *system.System, waiting.Ref, dlq.Note) (waiting.Result[T], error),
) error {
	ref, err := parseRef(r.PostFormValue("id"))
	if err != nil {
		return unchanged(err)
	}
	if note.Why == "" {
		return dlq.ErrNoNote
	}

	note.Version = r.PostFormValue("seen")
	res, err := rule(r.Context(), h.system, ref, note)
	_, unavailable := errors.AsType[system.Unknown](err)
	switch {
	case isRefusal(err), unavailable:
		return unchanged(err)
	case err != nil:
		return err
	case !res.Changed:
		return unchanged(fmt.Errorf("message %s is due or running already, and needs no action", ref))
	}

	return nil
}
