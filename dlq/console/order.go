package console

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/ops/action"
	"github.com/sekali-mq/sekali/internal/ops/gaps"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// releaseGroup gives up the numbers before the held message that the operator saw.
func (h *Handler) releaseGroup(r *http.Request, note dlq.Note) (next string, err error) {
	number, err := strconv.ParseInt(r.PostFormValue("number"), 10, 64)
	if err != nil {
		return "", fmt.Errorf("read the number: %w", err)
	}
	group, err := url.QueryUnescape(r.PostFormValue("group")) // a browser would change line breaks in it
	if err != nil {
		return "", fmt.Errorf("read the group: %w", err)
	}

	name := r.PostFormValue("database")
	at := slices.IndexFunc(h.system.Databases, func(d system.Database) bool { return d.Name == name && d.Order != nil })
	if at < 0 {
		return "", fmt.Errorf("database %q is unavailable, or has no ordered consumer", name)
	}

	store := h.system.Databases[at].Order
	gap := groups.Gap{Database: name, Consumer: r.PostFormValue("consumer"), Group: group, FirstHeld: number}
	progress, err := private.Of(store).Progress(r.Context(), gap.Consumer, group)
	if err != nil {
		return "", err
	}
	if err := checkShownGroup(r.PostForm, group, progress); err != nil {
		return "", err
	}
	note.Version = progress.Version()

	doubt, err := groups.CheckRelease(r.Context(), h.system, store, gap)
	if err != nil {
		return "", err
	}
	if doubt != nil && r.PostFormValue("anyway") == "" {
		return "", advice.Errorf("a missing message can still come: %s. Wait, or confirm the skip", doubt)
	}

	return "./", groups.Start(r.Context(), store, gap.Consumer, group, number, note)
}

// checkShownGroup refuses a group in which the button would skip other numbers than it names.
func checkShownGroup(form url.Values, group string, now orderview.Progress) error {
	if now.Stopped {
		return advice.Errorf("group %q is stopped: see its first dead letter, and resume it with %s", group, advice.OrderStart)
	}
	if form.Has("next") && form.Get("next") != strconv.FormatInt(now.Next, 10) {
		return shown.Changedf("group %q has changed since it was shown: it waits for number %d", group, now.Next)
	}

	return nil
}

// releasePatience is short, because a person waits.
const releasePatience = 3 * time.Second

// releaseGroups releases the waiting groups of a consumer that the form names. If some stay, its error says why.
func (h *Handler) releaseGroups(r *http.Request, note dlq.Note, done action.Record) (next string, err error) {
	sel := gaps.Selection{
		Database: r.PostFormValue("database"), Consumer: r.PostFormValue("consumer"), MinAge: groups.ShortGap,
		Anyway: r.PostFormValue("anyway") != "", Stopped: r.PostFormValue("stopped") != "", Patience: releasePatience,
	}
	if sel.Consumer == "" {
		return "", errors.New("the form names no consumer")
	}

	if err := h.system.Of(sel.Database).Partial(); err != nil {
		return "", unchanged(err)
	}

	if r.PostForm.Has("shown") {
		sel.Shown, err = gaps.ParseToken(r.PostFormValue("shown"))
		if err != nil {
			return "", err
		}
	}
	for _, entry := range done {
		sel.Shown.Drop(entry.Key)
	}

	released, err := gaps.Release(r.Context(), h.system, sel, false, note)
	if err != nil {
		return "", err
	}

	var reasons []string
	for _, c := range released.Consumers {
		for _, l := range c.Left {
			if !l.Unshown { // the overview shows those
				reasons = append(reasons, l.Advice().String())
			}
		}
	}
	moved, _ := released.Total()
	moved += int64(len(done))

	switch {
	case len(reasons) > 0:
		return "", fmt.Errorf("released %s. Still waiting: %s", plural(int(moved), "group"), strings.Join(reasons, ". "))
	case moved == 0:
		return "", shown.Changedf("the groups have changed since they were shown: none waits for these numbers any more")
	}

	return "./", nil
}
