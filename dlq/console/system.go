package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// newSystem returns what the console can reach. Config does not say in which database an outbox or a ledger is, so
// they are numbered unless there is only one of each.
func newSystem(l *dlq.Letters, c Config) *system.System {
	var stores []system.Stores
	inboxes := private.Of(l).Inboxes()
	for _, name := range slices.Sorted(maps.Keys(inboxes)) {
		stores = append(stores, system.Stores{Name: name, Inbox: inboxes[name]})
	}

	others := make([]system.Stores, max(len(c.Outboxes), len(c.Calls), len(c.Order)))
	for i := range others {
		others[i].Name = fmt.Sprint("#", i+1)
	}
	for i, box := range c.Outboxes {
		others[i].Outbox, _ = box.(system.Outbox) // New has refused all others but nil
	}
	for i, ledger := range c.Calls {
		others[i].Calls = ledger
	}
	for i, store := range c.Order {
		others[i].Order = store
	}

	if len(stores) == 1 && len(others) == 1 {
		stores[0].Outbox, stores[0].Calls = others[0].Outbox, others[0].Calls
		stores[0].Order = others[0].Order
	} else {
		stores = append(stores, others...)
	}

	s := system.New(l, brokerPatience)
	s.Broker, s.Embedded = c.Broker, true
	s.ProbeBroker = probeOf(c.Broker)
	for _, one := range stores {
		s.AddDatabase(one)
	}

	return s
}

// readier is a connection that knows whether its broker is available, as a rabbit.Connection does.
type readier interface{ Ready() error }

// probeOf returns nil for a broker that can only count.
func probeOf(b dlq.Broker) func(context.Context) error {
	if transport, ok := port.CountedBy(b); ok {
		return func(context.Context) error { return port.Stall(transport) }
	}
	if conn, ok := b.(readier); ok {
		return func(context.Context) error { return conn.Ready() }
	}

	return nil
}

// preflight checks a redrive by its first letters, because a person waits.
func (h *Handler) preflight(ctx context.Context, c dlq.RedriveConfig) (letters.Preflight, error) {
	c.Filter.Limit = cmp.Or(c.Filter.Limit, planned)
	pub, err := h.publisher(ctx, c.Filter)
	if refused, ok := errors.AsType[letters.NotSentError](err); ok {
		return letters.Preflight{Faults: []advice.Text{advice.Of(refused.Why)}}, nil
	}
	if err != nil {
		return letters.Preflight{}, err
	}

	system := *h.system
	system.Host = port.VirtualHostOf(pub)
	if _, ok := pub.(port.Service); ok {
		system.Broker = nil
	}

	return letters.Check(ctx, &system, c)
}

// publisher returns that of the Config, or the service that must send the letters of f. The CLI's console without a
// URL has a port.Service without a name.
func (h *Handler) publisher(ctx context.Context, f dlq.Filter) (broker.Publisher, error) {
	return h.choosePublisher(func(own string) (string, error) { return letters.HandOver(ctx, h.system, f, own) })
}

// publisherOfRun is publisher for a run that continues.
func (h *Handler) publisherOfRun(ctx context.Context, run dlq.Run) (broker.Publisher, error) {
	return h.choosePublisher(func(own string) (string, error) { return letters.HandOverRun(ctx, h.system, run, own) })
}

func (h *Handler) choosePublisher(handOver func(own string) (broker string, err error)) (broker.Publisher, error) {
	own := cmp.Or(port.BrokerOf(h.config.Publisher), port.VirtualHostOf(h.config.Publisher))
	if _, ok := h.config.Publisher.(port.Service); own == "" && !ok { // nothing is known of it
		return h.config.Publisher, nil
	}

	broker, err := handOver(own)
	if !letters.ServiceSends(broker) {
		return h.config.Publisher, err
	}

	return port.Service{Broker: broker, Wait: patience}, err
}

// forRequest returns a copy of the handler that leaves out the databases that do not answer now.
func (h *Handler) forRequest(r *http.Request, route string) (*Handler, error) {
	own, system := *h, *h.system
	system.Timeout = brokerPatience
	own.system = &system
	_, isChange := changes[route]
	if pages[route] == nil && !isChange && route != "events" {
		return &own, nil
	}

	err := h.read(r, func(ctx context.Context) error {
		own.system = system.Reachable(ctx)
		return nil
	})

	return &own, err
}
