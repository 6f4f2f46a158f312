package console

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
	"github.com/sekali-mq/sekali/middleware"
)

// newSystem returns what the console can reach. Config does not say in which database an outbox or a ledger is, so
// they are numbered unless there is only one of each.
func newSystem(l *dlq.Letters, c Config) *ops.System {
	s := &ops.System{Letters: l, Broker: c.Broker, Timeout: brokerPatience}
	inboxes := l.Inboxes()
	for _, name := range slices.Sorted(maps.Keys(inboxes)) {
		s.Databases = append(s.Databases, ops.Database{Name: name, Inbox: inboxes[name]})
	}

	others := make([]ops.Database, max(len(c.Outboxes), len(c.Calls), len(c.Order)))
	for i := range others {
		others[i].Name = fmt.Sprint("#", i+1)
	}
	for i, box := range c.Outboxes {
		others[i].Outbox = box
	}
	for i, ledger := range c.Calls {
		others[i].Calls = ledger
	}
	for i, store := range c.Order {
		others[i].Order = store
	}

	if len(s.Databases) == 1 && len(others) == 1 {
		s.Databases[0].Outbox, s.Databases[0].Calls = others[0].Outbox, others[0].Calls
		s.Databases[0].Order = others[0].Order
	} else {
		s.Databases = append(s.Databases, others...)
	}

	return s
}

// preflight checks a redrive by its first letters, because a person waits.
func (h *Handler) preflight(ctx context.Context, c dlq.RedriveConfig) (ops.Preflight, error) {
	c.Filter.Limit = cmp.Or(c.Filter.Limit, planned)
	if pub, ok := middleware.PublisherAs[middleware.VirtualHoster](h.config.Publisher); ok {
		c.Filter.VirtualHost = pub.VirtualHost()
	}

	return h.system.Preflight(ctx, c)
}

// For returns the console for one request of the CLI or of package service. Other programs do not need it.
func (h *Handler) For(v ops.Visit) http.Handler {
	own := *h
	own.system = cmp.Or(v.System, h.system)
	if v.Operator != "" {
		own.config.Authorize = func(*http.Request) (string, error) { return v.Operator, nil }
	}
	return &own
}

// withoutVerdicts are the changes that are safe while a database is unreachable.
var withoutVerdicts = []string{"consumer", "cancel", "refused", "release"}

// forRequest returns a copy of the handler that leaves out the databases that do not answer now.
func (h *Handler) forRequest(r *http.Request, route string) (*Handler, error) {
	own, system := *h, *h.system
	system.Timeout = brokerPatience
	own.system, own.letters = &system, system.Letters
	if pages[route] == nil && changes[route] == nil && route != "events" {
		return &own, nil
	}

	err := h.read(r, func(ctx context.Context) error {
		own.system = system.Reachable(ctx)
		own.letters = own.system.Letters
		if err := own.system.Partial(); err != nil && r.Method == http.MethodPost && !slices.Contains(withoutVerdicts, route) {
			return fmt.Errorf("nothing was changed: %w", err)
		}
		return nil
	})

	return &own, err
}
