package trace

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Group is the position of an ordered consumer in one group. Next, Failed and Stopped are as in orderview.Progress.
type Group struct {
	Database string `json:"database"`
	Consumer string `json:"consumer"`
	Next     int64  `json:"next"`
	Failed   bool   `json:"failed,omitempty"`
	Stopped  bool   `json:"stopped,omitempty"`
}

// State describes the position for operators.
func (g Group) State() string {
	switch {
	case g.Stopped:
		return fmt.Sprintf("stopped at number %d: its messages become dead letters", g.Next)
	case g.Failed:
		return fmt.Sprintf("number %d has failed: it waits for a retry, or is a dead letter", g.Next)
	}

	return fmt.Sprintf("expects number %d next, and holds no message", g.Next)
}

// readGroups finds the consumers that have seen a group, unless e.Gaps has them.
func (e *Explanation) readGroups(ctx context.Context, d system.Database, name string) error {
	consumers, err := d.Groups.Consumers(ctx)
	if err != nil {
		return err
	}

	for _, c := range consumers {
		positions, err := d.Groups.Positions(ctx, c.Name, wire.StoredForms(name))
		if err != nil {
			return err
		}
		for _, p := range positions {
			listed := slices.ContainsFunc(e.Gaps, func(g groups.Gap) bool {
				return g.Database == d.Name && g.Consumer == c.Name && g.Group == p.Group
			})
			if !listed && (p.Next != c.First || p.Failed || p.Stopped) {
				e.Groups = append(e.Groups, Group{d.Name, c.Name, p.Next, p.Failed, p.Stopped})
			}
		}
	}

	return nil
}
