package redisinbox

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.TopologyStore = (*store)(nil)

// topologiesKey is a hash of its own, because earlier releases drop unknown fields when they change a consumer.
const topologiesKey = consumersKey + "-topologies"

// traitsKey is a hash with the traits of each topology.
const traitsKey = consumersKey + "-traits"

// Topologies implements driver.TopologyStore.
func (s *store) Topologies(ctx context.Context) (map[string]driver.Topology, error) {
	texts, err := s.client.HGetAll(ctx, topologiesKey).Result()
	if err != nil {
		return nil, err
	}

	bound, err := s.client.HGetAll(ctx, traitsKey).Result()
	if err != nil {
		return nil, err
	}

	all := make(map[string]driver.Topology)
	for consumer, text := range texts {
		var t driver.Topology
		if err := json.Unmarshal([]byte(text), &t); err != nil {
			return nil, fmt.Errorf("read %q of %s: %w", consumer, topologiesKey, err)
		}
		t.Traits = registryrow.BoundTraits(text, bound[consumer])
		all[consumer] = t
	}

	return all, nil
}

// SetTopology implements driver.TopologyStore.
func (s *store) SetTopology(ctx context.Context, consumer string, t driver.Topology) error {
	text, err := json.Marshal(t)
	if err != nil {
		return err
	}

	if err := s.client.HSet(ctx, topologiesKey, consumer, text).Err(); err != nil {
		return err
	}

	return s.client.HSet(ctx, traitsKey, consumer, registryrow.BindTraits(string(text), t.Traits)).Err()
}
