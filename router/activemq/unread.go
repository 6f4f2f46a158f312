package activemq

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/unread"
)

var _ unread.Probe = unreadProbe{}

// unreadProbe implements unread.Probe.
type unreadProbe struct{ broker *transport }

func (p unreadProbe) Pattern(topic string) string {
	if virtual := p.broker.virtual(topic); virtual != "" {
		return "Consumer.*." + virtual
	}

	return topic
}

func (p unreadProbe) Count(ctx context.Context, pattern string) (map[string]broker.Count, error) {
	c, err := p.broker.topics.Get(ctx)
	if err != nil {
		return nil, err
	}

	found, err := c.statistics(ctx, pattern)
	if errors.Is(err, errNoStatistics) {
		return nil, errNoStatistics
	}
	if _, refused := errors.AsType[*stomp.Error](err); refused {
		return nil, fmt.Errorf("%w: %w", errors.ErrUnsupported, err)
	}

	counts := make(map[string]broker.Count, len(found))
	for _, s := range found {
		counts[strings.TrimPrefix(s.Name, "queue://")] = broker.Count{Waiting: s.Size, Consumers: s.Consumers}
	}

	return counts, err
}
