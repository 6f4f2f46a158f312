package main

import (
	"context"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/collect"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware"
)

// letterSource is the broker that has a dead letter queue, and the publisher for letters that the database refuses.
type letterSource struct {
	*broker

	unstorable middleware.Confirmed
}

// letterSource adds table sekali_queued, beside the queue's table of letters, to a broker without private queues.
func (a *app) letterSource(ctx context.Context, l *openLetters, b *broker, queue, diedIn string) (letterSource, error) {
	if b.sendsCopies() {
		return letterSource{b, port.Queues(b.port)}, nil
	}

	if b.traits().Log && !strings.HasSuffix(queue, wire.Unstorable) {
		return letterSource{}, failf("%s has no dead letter queues: a service stores its letters itself, see %s",
			b.product, advice.DLQList)
	}

	part, err := collect.Table(ctx, a.lettersSystem(l, b), queue, diedIn)
	if err != nil {
		return letterSource{}, l.explain(err)
	}
	home := l.homes[part.Name]
	db, err := home.Open(ctx, false)
	if err != nil {
		return letterSource{}, home.Explain(err)
	}
	a.opened = append(a.opened, db)

	inTable := strings.HasSuffix(queue, ".dlq") || strings.HasSuffix(queue, wire.Unstorable)
	wrapped, err := a.withQueues(ctx, b, db)
	switch {
	case err != nil && inTable:
		return letterSource{}, err
	case err != nil: // only a letter that the database refuses needs the table
		return letterSource{b, refusingPublisher{err}}, nil //nolint:nilerr // the publisher returns it
	}

	from := *b
	if linked, ok := wrapped.(linkedTransport); ok && inTable {
		from.port = linked
	}

	return letterSource{&from, wrapped.ToQueues()}, nil
}

type refusingPublisher struct{ err error }

// PublishEach implements middleware.Confirmed.
func (p refusingPublisher) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	return slices.Repeat([]error{p.err}, len(msgs))
}
