package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

const (
	// reconciled limits the messages of each producer that a page compares, because a person waits.
	reconciled   = 50_000
	shownMissing = 100
)

type replayPage struct {
	reconcile.Reconciliation

	Missing    []reconcile.MissingMessage
	Since      string // as it was typed
	Mistake    string // in Since
	From       string // Since as an absolute time, for the form of a replay
	Reconciled int
	Unusable   string // why nothing can be compared
}

// Last has the ID of the newest compared message of each producer, as in "orders=812&stock=40".
func (p replayPage) Last() string {
	ids := make(url.Values)
	for _, producer := range p.Producers {
		ids.Set(producer.Database, strconv.FormatInt(producer.Last, 10))
	}

	return ids.Encode()
}

// periodOf returns the selection with the beginning that a form names.
func periodOf(r *http.Request) (sel reconcile.Selection, err error) {
	if text := strings.TrimSpace(r.FormValue("since")); text != "" {
		if sel.Since, err = input.ParseTime(text, time.Now(), time.UTC); err != nil {
			return sel, fmt.Errorf("read the beginning of the period: %w", err)
		}
	}

	return sel, nil
}

// reconcile answers: what was sent, and has not arrived?
func (h *Handler) reconcile(ctx context.Context, r *http.Request) (view, error) {
	p := &replayPage{Since: r.FormValue("since"), Reconciled: reconciled}
	v := view{Name: "replay", Title: "Missing messages", Data: p}
	sel, err := periodOf(r)
	if err != nil {
		p.Mistake = err.Error()
		v.Status = http.StatusBadRequest
		return v, nil //nolint:nilerr // the page shows it
	}
	sel.Newest = reconciled

	if !sel.Since.IsZero() {
		p.From = sel.Since.UTC().Format(time.RFC3339Nano)
	}
	if err = h.checkPaired(); err == nil {
		p.Reconciliation, err = reconcile.Run(ctx, h.system, sel, func(m reconcile.MissingMessage) error {
			if len(p.Missing) < shownMissing {
				p.Missing = append(p.Missing, m)
			}
			return nil
		})
	}
	if errors.Is(err, reconcile.ErrNotKept) || errors.Is(err, errUnpaired) {
		p.Unusable, err = secret.Mask(err.Error()), nil
	}

	return v, err
}

var errUnpaired = errors.New("this console does not know which outbox belongs to which inbox: use sekali console")

func (h *Handler) checkPaired() error {
	if slices.ContainsFunc(h.system.Databases, func(d system.Database) bool { return d.Outbox != nil && d.Inbox == nil }) {
		return errUnpaired
	}

	return nil
}
