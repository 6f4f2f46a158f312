package ctxkey

import (
	"context"
	"time"
)

type topologyKey struct{}

// Topology says where the failed messages of a consumer go.
type Topology struct {
	DeadLetterQueue string
	RetrySteps      []time.Duration
	// Default reports that the operators' tools find these queues without a record.
	Default bool
}

// WithTopology describes a consumer that is being registered.
func WithTopology(ctx context.Context, t Topology) context.Context {
	return context.WithValue(ctx, topologyKey{}, t)
}

// TopologyOf returns the value of WithTopology.
func TopologyOf(ctx context.Context) (Topology, bool) {
	t, ok := ctx.Value(topologyKey{}).(Topology)
	return t, ok
}
