package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// in returns a copy of the handler for one table of dead letters. Only such a copy has letters. In a system with
// several tables, links and forms name theirs in the parameter "in".
func (h *Handler) in(part *system.System) *Handler {
	one := *h
	one.system, one.letters, one.table = part, part.Letters, part.Label(part.Name)

	return &one
}

// link adds the handler's table to the link of a page.
func (h *Handler) link(page, name, value string) string {
	link := page + "?" + name + "=" + url.QueryEscape(value)
	if h.table != "" {
		link += "&in=" + url.QueryEscape(h.table)
	}

	return link
}

// ofLetter returns the handler of the table that has a letter. The name of the table can be empty.
func (h *Handler) ofLetter(ctx context.Context, table string, id int64) (*Handler, error) {
	part, err := h.system.FindLetter(ctx, table, id)
	if errors.Is(err, system.ErrAmbiguous) {
		return h.holding(ctx, "", dlq.Filter{IDs: []int64{id}})
	}
	if err != nil {
		return nil, err
	}

	return h.in(part), nil
}

// ofRun returns the handler of the table that has the run of a request.
func (h *Handler) ofRun(ctx context.Context, r *http.Request) (*Handler, error) {
	part, err := h.system.In(r.FormValue("in"))
	if r.FormValue("in") == "" {
		part, err = h.system.FindRun(ctx, r.FormValue("id"))
	}
	if err != nil {
		return nil, err
	}

	return h.in(part), nil
}

// holding returns the handler of the named table, or else of the only one that has letters of f. If none has any, the
// first one stands for all.
func (h *Handler) holding(ctx context.Context, table string, f dlq.Filter) (*Handler, error) {
	if table != "" || !h.system.Several() {
		part, err := h.system.In(table)
		if err != nil {
			return nil, err
		}
		return h.in(part), nil
	}

	parts, unread := h.system.Parts(), h.system.Unread()
	var found []*system.System
	var names severalTablesError
	for _, part := range parts {
		n, failed := part.Count(ctx, f)
		if unread = append(unread, failed...); n > 0 {
			found, names = append(found, part), append(names, part.Name)
		}
	}

	switch {
	case len(unread) > 0 && len(found) == 0:
		return nil, unread[0]
	case len(unread) > 0, len(found) > 1:
		return nil, names
	case len(parts) == 0:
		return nil, dlq.ErrNoLetter
	case len(found) == 0:
		unnamed := h.in(parts[0])
		unnamed.table = ""
		return unnamed, nil
	}

	return h.in(found[0]), nil
}

// severalTablesError lists the tables that a request without "in" may mean.
type severalTablesError []string

func (e severalTablesError) Error() string {
	return "this can mean the dead letters of several databases: choose one, such as in=" + strings.Join(e, " or in=")
}

// ask returns the page on which a person chooses among them.
func (e severalTablesError) ask(r *http.Request) view {
	links := make(map[string]string)
	for _, table := range e {
		query := r.URL.Query()
		query.Set("in", table)
		links[table] = route(r) + "?" + query.Encode()
	}

	return view{Name: "tables", Title: "Which database?", Data: links}
}

// choice is what a form selects of one table.
type choice struct {
	*Handler

	filter dlq.Filter
	// picks has the text with which the form names each checked letter.
	picks map[int64]string
	// isGone says that no filter chooses the rest of a run any more.
	isGone bool
}

// picked groups the checked letters by table.
func (h *Handler) picked(ctx context.Context, form url.Values) (all []choice, err error) {
	if err := checkPicks(form); err != nil {
		return nil, err
	}

	for _, ref := range form["pick"] {
		table, id, ok := letters.ParseRef(ref)
		if !ok || id == 0 {
			return nil, errNoID
		}
		one, err := h.ofLetter(ctx, cmp.Or(table, form.Get("in")), id)
		if err != nil {
			return nil, err
		}

		i := slices.IndexFunc(all, func(c choice) bool { return c.table == one.table })
		if i < 0 {
			i, all = len(all), append(all, choice{Handler: one, picks: make(map[int64]string)})
		}
		if !slices.Contains(all[i].filter.IDs, id) {
			all[i].filter.IDs = append(all[i].filter.IDs, id)
			all[i].picks[id] = ref
		}
	}

	return all, nil
}

// restOf returns the letters that a run has left.
func (h *Handler) restOf(ctx context.Context, table, id string) (choice, error) {
	part, err := h.system.In(table)
	if err != nil {
		return choice{}, err
	}
	run, err := part.Letters.Run(ctx, id)
	if err != nil {
		return choice{}, err
	}

	rest, err := letters.RestOf(ctx, part, run)
	if err != nil {
		return choice{}, err
	}
	if rest.Filter == nil {
		return choice{Handler: h.in(part), isGone: true}, nil
	}

	return choice{Handler: h.in(part), filter: *rest.Filter}, nil
}

// chosen returns the letters that a form is about: one, the checked ones, those of a kind or a queue, or those
// that a run has left. It also returns the page that shows them.
func (h *Handler) chosen(r *http.Request) (all []choice, page string, err error) {
	form := r.PostForm
	c := choice{filter: dlq.Filter{Kind: form.Get("kind"), Queue: form.Get("died-in")}}
	switch {
	case form.Has("rest-of"):
		if c, err = h.restOf(r.Context(), form.Get("in"), form.Get("rest-of")); err == nil {
			all, page = []choice{c}, c.link("redrive", "id", form.Get("rest-of"))
		}
	case c.filter.Kind != "":
		if c.Handler, err = h.holding(r.Context(), form.Get("in"), c.filter); err == nil {
			all, page = []choice{c}, c.link("kind", "id", c.filter.Kind)
		}
	case c.filter.Queue != "":
		if c.Handler, err = h.holding(r.Context(), form.Get("in"), c.filter); err == nil {
			all, page = []choice{c}, c.link("queue", "name", c.filter.Queue)
		}
	case form.Has("id"):
		id, notID := strconv.ParseInt(form.Get("id"), 10, 64)
		if notID != nil {
			return nil, "", notID
		}
		if c.Handler, err = h.ofLetter(r.Context(), form.Get("in"), id); err == nil {
			c.filter.IDs = []int64{id}
			all, page = []choice{c}, c.link("letter", "id", strconv.FormatInt(id, 10))
		}
	default:
		all, err = h.picked(r.Context(), form)
		page = "letters?" + url.Values{"pick": form["pick"], "state": {"all"}, "in": form["in"]}.Encode()
	}

	for _, c := range all {
		err = cmp.Or(err, c.system.Partial())
	}

	return all, page, unchanged(err)
}

// errUnchanged begins the refusal of a change.
var errUnchanged = errors.New("nothing was changed")

func unchanged(err error) error {
	if err == nil {
		return nil
	}

	return fmt.Errorf("%w: %w", errUnchanged, err)
}

// partly returns a page that says which tables it lacks. If there is only one, it has nothing to show.
func (h *Handler) partly(v view, unread []system.Unknown) (view, error) {
	if v.Unreachable = unread; h.system.Several() {
		return v, nil
	}

	return v, system.Incomplete(unread)
}
