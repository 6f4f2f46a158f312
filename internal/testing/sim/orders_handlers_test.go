package sim

import (
	"context"
	"errors"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/router/service"
)

const ordersTopic = "orders"

var errCard = errors.New("the card does not work")

// topicOf returns a routing key on the exchange, or else a type of the one topic.
func (m *market) topicOf(kind eventKind) service.Topic[orderEvent] {
	if m.plan.audit != noAudit {
		return service.Topic[orderEvent]{Name: "order." + string(kind), EventID: orderEvent.id}
	}

	return service.Topic[orderEvent]{Name: ordersTopic, Type: string(kind)}
}

func (m *market) setUp(in *instance) {
	var shared service.Options
	if m.plan.audit != noAudit {
		shared.Lane = "json:/order"
	}
	addAudit := func() {
		o := shared
		o.Match = service.MatchAll
		all := service.Topic[orderEvent]{Name: "order.#"}
		service.Handle(in.app, all, func(ctx context.Context, e orderEvent) error { return auditEvent(ctx, in, e) }, o)
	}

	if m.plan.audit == auditFirst {
		addAudit()
	}
	for _, kind := range eventKinds {
		topic := m.topicOf(kind)
		o := shared
		o.OnFailure = topic.OnFailure(func(ctx context.Context, e orderEvent, cause error) error { return m.cancelOrder(ctx, in, e, cause) })
		service.Handle(in.app, topic, func(ctx context.Context, e orderEvent) error { return m.applyEvent(ctx, in, e) }, o)
	}
	if m.plan.audit == auditLast {
		addAudit()
	}
}

func addEntry(ctx context.Context, in *instance, e orderEvent, entry string) error {
	_, err := in.app.DB().ExecContext(ctx, "INSERT INTO effects /* "+entry+" */ VALUES (NULL, ?, ?, 0, ?, 0)", entry, e.id(), e.Order)
	return err
}

// applyEvent writes its entry before it decides, so each NotYet and each failure has something to roll back.
func (m *market) applyEvent(ctx context.Context, in *instance, e orderEvent) error {
	var journal string
	const read = "SELECT coalesce(group_concat(kind, ' '), '') FROM effects WHERE account = ?"
	if err := in.app.DB().QueryRowContext(ctx, read, e.Order).Scan(&journal); err != nil {
		return err
	}
	if err := addEntry(ctx, in, e, string(e.Kind)); err != nil {
		return err
	}

	switch {
	case e.isEarly(strings.Fields(journal)):
		m.count("run: early")
		return service.NotYet(nil, m.plan.poll)
	case e.Card == declined:
		return service.Permanent(errCard)
	case e.Card == broken:
		return errCard
	}

	return in.handlerFault(ctx, string(e.Kind), e.Order)
}

// auditEvent has no injected failures, because it has no failure handler for the last attempt of a broken card.
func auditEvent(ctx context.Context, in *instance, e orderEvent) error {
	err := addEntry(ctx, in, e, auditPrefix+string(e.Kind))
	if err == nil && e.Kind == orderAddressed {
		return service.Skip
	}

	return err
}

// cancelOrder is the failure handler.
func (m *market) cancelOrder(ctx context.Context, in *instance, e orderEvent, cause error) error {
	if errors.Is(cause, txn.ErrNotYet) {
		m.count("failure handler: out of time")
		if waited := m.elapsed() - m.sentAt(e); waited < pendingLimit {
			m.failf("%s is given up after %s, before %s", e.id(), waited, pendingLimit)
		}
	} else {
		m.count("failure handler: card " + string(e.Card))
	}

	return addEntry(ctx, in, e, cancelledEntry)
}
