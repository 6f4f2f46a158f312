package service

import (
	"context"
	"errors"
	"maps"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// batchPart is what one call of a batch handler gets: consecutive messages of one type.
type batchPart struct {
	handler *handler
	msgs    []*message.Message
	first   int  // index in the whole batch
	single  bool // the part has one message, and runs with the context of that message
}

// handleBatch runs the parts of a batch, in its one transaction.
func (q *queue) handleBatch(ctx context.Context, msgs []*message.Message) error {
	parts, err := q.split(msgs)
	if err != nil {
		return err
	}

	for _, p := range parts {
		partCtx := q.contextOf(ctx, p)
		run := q.enter(partCtx, p.handler)
		if err := run(partCtx, p.msgs); err != nil {
			if len(parts) == 1 {
				return err
			}
			return p.blame(err)
		}
	}

	return nil
}

func (q *queue) split(msgs []*message.Message) ([]batchPart, error) {
	var parts []batchPart
	failures := inbox.Failures{}

	for i, msg := range msgs {
		h, err := q.accept(msg)
		if err != nil {
			failures[i] = err
			continue
		}

		single := h.middleware.oneByOne() || isRequest(msg) || letter.IsTombstone(viewOf(msg))
		if n := len(parts); single || n == 0 || parts[n-1].single || parts[n-1].handler != h {
			parts = append(parts, batchPart{handler: h, first: i, single: single})
		}
		last := &parts[len(parts)-1]
		last.msgs = msgs[last.first : i+1 : i+1]
	}
	if len(failures) > 0 {
		return nil, failures
	}

	return parts, nil
}

// isRequest reports whether the sender waits for a reply. Celery and NServiceBus give every message a reply address.
func isRequest(msg *message.Message) bool {
	h := headers(msg.Metadata)
	return h[wire.MetadataReplyTo] != "" && !hasCeleryHeaders(h) && h["NServiceBus.MessageId"] == ""
}

// contextOf adds the propagated headers, in which all messages of a batch agree.
func (q *queue) contextOf(batch context.Context, p batchPart) context.Context {
	first := p.msgs[0].Context()
	if p.single {
		return first
	}

	for _, name := range q.propagate {
		batch = WithHeader(batch, name, Header(first, name)) //nolint:fatcontext // once for each header
	}

	return batch
}

// blame names the messages of the whole batch that an error of this part concerns.
func (p batchPart) blame(err error) inbox.Failures {
	named, _ := errors.AsType[inbox.Failures](err)

	failures := inbox.Failures{}
	for n := range p.msgs {
		if named[n] != nil {
			failures[p.first+n] = named[n]
		}
	}
	if len(failures) == 0 {
		for n := range p.msgs {
			failures[p.first+n] = err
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
