package console

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
)

// newSystem returns what the console can reach. Config does not say in which database an outbox or a ledger is, so
// they are numbered unless there is only one of each.
func newSystem(l *dlq.Letters, c Config) *ops.System {
	s := &ops.System{Letters: l, Broker: c.Broker, Timeout: brokerPatience}
	inboxes := l.Inboxes()
	for _, name := range slices.Sorted(maps.Keys(inboxes)) {
		s.Databases = append(s.Databases, ops.Database{Name: name, Inbox: inboxes[name]})
	}

	others := make([]ops.Database, max(len(c.Outboxes), len(c.Calls)))
	for i := range others {
		others[i].Name = fmt.Sprint("#", i+1)
	}
	for i, box := range c.Outboxes {
		others[i].Outbox = box
	}
	for i, ledger := range c.Calls {
		others[i].Calls = ledger
	}

	if len(s.Databases) == 1 && len(others) == 1 {
		s.Databases[0].Outbox, s.Databases[0].Calls = others[0].Outbox, others[0].Calls
	} else {
		s.Databases = append(s.Databases, others...)
	}

	return s
}

// preflight checks a redrive by its first letters, because a person waits.
func (h *Handler) preflight(ctx context.Context, c dlq.RedriveConfig) (ops.Preflight, error) {
	c.Filter.Limit = cmp.Or(c.Filter.Limit, planned)
	return h.system.Preflight(ctx, c)
}
