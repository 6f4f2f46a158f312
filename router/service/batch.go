package service

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// batchPart is what one call of a batch handler gets: messages of one type that agree in the propagated headers.
type batchPart struct {
	handler *handler
	msgs    []*message.Message
	indexes []int // in the whole batch
}

// handleBatch runs the parts of a batch, in its one transaction.
func (q *queue) handleBatch(ctx context.Context, msgs []*message.Message) error {
	parts, err := q.split(msgs)
	if err != nil {
		return err
	}

	for _, p := range parts {
		if _, err := q.run(q.contextOf(ctx, p), p.handler, p.msgs); err != nil {
			if len(parts) == 1 {
				return err
			}
			return p.blame(err)
		}
	}

	return nil
}

// split keeps the order of the messages that agree in the propagated headers.
func (q *queue) split(msgs []*message.Message) ([]*batchPart, error) {
	var parts []*batchPart
	latest, failures := map[string]*batchPart{}, inbox.Failures{}

	for i, msg := range msgs {
		h, err := q.handlerFor(view{msg})
		if err != nil {
			failures[i] = err
			continue
		}

		var headers []byte
		for _, name := range q.propagate {
			headers = fmt.Appendf(headers, "%q", Header(msg.Context(), name))
		}

		p := latest[string(headers)]
		if p == nil || p.handler != h || h.middleware.oneByOne() {
			p = &batchPart{handler: h}
			parts, latest[string(headers)] = append(parts, p), p
		}
		p.msgs, p.indexes = append(p.msgs, msg), append(p.indexes, i)
	}
	if len(failures) > 0 {
		return nil, failures
	}

	return parts, nil
}

func (q *queue) contextOf(batch context.Context, p *batchPart) context.Context {
	first := p.msgs[0].Context()
	if p.handler.middleware.oneByOne() {
		return first
	}

	for _, name := range q.propagate {
		batch = WithHeader(batch, name, Header(first, name)) //nolint:fatcontext // once for each header
	}

	return batch
}

// blame names the messages of the whole batch that an error of this part concerns.
func (p *batchPart) blame(err error) inbox.Failures {
	named, _ := errors.AsType[inbox.Failures](err)

	failures := inbox.Failures{}
	for n, i := range p.indexes {
		if named[n] != nil {
			failures[i] = named[n]
		}
	}
	if len(failures) == 0 {
		for _, i := range p.indexes {
			failures[i] = err
		}
	}

	return failures
}

// withoutSuccesses returns nil for inbox.Failures that has no error, so that middleware sees a success as one.
func withoutSuccesses(err error) error {
	named, ok := err.(inbox.Failures) //nolint:errorlint // an error around it is one
	if !ok {
		return err
	}

	named = maps.Clone(named)
	if maps.DeleteFunc(named, func(_ int, err error) bool { return err == nil }); len(named) == 0 {
		return nil
	}

	return named
}
