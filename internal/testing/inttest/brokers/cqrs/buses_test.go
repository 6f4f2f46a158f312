package cqrs

import (
	"context"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// Taken is the event of Take.
type Taken struct{ Item string }

func (w *world) buses() (*outbox.Outbox, *cqrs.CommandBus, *cqrs.EventBus) {
	w.must(outbox.Migrate(w.Context(), w.db))
	out, err := outbox.Open(w.Context(), w.db, outbox.Config{})
	w.must(err)

	commands, err := newCommandBus(out)
	w.must(err)
	events, err := cqrs.NewEventBusWithConfig(out, cqrs.EventBusConfig{
		GeneratePublishTopic: func(p cqrs.GenerateEventPublishTopicParams) (string, error) { return "events." + p.EventName, nil },
		Marshaler:            marshaler,
	})
	w.must(err)

	return out, commands, events
}

// A handler that has dropped its context looks the same, and must not publish past its transaction.
func TestSendWithoutATransactionNamesInTx(t *testing.T) {
	w := newWorld(t)
	_, commandBus, _ := w.buses()
	if err := commandBus.Send(t.Context(), &Take{"lamp"}); err == nil || !strings.Contains(err.Error(), "InTx") {
		t.Errorf("the error is %v", err)
	}
}

func TestACommandInAQueueCausesAnEventInAFanout(t *testing.T) {
	testkit.FullOnly(t)
	w := newWorld(t)
	out, commandBus, eventBus := w.buses()
	svc, err := newRouter(testkit.NewVirtualHost(t), w.box, out)
	w.must(err)

	commands, err := newCommandProcessor(svc)
	w.must(err)
	w.must(commands.AddHandlers(cqrs.NewCommandHandler("stock", func(ctx context.Context, c *Take) error {
		return eventBus.Publish(ctx, &Taken{c.Item})
	})))
	events, err := newEventProcessor(svc)
	w.must(err)
	for _, name := range []string{"report", "reorder"} {
		w.must(events.AddHandlers(cqrs.NewEventHandler(name, func(ctx context.Context, _ *Taken) error { return effect(ctx, name) })))
	}

	w.must(sendFromOutside(t.Context(), w.box, commandBus, &Take{"lamp"})) // before the queues exist
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- svc.Run(ctx) }()
	defer func() { stop(); w.must(<-ended) }()

	w.came(inbox.Processed, inbox.Processed, inbox.Processed)
	w.books(2, 3)
	const names = "'commands.Take', 'events.Taken_report', 'events.Taken_reorder'" // as watermill-amqp has them
	if n := testkit.Count(t, w.db, "SELECT count(*) FROM processed_messages WHERE consumer_name IN ("+names+")"); n != 3 {
		t.Errorf("%d claims are of the queues %s", n, names)
	}
}
