package console

import (
	"context"
	"net/http"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
)

// retries answers: which messages wait for another attempt, why, and until when?
func (h *Handler) retries(ctx context.Context, r *http.Request) (view, error) {
	form := r.URL.Query()
	resolved, err := queues.ResolveNames(ctx, h.system, dlq.Filter{Consumer: typed(form, "consumer")})
	if err != nil {
		return view{}, err
	}

	query := waiting.RetryQuery{Consumer: resolved.Consumer, Queue: typed(form, "queue"), Lane: typed(form, "lane")}
	read := func(q waiting.Query) (waiting.Page[waiting.Retry], error) {
		query.Query = q
		return waiting.ListRetries(ctx, h.system, query)
	}

	unlisted := slices.DeleteFunc(waiting.Unlisted(ctx, h.system), func(consumer string) bool {
		return query.Consumer != "" && consumer != query.Consumer
	})

	v := listWaiting(form, "retries", "Retries", read, unlisted...)
	if foundNothing[waiting.Retry](v) {
		v.warn(names.UnknownInRetries(ctx, h.system, query, names.Field))
		v.warn(names.EmptyRetries(ctx, h.system, query, names.Field)...)
	}

	return v, nil
}

type retryPage struct {
	waiting.Retry
	waitingMessage
}

// retry shows one retry with its message.
func (h *Handler) retry(ctx context.Context, r *http.Request) (view, error) {
	ref, err := parseRef(r.FormValue("id"))
	if err != nil {
		return notOpened(r, err)
	}
	found, err := waiting.OpenRetry(ctx, h.system, ref, h.waitingDetail(r))
	if err != nil {
		return notOpened(r, err)
	}

	p := retryPage{found, newWaitingMessage(found.Message, found.Error, advice.RetriesShow)}

	return view{Name: "retry", Title: "Retry " + found.Ref.String(), Data: p}, nil
}

// runRetry ends the backoff of one retry.
func (h *Handler) runRetry(r *http.Request, note dlq.Note) (string, error) {
	return "retries", changeWaiting(h, r, note, waiting.RunRetry)
}
