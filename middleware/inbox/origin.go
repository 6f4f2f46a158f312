package inbox

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/format/audit"
)

// origin returns an identity of the consumer that a rename, a move and a restore all keep: its service, its first name,
// and how many consumers had given up that name before. Event IDs and call keys are derived from it, so it is stored data.
func (b *Inbox) origin(ctx context.Context, row Consumer) (string, error) {
	rows, err := b.store.Consumers(ctx)
	if err != nil {
		return "", err
	}

	var actions []Action
	if len(row.FormerNames) > 0 || slices.ContainsFunc(rows, func(c Consumer) bool { return len(c.FormerNames) > 0 }) {
		if actions, err = b.actionsOf(ctx, math.MaxInt32); err != nil {
			return "", err
		}
	}

	name, earlier := firstName(row.Name, actions)

	return fmt.Sprintf("%x %x %d", row.Service, name, earlier), nil
}

// firstName follows renames back. actions are newest first.
func firstName(name string, actions []Action) (first string, earlierOwners int) {
	for _, a := range actions {
		switch from, renamed := audit.FormerName(a); {
		case renamed && from == name:
			earlierOwners++
		case renamed && a.Consumer == name && earlierOwners == 0:
			name = from
		}
	}

	return name, earlierOwners
}

// originOf returns the origin of a consumer that this process registered, or "".
func (g *registry) originOf(consumer string) string {
	g.mu.Lock()
	defer g.mu.Unlock()
	if e := g.m[consumer]; e != nil {
		return e.origin
	}

	return ""
}
