package console

// A form about letters says what its page has shown. The field "shown" has the letters.Choice.Token of a group, or the
// version of one letter. A list has a field "shown-" + pick for each row.

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/letters"
)

// selectShown binds a filter to the letters that it has now, for a page.
func (h *Handler) selectShown(ctx context.Context, f dlq.Filter, states ...dlq.State) (letters.Choice, error) {
	c := letters.Choice{System: h.system, Filter: f}
	err := c.Show(ctx, states...)

	return c, err
}

// stillShown returns the letters of a choice that are as the form's page has shown them. The letters of a group were
// counted in these states.
func (c choice) stillShown(r *http.Request, states ...dlq.State) (letters.Choice, error) {
	form := r.PostForm
	isScript := !form.Has("action-id") && !form.Has("shown")
	if isScript && !c.isGone {
		return c.selectForScript(r, states)
	}
	if form.Has("id") || form.Has("pick") {
		return c.shownRows(r)
	}

	group := letters.Choice{System: c.system, Filter: c.filter}
	if err := group.Recall(form.Get("shown"), states...); err != nil || c.isGone {
		return group, err
	}
	err := group.Confirm(r.Context())

	return group, err
}

// selectForScript chooses letters as the CLI does with --yes, because a script has seen no page. The field "upto" can
// give their highest ID.
func (c choice) selectForScript(r *http.Request, states []dlq.State) (letters.Choice, error) {
	if r.PostForm.Has("upto") {
		upTo, err := strconv.ParseInt(r.PostFormValue("upto"), 10, 64)
		if err != nil || upTo <= 0 {
			return letters.Choice{}, errors.New(`field "upto" is not the id of a letter`)
		}
		c.filter.UpTo = upTo
	}
	if len(c.filter.IDs) > 0 { // the change says which of them are in a wrong state
		states = nil
	}

	return c.selectShown(r.Context(), c.filter, states...)
}

func (c choice) shownRows(r *http.Request) (letters.Choice, error) {
	form := r.PostForm
	versions := make(map[int64]string)
	for _, id := range c.filter.IDs {
		versions[id] = form.Get("shown")
		if pick, isPicked := c.picks[id]; isPicked {
			versions[id] = form.Get("shown-" + pick)
		}
	}

	return letters.ChooseRows(r.Context(), c.system, versions)
}
