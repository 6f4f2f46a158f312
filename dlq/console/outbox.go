package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// database returns the one that a form names.
func (h *Handler) database(r *http.Request) (system.Database, error) {
	i := slices.IndexFunc(h.system.Databases, func(d system.Database) bool { return d.Name == r.FormValue("database") })
	if i < 0 {
		return system.Database{}, errors.New("this database is unknown or unavailable: load the page again")
	}

	return h.system.Databases[i], nil
}

// paged returns all databases, or for a later page the one that it continues, and after which id.
func (h *Handler) paged(r *http.Request) (_ []system.Database, after int64, err error) {
	if after, _ = strconv.ParseInt(r.FormValue("after"), 10, 64); after == 0 {
		return h.system.Databases, 0, nil
	}
	d, err := h.database(r)

	return []system.Database{d}, after, err
}

type outboxSection struct {
	health.OutboxPage

	Err error
}

// outbox answers: which messages have not reached the broker?
func (h *Handler) outbox(ctx context.Context, r *http.Request) (view, error) {
	databases, after, err := h.paged(r)

	var sections []outboxSection
	for _, d := range databases {
		if d.Outbox != nil {
			page, err := health.ReadOutboxPage(ctx, d, after, pageSize)
			sections = append(sections, outboxSection{page, err})
		}
	}

	return view{Name: "outbox", Title: "Outbox", Data: sections}, err
}

// changeRefused retries or deletes outbox messages that the broker refused.
func (h *Handler) changeRefused(r *http.Request, note dlq.Note) (string, error) {
	ids, err := selected(r.PostForm)
	if err != nil {
		return "", err
	}
	d, err := h.database(r)
	if err != nil {
		return "", err
	}

	var versions []string
	for _, id := range ids {
		versions = append(versions, r.PostFormValue(fmt.Sprint("seen-", id)))
	}
	note.Version = outboxrow.JoinVersions(versions)

	box := d.Outbox
	switch do := r.PostFormValue("do"); {
	case box == nil:
		return "", errors.New("this console does not have that outbox: use sekali outbox")
	case note.Why == "":
		return "", dlq.ErrNoNote
	case do == "retry":
		return "outbox", box.Retry(r.Context(), note, ids...)
	case do == "discard":
		return "outbox", box.Discard(r.Context(), note, ids...)
	}

	return "", errors.New("outbox messages can be retried or discarded")
}
